#include "mechanisms/messaging/transactions/coordinator_state.h"

#include <sstream>

namespace messaging {

std::optional<Status> Transaction::immediate_status(const TransactionRequest& m) const {
  const bool open = phase == TransactionPhase::open;
  switch (m.step) {
    case TransactionStep::init:
      if (m.session == session) return Status::ok;
      return std::nullopt;
    case TransactionStep::begin:
      if (m.epoch == epoch + 1) return std::nullopt;
      return m.epoch == epoch && open ? Status::ok : Status::fenced;
    case TransactionStep::commit:
      if (m.epoch == epoch && open) return std::nullopt;
      return m.epoch == epoch && phase == TransactionPhase::committed ? Status::ok : Status::fenced;
  }
  return Status::fenced;
}

Transaction Transaction::after(const TransactionRequest& m, const TransactionFlaws& flaws) const {
  if (m.step == TransactionStep::commit) return with_phase(TransactionPhase::committed);
  if (phase == TransactionPhase::open && !flaws.skip_abort)
    return with_phase(TransactionPhase::aborted);
  if (m.step == TransactionStep::begin)
    return {TransactionPhase::open, m.epoch, session, m.outputs};
  // The previous writer would begin epoch + 1 next. Taking that epoch fences it.
  return {TransactionPhase::idle, epoch + 1, m.session, {}};
}

std::string Transaction::to_record() const {
  std::string value =
      core::text(phase) + " " + std::to_string(epoch) + " " + std::to_string(session);
  for (const Partition output : outputs) value += " " + std::to_string(output);
  return value;
}

std::optional<Transaction> Transaction::from_record(const std::string& value) {
  std::istringstream tokens(value);
  std::string first;
  Transaction read;
  if (!(tokens >> first >> read.epoch >> read.session) || !core::parse(first, read.phase))
    return std::nullopt;
  for (Partition output = 0; tokens >> output;) read.outputs.push_back(output);
  return read;
}

}  // namespace messaging
