// Splits and merges. The leader first drains the range: it grants no more locks, aborts the
// transactions that have not voted (their gateways run them again), and waits for the outcome of
// the others. Reads go on meanwhile. Then it gives its lease back and logs the change, so the new
// ranges begin without locks, and above every timestamp that the old one has used.
#include "mechanisms/transactions/spanner/spanner.h"

namespace spanner {

void Spanner::drain_for_reshape(Step& step, RangeId range) {
  const auto it = leads_.find(range);
  if (it == leads_.end() || it->second.resigned) return;
  LeaderState& led = it->second;
  if (auto wanted = ranges_.find(0)->find(range)->take_pending_reshape(); wanted && !led.change) {
    led.change = std::move(wanted);
    led.give_up = step.now + settings_.attempt_timeout;
    std::vector<TransactionId> running;
    for (const auto& [id, branch] : led.branches)
      if (!branch.voted) running.push_back(id);
    for (const TransactionId id : running)
      abort_branch(step, range, id, "its range is about to split or merge");
  }
  if (!led.change) return;
  if (led.branches.empty() || settings_.flaws.no_drain) {
    led.resigned = true;
    if (propose(step, range, ReleaseLease{led.last})) propose(step, range, *led.change);
  } else if (step.now > led.give_up) {
    led.change.reset();
    step.log("range " + std::to_string(range) +
             " stays as it is: a transaction there is still in doubt");
  }
}

void Spanner::count_load(Step& step, const std::string& key, bool reads) {
  if (settings_.split_load != 0 || settings_.merge_load != 0)
    ranges_.find(0)->count_load(step, key, reads);
}

}  // namespace spanner
