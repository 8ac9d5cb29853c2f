// The bully algorithm (Garcia-Molina 1982).
#include <algorithm>

#include "mechanisms/coordination/election/elector.h"

namespace election {

void Elector::challenge_higher_nodes(Step& step) {
  const auto above = std::upper_bound(members_.begin(), members_.end(), id_);
  if (above == members_.end()) return become_leader(step);
  for (auto it = above; it != members_.end(); ++it) send(step, *it, Challenge{});
  step.set_timer(TimerKind::unanswered, settings_.answer_timeout);
}

void Elector::on_message(Step& step, core::NodeId from, const Challenge&) {
  if (!is_member(from) || from > id_) return;
  send(step, from, Answer{});
  // A node that has a leader reports it, if that leader is to stay.
  if (leader_ == id_ || (settings_.sticky && leader_ != core::kNobody))
    return send(step, from, Victory{leader_});
  if (!electing_) start_election(step);
}

// A higher node is alive: it will lead, or find a node that does.
void Elector::on_message(Step& step, core::NodeId from, const Answer&) {
  if (is_member(from) && from > id_ && settings_.algorithm == Algorithm::bully)
    step.cancel_timer(TimerKind::unanswered);
}

void Elector::on_message(Step& step, core::NodeId from, const Victory& m) {
  if (is_member(from) && is_member(m.leader)) become_follower(step, m.leader);
}

}  // namespace election
