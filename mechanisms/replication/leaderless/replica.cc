// Ties the parts together: startup, timers, settings, admin commands and the displayed state.
#include "mechanisms/replication/leaderless/replica.h"

#include <algorithm>

namespace leaderless {

Replica::Replica(const core::Roster& roster, const Settings& settings, Durable durable)
    : id_(roster.self),
      names_(roster.names),
      initial_data_(roster.initial_data),
      locations_(roster.locations),
      settings_(settings),
      points_(settings.virtual_nodes),
      keys_(std::move(durable.keys)),
      hints_(std::move(durable.hints)),
      minted_(durable.minted),
      widest_(durable.widest) {
  std::uint32_t place = 0;
  for (const core::NodeId node : roster.peers) {
    const bool at_first = settings.members == 0 || place++ < settings.members;
    members_[node] = {node, 0, at_first ? MemberState::in : MemberState::out};
    if (node != id_) peers_.push_back(node);
  }
  for (const auto& [node, member] : durable.members)
    if (members_.count(node) != 0) members_[node] = member;
  rebuild_rings();
  show_first_keys();
}

void Replica::show_first_keys() {
  newest_.clear();
  for (const auto& [at, versions] : keys_) {
    if (newest_.size() == 8) break;
    report_key(at.second, versions);
  }
}

void Replica::start(Step& step) {
  // Responses to operations from before a crash must not be mistaken for responses to new ones.
  operations_made_ = step.rng->below(std::uint64_t{1} << 24) << 32;
  recover_from_engine(step);
  follow_engine(step);
  step.set_timer(TimerKind::handoff, settings_.handoff_every);
  schedule_anti_entropy(step);
  schedule_gossip(step);
  report_metrics(step);
}

void Replica::schedule_anti_entropy(Step& step) {
  if (settings_.anti_entropy_every == core::Duration{})
    return step.cancel_timer(TimerKind::entropy);
  // Stagger the nodes.
  step.set_timer(TimerKind::entropy, step.rng->between(settings_.anti_entropy_every / 2,
                                                       settings_.anti_entropy_every * 3 / 2));
}

void Replica::on_settings(Step& step, const Settings& settings) {
  const bool other_keys = settings.n != settings_.n ||
                          settings.flaws.ring_ignores_zones != settings_.flaws.ring_ignores_zones;
  settings_ = settings;
  follow_engine(step);
  if (other_keys) rebuild_rings();
  step.set_timer(TimerKind::handoff, settings_.handoff_every);
  schedule_anti_entropy(step);
  schedule_gossip(step);
}

void Replica::on_timer(Step& step, core::Timer<TimerKind> timer) {
  switch (timer.kind) {
    case TimerKind::operation:
      return time_out(step, timer.key);
    case TimerKind::probe:
      return on_probe_timer(step, static_cast<core::NodeId>(timer.key));
    case TimerKind::handoff:
      expire_hints(step);
      for (const core::NodeId peer : peers_)
        if (!suspects(peer)) deliver_hints(step, peer);
      offer_keys(step);
      step.set_timer(TimerKind::handoff, settings_.handoff_every);
      return report_metrics(step);
    case TimerKind::entropy: {
      std::vector<core::NodeId> healthy;
      for (const core::NodeId peer : peers_)
        if (!suspects(peer)) healthy.push_back(peer);
      if (!healthy.empty()) start_anti_entropy(step, healthy[step.rng->below(healthy.size())]);
      return schedule_anti_entropy(step);
    }
    case TimerKind::gossip:
      gossip(step);
      return schedule_gossip(step);
  }
}

std::string Replica::on_admin_command(Step& step, std::string_view command_line) {
  if (command_line == "join" || command_line == "leave")
    return join_or_leave(step, command_line == "join");
  if (command_line != "repair" && command_line != "handoff")
    return "expected one of: repair, handoff, join, leave";
  for (const core::NodeId peer : peers_)
    if (command_line == "repair") start_anti_entropy(step, peer);
    else deliver_hints(step, peer);
  return "";
}

Replica::Insides Replica::insides() const {
  Insides shown{member_state(), keys_.size(), siblings_,  hints_.size(), open_.size(), {},
                newest_,        owners_,      settings_.n};
  for (const auto& [peer, suspicion] : suspicions_) shown.suspected.push_back(peer);
  return shown;
}

}  // namespace leaderless
