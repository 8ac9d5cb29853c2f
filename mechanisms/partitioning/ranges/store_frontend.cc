#include "mechanisms/partitioning/ranges/store_frontend.h"

#include "mechanisms/interfaces/store/scan.h"
#include "mechanisms/serving/operations.h"

namespace serving {
namespace {

Reply status_reply(Status status) {
  Reply reply;
  reply.status = status;
  return reply;
}

Reply moved_reply(partitioning::Shard shard) {
  Reply reply = status_reply(Status::moved);
  reply.newer.push_back(std::move(shard));
  return reply;
}

}  // namespace

const Request* StoreFrontend::ready_request(Step& step, core::Timer<QueueTimer> timer) {
  const Ticket ticket = timer.key;
  if (timer.kind == QueueTimer::turn) queue_.on_delay_elapsed(step, ticket);
  if (timer.kind == QueueTimer::measure) queue_.report_metrics(step);
  if (timer.kind != QueueTimer::served || queue_.try_answer_probe(step, ticket)) return nullptr;
  const Request& request = queue_.find(ticket)->request;
  if (request.function == Function::scan) return &request;
  if (!core::is_store_function(request.function))
    queue_.answer(step, ticket, status_reply(Status::failed));
  else if (const auto it = pending_.find(request.operation); it != pending_.end())
    add_waiter(step, it->second, ticket);
  else return &request;
  return nullptr;
}

consensus::Command StoreFrontend::start_command(Step& step, Ticket ticket, consensus::RangeId range,
                                                const StoreCopy& copy) {
  const Request& request = queue_.find(ticket)->request;
  consensus::Command command;
  command.session = request.operation;
  command.serial = 1;
  command.function = request.function;
  command.key = request.key;
  command.value = request.value;
  command.expected = request.expected;
  command.outbox = request.outbox;
  if (request.function == Function::scan) {
    // The parts of a scan have the same operation, and several may be here at once.
    command.session = std::uint64_t{1} << 63 | ticket;
    command.expected = consensus::scanned_points(request.within);
  }
  pending_[command.session] = {{ticket}, range, copy.server().is_leader()};
  queue_.release_worker(step, ticket);
  return command;
}

// The same request is already in progress. If the same caller resends it, its first attempt ends
// here. Another caller's attempt continues alongside: ending it would trigger a retry that ends
// this one, and so on forever.
void StoreFrontend::add_waiter(Step& step, PendingCommand& asked, Ticket ticket) {
  queue_.release_worker(step, ticket);
  for (Ticket& waiting : asked.tickets)
    if (queue_.find(waiting)->from == queue_.find(ticket)->from)
      return queue_.answer(step, std::exchange(waiting, ticket), status_reply(Status::timed_out));
  asked.tickets.push_back(ticket);
}

const Request* StoreFrontend::request_of(const consensus::ClientReply& answer) const {
  const auto it = pending_.find(answer.session);
  return it == pending_.end() ? nullptr : &queue_.find(it->second.tickets.front())->request;
}

void StoreFrontend::finish_command(Step& step, const StoreCopy& copy,
                                   const consensus::ClientReply& m,
                                   const std::optional<partitioning::Shard>& instead) {
  const auto it = pending_.find(m.session);
  if (it == pending_.end()) return;
  const PendingCommand asked = std::move(it->second);
  pending_.erase(it);
  const Request& request = queue_.find(asked.tickets.front())->request;
  const bool write = is_write(request.function);
  constexpr int kPositionBits = 40;  // The log restarts in a range that was split off.
  Reply reply;
  reply.version = (copy.shape().version - 1) << kPositionBits | copy.server().applied();
  switch (m.result.status) {
    case consensus::Status::ok:
      reply.status = m.result.value || write ? Status::ok : Status::absent;
      if (request.function == Function::scan)
        reply.items = clients::parse_rows(m.result.value.value_or(""));
      else if (m.result.value) reply.value = *m.result.value;
      break;
    case consensus::Status::absent:
      reply.status = Status::absent;
      break;
    case consensus::Status::mismatch:
      if (m.result.value) reply = unsupported_reply(*m.result.value);
      else reply.status = Status::mismatch;
      break;
    case consensus::Status::expired:
      reply.status = Status::timed_out;
      break;
    case consensus::Status::not_leader:
      if (instead) reply.newer.push_back(*instead);
      reply.status = asked.taken && write  ? Status::timed_out
                     : reply.newer.empty() ? Status::unavailable
                                           : Status::moved;
      break;
    case consensus::Status::elsewhere:
      reply = instead ? moved_reply(*instead) : status_reply(Status::unavailable);
      break;
  }
  for (const Ticket ticket : asked.tickets) queue_.answer(step, ticket, reply);
}

void StoreFrontend::redirect(Step& step, Ticket ticket, partitioning::Shard to) {
  queue_.answer(step, ticket, moved_reply(std::move(to)));
}

void StoreFrontend::abandon_commands_of_range(Step& step, consensus::RangeId range) {
  for (auto it = pending_.begin(); it != pending_.end();) {
    const auto next = std::next(it);
    if (it->second.range == range) {
      const auto asked = pending_.extract(it);
      for (const Ticket ticket : asked.mapped().tickets)
        queue_.answer(step, ticket,
                      status_reply(asked.mapped().taken ? Status::timed_out : Status::unavailable));
    }
    it = next;
  }
}

}  // namespace serving
