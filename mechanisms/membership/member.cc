#include "mechanisms/membership/member.h"

namespace membership {

Member::Member(const core::Roster& roster, const Settings& settings, Durable durable)
    : id_(roster.self),
      names_(roster.names),
      settings_(settings),
      life_(settings.flaws.forget_incarnation ? 1 : durable.lives + 1),
      incarnation_(first_incarnation(life_)),
      alive_(roster.peers.size()) {
  for (const core::NodeId id : roster.peers)
    if (id != id_) peers_.try_emplace(id);
}

void Member::start(Step& step) {
  step.persist(SaveStartCount{life_});
  reset_detectors(step.now);
  report_alive_count(step);
  for (const auto& [id, peer] : peers_) arm_failure_timer(step, id, peer);
  // At a random offset, so that nodes that start together do not send in lockstep forever.
  step.set_timer(TimerKind::interval, step.rng->between({}, settings_.interval));
}

void Member::on_settings(Step& step, const Settings& settings) {
  const bool other_way =
      settings.detector != settings_.detector || !(settings.phi == settings_.phi) ||
      settings.interval != settings_.interval || settings.timeout != settings_.timeout;
  settings_ = settings;
  if (!settings_.swim.self_awareness) change_health(step, -static_cast<int>(health_));
  if (!other_way) return;
  // One detector's findings do not carry over to another: all nodes are alive until the new one
  // decides otherwise.
  reset_detectors(step.now);
  for (const auto& [id, peer] : peers_) {
    step.cancel_timer(TimerKind::suspicion, id);
    arm_failure_timer(step, id, peer);
  }
  probe_.reset();
  relays_.clear();
  step.cancel_timer(TimerKind::probe);
  report_alive_count(step);
  step.set_timer(TimerKind::interval, step.rng->between({}, settings_.interval));
}

void Member::reset_detectors(core::Time now) {
  using Method = FailureDetector::Method;
  const Method method = settings_.detector == DetectorType::phi ? Method::phi : Method::heartbeat;
  const FailureDetector detector({method, settings_.phi}, settings_.interval, settings_.timeout,
                                 now);
  for (auto& [id, peer] : peers_) {
    peer.belief = Belief::alive;
    peer.heard = now;
    peer.detector = detector;
  }
  doubted_.clear();
  alive_ = peers_.size() + 1;
}

void Member::on_timer(Step& step, core::Timer<TimerKind> timer) {
  const auto member = static_cast<core::NodeId>(timer.key);
  switch (timer.kind) {
    case TimerKind::interval:
      if (settings_.detector == DetectorType::swim) return probe_next(step);
      return send_heartbeats(step);
    case TimerKind::silence:
      return on_failure_timeout(step, member);
    case TimerKind::probe:
      return probe_indirectly(step);
    case TimerKind::relay:
      return expire_relay(step, timer.key);
    case TimerKind::suspicion:
      if (const Peer& peer = peers_.at(member); peer.belief == Belief::suspected)
        apply_update(step, {member, Belief::dead, peer.incarnation, id_});
      return;
  }
}

// The only place where its belief about another member changes.
void Member::set_belief(Step& step, core::NodeId member, Belief belief, Incarnation incarnation) {
  Peer& peer = peers_.at(member);
  ++changes_;
  const Belief before = std::exchange(peer.belief, belief);
  const bool same_life =
      start_count_of(std::exchange(peer.incarnation, incarnation)) == start_count_of(incarnation);
  if (before == belief) return;
  if (belief == Belief::alive) doubted_.erase(member);
  else doubted_[member] = belief;
  const std::string name = names_.display_name(member);
  if (belief == Belief::dead) {
    --alive_;
    step.count(kDeaths);
    step.timing(kSilence, core::to_ms(step.now - peer.heard));
    step.log("considers " + name + " dead");
  } else if (before == Belief::dead) {
    ++alive_;
    if (same_life) step.count(kFalseAlarms);
    step.log(same_life ? "false alarm: " + name + " is alive" : name + " is back");
  }
  report_alive_count(step);
}

void Member::report_alive_count(Step& step) { step.gauge(kAlive, static_cast<double>(alive_)); }

Member::Insides Member::insides() const {
  Insides shown{static_cast<std::uint32_t>(alive_),
                {},
                health_,
                start_count_of(incarnation_),
                static_cast<std::uint32_t>(incarnation_ % kLife)};
  for (const auto& [id, belief] : doubted_) shown.others.push_back({id, belief});
  return shown;
}

}  // namespace membership
