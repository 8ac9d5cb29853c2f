// SWIM's failure detector (section 3.1): each node pings one other per interval, and asks helpers
// before suspecting it.
#include <algorithm>
#include <cmath>
#include <limits>

#include "mechanisms/membership/member.h"

namespace membership {
namespace {

constexpr std::uint32_t kWorstHealth = 8;  // Lifeguard's S.

}  // namespace

void Member::probe_next(Step& step) {
  end_probe(step);
  // An answer that takes longer than an interval is too late to be of use.
  if (++intervals_ % 8 == 0) relays_.clear();
  step.set_timer(TimerKind::interval, scaled_timeout(settings_.interval));
  const core::NodeId target = next_target(step);
  if (target == core::kNobody) return;
  probe_ = Probe{target, peers_.at(target).incarnation, next_number_++, false, 0};
  send(step, target,
       Ping{.number = probe_->number,
            .incarnation = incarnation_,
            .updates = piggyback_updates(target)});
  step.set_timer(TimerKind::probe, scaled_timeout(settings_.swim.ping_timeout));
}

// Round robin, reshuffled for each round, so a stopped node is pinged within two rounds (section
// 4.3).
core::NodeId Member::next_target(Step& step) {
  const bool some_dead = alive_ < peers_.size() + 1;
  if (some_dead && settings_.swim.reconnect != 0 && intervals_ % settings_.swim.reconnect == 0) {
    std::vector<core::NodeId> dead;
    for (const auto& [id, belief] : doubted_)
      if (belief == Belief::dead) dead.push_back(id);
    return dead[step.rng->below(dead.size())];
  }
  const auto next = [&] {
    while (!round_.empty()) {
      const core::NodeId id = round_.back();
      round_.pop_back();
      if (peers_.at(id).belief != Belief::dead) return id;
    }
    return core::kNobody;
  };
  if (const core::NodeId id = next(); id != core::kNobody) return id;
  for (const auto& [id, peer] : peers_) round_.push_back(id);
  for (std::size_t left = round_.size(); left > 1; --left)
    std::swap(round_[left - 1], round_[step.rng->below(left)]);
  return next();
}

void Member::probe_indirectly(Step& step) {
  if (!probe_ || probe_->answered) return;
  std::vector<core::NodeId> helpers;
  for (const auto& [id, peer] : peers_)
    if (id != probe_->target && peer.belief == Belief::alive) helpers.push_back(id);
  for (std::uint32_t asked = 0; asked < settings_.swim.indirect_probes && !helpers.empty();
       ++asked) {
    const std::size_t chosen = step.rng->below(helpers.size());
    send(step, helpers[chosen],
         PingRequest{.number = probe_->number,
                     .target = probe_->target,
                     .incarnation = incarnation_,
                     .updates = piggyback_updates(helpers[chosen])});
    helpers.erase(helpers.begin() + static_cast<std::ptrdiff_t>(chosen));
    ++probe_->nacks_missing;
  }
}

// Lifeguard, section IV.A: a successful probe improves this node's local health. A missing nack
// from a helper worsens it, as does a failed probe without helpers.
void Member::end_probe(Step& step) {
  if (!probe_) return;
  const Probe probe = *std::exchange(probe_, std::nullopt);
  if (probe.answered) return change_health(step, -1);
  change_health(step,
                settings_.swim.indirect_probes == 0 ? 1 : static_cast<int>(probe.nacks_missing));
  if (peers_.at(probe.target).belief == Belief::dead) return;
  step.count(kSuspicions);
  apply_update(step, {probe.target, settings_.swim.suspicion > 0 ? Belief::suspected : Belief::dead,
                      probe.incarnation, id_});
}

void Member::change_health(Step& step, int by) {
  if (by > 0 && !settings_.swim.self_awareness) return;
  const int health = std::clamp(static_cast<int>(health_) + by, 0, static_cast<int>(kWorstHealth));
  health_ = static_cast<std::uint32_t>(health);
  step.gauge(kHealth, health_);
}

void Member::on_message(Step& step, core::NodeId from, const Ping& m) {
  if (peers_.count(from) == 0 || settings_.detector != DetectorType::swim) return;
  on_peer_message(step, from, m.incarnation, m.updates);
  send(step, from,
       Ack{.number = m.number, .incarnation = incarnation_, .updates = piggyback_updates(from)});
}

void Member::on_message(Step& step, core::NodeId from, const PingRequest& m) {
  if (peers_.count(from) == 0 || peers_.count(m.target) == 0 ||
      settings_.detector != DetectorType::swim)
    return;
  on_peer_message(step, from, m.incarnation, m.updates);
  const std::uint64_t number = next_number_++;
  relays_[number] = {from, m.number};
  send(step, m.target,
       Ping{.number = number, .incarnation = incarnation_, .updates = piggyback_updates(m.target)});
  // Early enough to reach the requester within its interval.
  step.set_timer(TimerKind::relay, number, settings_.swim.ping_timeout * 4 / 5);
}

void Member::on_message(Step& step, core::NodeId from, const Ack& m) {
  if (peers_.count(from) == 0 || settings_.detector != DetectorType::swim) return;
  on_peer_message(step, from, m.incarnation, m.updates);
  if (probe_ && probe_->number == m.number) probe_->answered = true;
  if (const auto relay = relays_.find(m.number); relay != relays_.end()) {
    step.cancel_timer(TimerKind::relay, m.number);
    const core::NodeId asker = relay->second.asker;
    send(step, asker,
         Ack{.number = relay->second.number,
             .incarnation = incarnation_,
             .updates = piggyback_updates(asker)});
    relays_.erase(relay);
  }
}

void Member::expire_relay(Step& step, std::uint64_t number) {
  // Keep the entry, so that a late reply is still forwarded.
  if (const auto relay = relays_.find(number); relay != relays_.end())
    send(step, relay->second.asker, Nack{relay->second.number});
}

void Member::on_message(Step&, core::NodeId, const Nack& m) {
  if (probe_ && probe_->number == m.number && probe_->nacks_missing > 0) --probe_->nacks_missing;
}

void Member::on_peer_message(Step& step, core::NodeId from, Incarnation incarnation,
                             const std::vector<Update>& updates) {
  peers_.at(from).heard = step.now;
  apply_update(step, {from, Belief::alive, incarnation, from});
  for (const Update& update : updates) apply_update(step, update);
}

std::vector<Update> Member::piggyback_updates(core::NodeId to) {
  const auto times =
      static_cast<std::uint32_t>(settings_.swim.spread * std::ceil(log_of_group_size() + 0.01));
  std::vector<Update> news = updates_.take(settings_.swim.updates, times);
  const Peer& peer = peers_.at(to);
  // Lifeguard, section IV.C, the buddy system: each ping tells a suspected node of the suspicion,
  // so that it can refute it. A node that is considered dead is always told, or it would never find
  // out.
  const bool tells =
      peer.belief == Belief::dead || (peer.belief == Belief::suspected && settings_.swim.buddy);
  const auto about_it = [&](const Update& update) { return update.member == to; };
  if (tells && std::none_of(news.begin(), news.end(), about_it))
    news.push_back({to, peer.belief, peer.incarnation, id_});
  return news;
}

}  // namespace membership
