#include "labs/gateways/multi_key_scheduler.h"

#include <algorithm>

namespace gateways {

void MultiKeyScheduler::submit(Request request) {
  const auto active = std::make_shared<ActiveRequest>(std::move(request));
  active->reply.charge_memory(active->bytes += active->count * sizeof(std::string));
  if (active->count <= kFew || active->at_once) {
    while (active->next < active->count) start_next_key(active);
    return;
  }
  // The client's next request must not overtake the waiting keys.
  active->reply.pause_until_answered();
  waiting_.push_back(active);
  start_waiting();
}

void MultiKeyScheduler::start_next_key(const std::shared_ptr<ActiveRequest>& item) {
  ++open_;
  ++item->open;
  const std::size_t which = item->next++;
  item->begin(which,
              [this, item, which](std::string reply) { end(item, which, std::move(reply)); });
}

void MultiKeyScheduler::end(const std::shared_ptr<ActiveRequest>& item, std::size_t which,
                            std::string reply) {
  --open_;
  --item->open;
  item->bytes += reply.size();
  const bool listens = item->reply.charge_memory(item->bytes);
  // The remaining keys are not needed.
  if (!item->writes && (!listens || item->failed(reply))) item->next = item->count;
  item->replies[which] = std::move(reply);
  if (item->open == 0 && item->next == item->count) {
    const auto failed = std::find_if(item->replies.begin(), item->replies.end(), item->failed);
    item->reply(failed != item->replies.end() ? std::move(*failed) : item->join(item->replies));
  }
  start_waiting();
}

void MultiKeyScheduler::start_waiting() {
  while (open_ < kAtOnce && !waiting_.empty()) {
    const auto active = waiting_.front();
    if (active->next == active->count) waiting_.pop_front();
    else start_next_key(active);
  }
}

}  // namespace gateways
