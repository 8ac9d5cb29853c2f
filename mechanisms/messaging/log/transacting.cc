// The broker as transaction coordinator: it logs each state, waits until that is replicated, and
// only then answers and sends markers.
#include "mechanisms/core/abbreviate.h"
#include "mechanisms/core/fingerprint.h"
#include "mechanisms/messaging/log/broker.h"

namespace messaging {
namespace {

// The keys of committed offsets end in a digit.
constexpr std::string_view kTransactionKeySuffix = " transaction";

}  // namespace

// A new coordinator sends the markers of each id's last decision again: it cannot know which ones
// arrived.
void Broker::load_transactions(core::Time now) {
  transactions_.clear();
  if (coordinating_ == 0) return;
  find(kOffsets)->log().for_each([&](const Record& record) {
    if (!record.key.ends_with(kTransactionKeySuffix)) return;
    if (const auto state = Transaction::from_record(record.value))
      set_transaction_state(
          now, record.key.substr(0, record.key.size() - kTransactionKeySuffix.size()), *state);
  });
}

void Broker::set_transaction_state(core::Time now, const std::string& id,
                                   const Transaction& state) {
  CoordinatedTransaction& transaction = transactions_[id];
  transaction.state = state;
  transaction.logged = find(kOffsets)->log().end();
  transaction.since = now;
  transaction.markers_sent = false;
  transaction.unmarked.clear();
  if (!state.is_decided()) return;
  // The number identifies the marker, so an acknowledgement from before a restart cannot be
  // mistaken for another one's.
  for (const Partition output : state.outputs)
    transaction.unmarked[core::fingerprint(
        0, id + " " + std::to_string(state.epoch) + " " + std::to_string(output))] = output;
}

void Broker::on_message(Step& step, core::NodeId from, const TransactionRequest& m) {
  if (!is_coordinator(step.now))
    return step.send(from, TransactionReply{.number = m.number, .status = Status::not_leader});
  for (const Partition output : m.outputs)
    if (output == kOffsets || output > last_partition())
      return step.send(from, TransactionReply{.number = m.number, .status = Status::out_of_range});
  transactions_[transactional_id(m.group, m.input)].requests[from] = m;
  advance_transactions(step);
  report_metrics(step);
}

void Broker::on_message(Step& step, core::NodeId, const ProduceReply& m) {
  on_marker_written(m);
  advance_transactions(step);
  report_metrics(step);
}

void Broker::on_marker_written(const ProduceReply& m) {
  if (m.status != Status::ok) return;
  for (auto& [id, transaction] : transactions_) transaction.unmarked.erase(m.number);
}

void Broker::advance_transactions(Step& step) {
  for (auto& [id, transaction] : transactions_)
    while (advance_transaction(step, id, transaction)) {}
}

// False: it has to wait.
bool Broker::advance_transaction(Step& step, const std::string& id,
                                 CoordinatedTransaction& transaction) {
  const TransactionSettings& settings = settings_.transactions;
  if (find(kOffsets)->watermark() < transaction.logged && !settings.flaws.act_before_replicated)
    return false;
  if (!transaction.markers_sent) send_markers(step, id, transaction);
  if (transaction.state.phase == TransactionPhase::open &&
      step.now - transaction.since >= settings.transaction_timeout)
    return append_transaction_state(
        step, id, transaction.state.with_phase(TransactionPhase::aborted), nullptr);
  std::erase_if(transaction.requests, [&](const auto& request) {
    const TransactionRequest& m = request.second;
    const auto status = transaction.state.immediate_status(m);
    if (status)
      step.send(request.first, TransactionReply{.number = m.number,
                                                .status = *status,
                                                .epoch = transaction.state.epoch,
                                                .committed = position_of(m.group, m.input)});
    return status.has_value();
  });
  // The next state replaces the decision in the log, so every partition must have its marker first.
  if (transaction.requests.empty() || !transaction.unmarked.empty()) return false;
  const TransactionRequest& next = transaction.requests.begin()->second;
  return append_transaction_state(step, id, transaction.state.after(next, settings.flaws), &next);
}

// A commit and its input offset are one batch: a replica has both or neither. No `cause`: a
// timeout. False: too few replicas are in sync.
bool Broker::append_transaction_state(Step& step, const std::string& id, const Transaction& state,
                                      const TransactionRequest* cause) {
  Produce batch{.number = ++last_commit_,
                .partition = kOffsets,
                .acks = Acks::all,
                .producer = 0,
                .sequence = 0,
                .messages = {},
                .operation = 0};
  batch.messages.push_back({id + std::string(kTransactionKeySuffix), state.to_record()});
  const bool commits = state.phase == TransactionPhase::committed;
  const bool moves = commits && cause != nullptr &&
                     position_of(cause->group, cause->input).value_or(Position{}) < cause->position;
  if (moves) batch.messages.push_back(offset_record(cause->group, cause->input, cause->position));
  const Offset end = find(kOffsets)->log().end();
  with_replica(step, kOffsets,
               [&](Replica& replica) { replica.handle_produce(step, roster_.self, batch); });
  if (find(kOffsets)->log().end() == end) return false;
  if (moves) committed_[cause->group][cause->input] = cause->position;
  set_transaction_state(step.now, id, state);
  if (commits) step.count(kTransactionCommits);
  if (state.phase == TransactionPhase::aborted) {
    step.count(kTransactionAborts);
    step.log("aborts the transaction of " + core::abbreviate(id) +
             (cause != nullptr ? ": a new writer took over" : ": it timed out"));
  }
  return true;
}

void Broker::send_markers(Step& step, const std::string& id, CoordinatedTransaction& transaction) {
  transaction.markers_sent = true;
  const TransactionTag tag{
      core::fingerprint(0, id), transaction.state.epoch,
      transaction.state.phase == TransactionPhase::committed ? Marker::commit : Marker::abort};
  const auto unmarked = transaction.unmarked;  // A partition on this broker may answer at once.
  for (const auto& [number, output] : unmarked) {
    if (output == kOffsets || output > last_partition()) continue;
    const Produce marker{.number = number,
                         .partition = output,
                         .acks = Acks::all,
                         .producer = 0,
                         .sequence = 0,
                         .messages = {Message{}},
                         .operation = 0,
                         .transaction = tag};
    const core::NodeId leader = metadata_.partitions[output].leader;
    if (leader != roster_.self && leader != core::kNobody) step.send(leader, marker);
    else if (find(output) != nullptr)
      with_replica(step, output,
                   [&](Replica& replica) { replica.handle_produce(step, roster_.self, marker); });
  }
}

}  // namespace messaging
