// A planned switchover, from the primary's side: the monitor asks it to step down in favor of a
// chosen successor. It stops accepting writes, ships its log until the successor has applied all of
// it, and only then steps down. No acknowledged write is lost, even with asynchronous replication,
// and clients wait little longer than the messages take. The MySQL manual describes this as making
// the source read-only and waiting for the replica's GTIDs; Patroni calls it a switchover.
#include <algorithm>
#include <utility>

#include "mechanisms/replication/single_leader/replica.h"

namespace single_leader {

// The monitor repeats the request periodically, with less time remaining each time.
void Replica::pause_for_handover(Step& step, core::NodeId monitor, const Fence& m) {
  auto& leading = std::get<PrimaryState>(role_);
  if (!leading.hand_over)
    step.log("takes no writes until " + names_.display_name(m.successor) +
             " has applied its log up to " + format_position(log_.end()));
  leading.hand_over = {m.successor, monitor, m.epoch};
  step.set_timer(TimerKind::hand_over, m.patience);
  maybe_finish_handover(step);
}

void Replica::maybe_finish_handover(Step& step) {
  const auto* leading = std::get_if<PrimaryState>(&role_);
  if (leading == nullptr || !leading->hand_over) return;
  const HandOver to = *leading->hand_over;
  const Progress& successor = leading->others.at(to.successor);
  if (successor.match < log_.last() || successor.applied < log_.last()) return;
  become_replica(step,
                 "leaves epoch " + std::to_string(epoch_) + ": " +
                     names_.display_name(to.successor) + " has all of its log, up to " +
                     format_position(log_.end()),
                 true);
  highest_epoch_ = std::max(highest_epoch_, to.epoch);
  enter_epoch(step, to.epoch);
  step.send(to.monitor,
            FenceReply{.epoch = highest_epoch_, .granted = true, .last = log_.end(), .led = led_});
}

// The successor has not caught up, so resume accepting writes.
void Replica::abort_handover(Step& step) {
  auto* leading = std::get_if<PrimaryState>(&role_);
  if (leading == nullptr || !leading->hand_over) return;
  const HandOver to = *std::exchange(leading->hand_over, {});
  step.log("takes writes again: " + names_.display_name(to.successor) +
           " has not caught up in time");
  for (const auto& [from, request] : std::exchange(leading->held, {}))
    handle_write(step, from, request);
}

}  // namespace single_leader
