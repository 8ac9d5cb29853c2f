#include "mechanisms/messaging/clients/result_writer.h"

#include <numeric>

#include "mechanisms/core/fingerprint.h"
#include "mechanisms/traffic/clients/operation_number.h"

namespace messaging {

ResultWriter::ResultWriter(const std::string& group, Partition input, std::uint64_t session,
                           bool transactional)
    : transactional_(transactional), request_{0, {}, group, input, session} {
  if (transactional_) prepare_transaction_request(TransactionStep::init);
}

void ResultWriter::prepare_transaction_request(TransactionStep action) {
  request_.number = clients::make_operation_id(request_.session, ++requests_);
  request_.step = action;
  asking_ = true;
}

void ResultWriter::write(core::Step& step, const std::vector<Message>& results,
                         const PartitionLeaders& leaders, core::NodeId self) {
  auto& outputs = request_.outputs;
  if (!open_) {
    const PartitionRange range = leaders.partitions_of(kResultsTopic);
    outputs.resize(range.count);
    std::iota(outputs.begin(), outputs.end(), range.first);
  }
  if (transactional_ && !std::exchange(open_, true)) {
    ++request_.epoch;
    prepare_transaction_request(TransactionStep::begin);
  }
  for (const Message& result : results)
    batches_[outputs[core::fingerprint(0, result.key) % outputs.size()]].messages.push_back(result);
  for (auto& [partition, batch] : batches_) {
    // A process of the history has one operation open at a time, so each batch is a process of its
    // own.
    const std::uint64_t process = std::uint64_t{self} << 24 | step.numbers->take();
    const std::uint64_t operation = clients::make_operation_id(process, 1);
    batch = {operation,
             partition,
             Acks::all,
             request_.session,
             sequences_[partition] + 1,
             std::move(batch.messages),
             operation};
    if (transactional_)
      batch.transaction = TransactionTag{
          core::fingerprint(0, transactional_id(request_.group, request_.input)), request_.epoch};
    sequences_[partition] += batch.messages.size();
    std::string values;
    for (const Message& message : batch.messages)
      values += (values.empty() ? "" : " ") + message.value;
    step.invoke({operation, process, core::Function::send, partition_name(kResultsTopic, partition),
                 std::move(values), ""});
  }
}

void ResultWriter::commit(Position position) {
  request_.position = position;
  prepare_transaction_request(TransactionStep::commit);
}

void ResultWriter::send(core::Step& step, const PartitionLeaders& leaders) const {
  // No record leaves before the coordinator knows of the transaction, or nothing would ever end it.
  if (asking_) {
    if (leaders.leader_of(kOffsets) != core::kNobody)
      step.send(leaders.leader_of(kOffsets), request_);
    return;
  }
  for (const auto& [partition, batch] : batches_)
    if (leaders.leader_of(partition) != core::kNobody)
      step.send(leaders.leader_of(partition), batch);
}

ResultWriter::Progress ResultWriter::on_reply(core::Step& step, const TransactionReply& m) {
  if (!asking_ || m.number != request_.number) return Progress::none;
  if (m.status != Status::ok)
    return m.status == Status::not_leader ? Progress::retry : Progress::failed;
  asking_ = false;
  request_.epoch = m.epoch;
  if (request_.step == TransactionStep::init) return Progress::initialized;
  if (request_.step == TransactionStep::begin) return Progress::begun;
  open_ = false;
  complete_operations(step, core::Outcome::ok);
  return Progress::committed;
}

ResultWriter::Progress ResultWriter::on_reply(core::Step& step, const ProduceReply& m) {
  const auto batch = std::find_if(batches_.begin(), batches_.end(), [&](const auto& entry) {
    return entry.second.number == m.number;
  });
  if (asking_ || batch == batches_.end()) return Progress::none;
  if (m.status == Status::not_leader || m.status == Status::too_few_replicas)
    return Progress::retry;
  if (m.status != Status::ok) return Progress::failed;
  written_[m.number] = m.offset;
  batches_.erase(batch);
  if (!transactional_) complete_operations(step, core::Outcome::ok);
  return batches_.empty() ? Progress::written : Progress::none;
}

void ResultWriter::abandon(core::Step& step) {
  for (const auto& [partition, batch] : std::exchange(batches_, {})) written_[batch.number] = 0;
  const bool may_count = !transactional_ || request_.step == TransactionStep::commit;
  complete_operations(step, may_count ? core::Outcome::unknown : core::Outcome::failed);
}

void ResultWriter::complete_operations(core::Step& step, core::Outcome outcome) {
  for (const auto& [operation, offset] : std::exchange(written_, {}))
    step.complete(
        {operation, outcome, {}, {}, outcome == core::Outcome::ok ? std::to_string(offset) : ""});
}

}  // namespace messaging
