// All-to-all heartbeats. One of two detectors decides when a silence is too long.
#include "mechanisms/membership/member.h"

namespace membership {

void Member::send_heartbeats(Step& step) {
  step.set_timer(TimerKind::interval, settings_.interval);
  const Heartbeat heartbeat{.number = next_number_++, .incarnation = incarnation_};
  double highest = 0;
  for (const auto& [id, peer] : peers_) {
    send(step, id, heartbeat);
    if (peer.belief == Belief::alive) highest = std::max(highest, peer.detector.phi(step.now));
  }
  if (settings_.detector == DetectorType::phi) step.gauge(kPhi, highest);
}

void Member::on_message(Step& step, core::NodeId from, const Heartbeat& m) {
  const auto it = peers_.find(from);
  if (it == peers_.end() || settings_.detector == DetectorType::swim) return;
  Peer& peer = it->second;
  const bool fresh = m.incarnation != peer.last_life ? m.incarnation > peer.last_life
                                                     : m.number > peer.last_number;
  if (!fresh && !settings_.flaws.count_old_heartbeats) return;
  peer.detector.on_heartbeat(step.now);
  peer.heard = step.now;
  peer.last_life = m.incarnation;
  peer.last_number = m.number;
  ++peer.heartbeats;
  set_belief(step, from, Belief::alive, m.incarnation);
  arm_failure_timer(step, from, peer);
}

void Member::arm_failure_timer(Step& step, core::NodeId member, const Peer& peer) {
  if (settings_.detector == DetectorType::swim)
    return step.cancel_timer(TimerKind::silence, member);
  step.set_timer(TimerKind::silence, member,
                 std::max(peer.detector.deadline() - step.now, core::Duration{}));
}

void Member::on_failure_timeout(Step& step, core::NodeId member) {
  const Peer& peer = peers_.at(member);
  if (settings_.detector == DetectorType::swim || peer.belief == Belief::dead) return;
  set_belief(step, member, Belief::dead, peer.incarnation);
}

}  // namespace membership
