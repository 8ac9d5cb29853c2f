#include "mechanisms/membership/update_queue.h"

#include <algorithm>

namespace membership {

std::vector<Update> UpdateQueue::take(std::size_t most, std::uint32_t times) {
  std::vector<QueuedUpdate*> order;
  for (auto& [member, waiting] : waiting_) order.push_back(&waiting);
  std::stable_sort(order.begin(), order.end(),
                   [](const QueuedUpdate* a, const QueuedUpdate* b) { return a->sent < b->sent; });
  if (order.size() > most) order.resize(most);
  std::vector<Update> taken;
  for (QueuedUpdate* waiting : order) {
    taken.push_back(waiting->update);
    ++waiting->sent;
  }
  std::erase_if(waiting_, [&](const auto& entry) { return entry.second.sent >= times; });
  return taken;
}

}  // namespace membership
