#include "labs/gateways/multi_key_scheduler.h"

#include <algorithm>

namespace gateways {

void MultiKeyScheduler::submit(Request request) {
  const auto one = std::make_shared<ActiveRequest>(std::move(request));
  one->reply.charge_memory(one->bytes += one->count * sizeof(std::string));
  if (one->count <= kFew || one->at_once) {
    while (one->next < one->count) start_next_key(one);
    return;
  }
  // The client's next request must not overtake the waiting keys.
  one->reply.pause_until_answered();
  waiting_.push_back(one);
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
    const auto one = waiting_.front();
    if (one->next == one->count) waiting_.pop_front();
    else start_next_key(one);
  }
}

}  // namespace gateways
