#include "mechanisms/replication/quorum_store/store_front.h"

#include "mechanisms/serving/operations.h"

namespace serving {
namespace {

Reply only(Status status) {
  Reply reply;
  reply.status = status;
  return reply;
}

Reply moved_to(partitioning::Shard shard) {
  Reply reply = only(Status::moved);
  reply.newer.push_back(std::move(shard));
  return reply;
}

}  // namespace

const Request* StoreFront::ready_request(Step& step, core::Timer<QueueAlarm> timer) {
  const Ticket ticket = timer.key;
  if (timer.kind == QueueAlarm::turn) queue_.on_turn(step, ticket);
  if (timer.kind == QueueAlarm::measure) queue_.measure(step);
  if (timer.kind != QueueAlarm::served || queue_.was_probe(step, ticket)) return nullptr;
  const Request& request = queue_.find(ticket)->request;
  if (request.function == Function::scan) queue_.answer(step, ticket, only(Status::failed));
  else if (const auto it = asked_.find(request.operation); it != asked_.end()) wait_too(step, it->second, ticket);
  else return &request;
  return nullptr;
}

consensus::Command StoreFront::begin(Step& step, Ticket ticket, consensus::RangeId range, const StoreCopy& copy) {
  const Request& request = queue_.find(ticket)->request;
  consensus::Command command;
  command.session = request.operation, command.serial = 1;
  command.function = kv_function(request.function);
  command.key = request.key, command.value = request.value, command.expected = request.expected;
  asked_[request.operation] = {{ticket}, range, copy.server().leads()};
  queue_.let_go(step, ticket);
  return command;
}

// The same request is already in progress. If the same caller resends it, its first attempt ends here. Another caller's attempt
// continues alongside: ending it would trigger a retry that ends this one, and so on forever.
void StoreFront::wait_too(Step& step, Asked& asked, Ticket ticket) {
  queue_.let_go(step, ticket);
  for (Ticket& waiting : asked.tickets)
    if (queue_.find(waiting)->from == queue_.find(ticket)->from)
      return queue_.answer(step, std::exchange(waiting, ticket), only(Status::timed_out));
  asked.tickets.push_back(ticket);
}

const Request* StoreFront::request_of(const consensus::ClientReply& answer) const {
  const auto it = asked_.find(answer.session);
  return it == asked_.end() ? nullptr : &queue_.find(it->second.tickets.front())->request;
}

void StoreFront::finish(Step& step, const StoreCopy& copy, const consensus::ClientReply& m,
                        const std::optional<partitioning::Shard>& instead) {
  const auto it = asked_.find(m.session);
  if (it == asked_.end()) return;
  const Asked asked = std::move(it->second);
  asked_.erase(it);
  const Request& request = queue_.find(asked.tickets.front())->request;
  const bool write = is_write(request.function);
  constexpr int kPositionBits = 40;  // The log restarts in a range that was split off.
  Reply reply;
  reply.version = (copy.shape().version - 1) << kPositionBits | copy.server().applied();
  switch (m.result.status) {
    case consensus::Status::ok:
      reply.status = m.result.value || write ? Status::ok : Status::absent;
      if (m.result.value) reply.value = *m.result.value;
      break;
    case consensus::Status::absent:
      reply.status = Status::absent;
      break;
    case consensus::Status::mismatch:
      if (m.result.value) reply = unsupported(*m.result.value);
      else reply.status = Status::mismatch;
      break;
    case consensus::Status::expired:
      reply.status = Status::timed_out;
      break;
    case consensus::Status::not_leader:
      if (instead) reply.newer.push_back(*instead);
      reply.status = asked.taken && write ? Status::timed_out : reply.newer.empty() ? Status::unavailable : Status::moved;
      break;
    case consensus::Status::elsewhere:
      reply = instead ? moved_to(*instead) : only(Status::unavailable);
      break;
  }
  for (const Ticket ticket : asked.tickets) queue_.answer(step, ticket, reply);
}

void StoreFront::redirect(Step& step, Ticket ticket, partitioning::Shard to) {
  queue_.answer(step, ticket, moved_to(std::move(to)));
}

void StoreFront::abandon(Step& step, consensus::RangeId range) {
  for (auto it = asked_.begin(); it != asked_.end();) {
    const auto next = std::next(it);
    if (it->second.range == range) {
      const auto asked = asked_.extract(it);
      for (const Ticket ticket : asked.mapped().tickets)
        queue_.answer(step, ticket, only(asked.mapped().taken ? Status::timed_out : Status::unavailable));
    }
    it = next;
  }
}

}  // namespace serving
