#include "mechanisms/messaging/events/order.h"

#include <algorithm>

namespace events {
namespace {

void delete_older_half(OrderDatabase::Inbox& inbox) {
  std::vector<std::uint64_t> numbers;
  for (const auto& [order, number] : inbox) numbers.push_back(number);
  std::ranges::sort(numbers);
  std::erase_if(inbox, [&](const auto& row) { return row.second < numbers[numbers.size() / 2]; });
}

}  // namespace

void OrderDatabase::apply(const OrderChange& made) {
  Inbox& rows = inbox[made.cause];
  rows.emplace(made.order, changes++);
  if (rows.size() == 2 * kInboxRows) delete_older_half(rows);
  recent.push_back(made);
  if (recent.size() == 2 * kRecentChanges)
    recent.erase(recent.begin(), recent.begin() + kRecentChanges);
  next = std::max(next, made.next);
  if (made.outbox) outbox.push_back(made);
  if (made.result == OrderStage::placed) open[made.order] = made.at;
  if (made.result == OrderStage::closed) open.erase(made.order);
}

void OrderDatabase::apply(const TrimOutbox& trim) {
  outbox.erase(outbox.begin(), outbox.begin() + static_cast<std::ptrdiff_t>(std::min<std::size_t>(
                                                    trim.rows, outbox.size())));
}

}  // namespace events
