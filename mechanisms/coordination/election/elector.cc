#include "mechanisms/coordination/election/elector.h"

#include <algorithm>
#include <utility>

namespace election {

std::string Elector::Invariants::after(std::span<const Elector* const> electors,
                                       std::size_t stepped) const {
  const Elector* const node = electors[stepped];
  if (node == nullptr || node->leader() == core::kNobody || node->settings().sticky ||
      node->leader() >= node->id())
    return "";
  return "node " + std::to_string(node->id()) + " follows node " + std::to_string(node->leader()) +
         ", which is below it";
}

Elector::Elector(const core::Roster& roster, const Settings& settings, Durable durable)
    : swim_(roster, std::move(durable.swim)),
      id_(roster.self),
      names_(roster.names),
      members_(roster.peers),
      settings_(settings) {
  std::sort(members_.begin(), members_.end());
  build_ring();
}

void Elector::start(Step& step) {
  swim_.invite_members(step, settings_.detection, settings_.heartbeat, settings_.timeout, members_,
                       {});
  missed_ = step.now;
  // A restarted node holds an election (Garcia-Molina). A sticky one first listens for a leader.
  if (settings_.sticky) step.set_timer(TimerKind::begin, settings_.timeout);
  else start_election(step);
}

void Elector::on_settings(Step& step, const Settings& settings) {
  settings_ = settings;
  swim_.invite_members(step, settings_.detection, settings_.heartbeat, settings_.timeout, members_,
                       {});
  build_ring();
  watched_ = core::kNobody;
  if (leader_ == id_) step.set_timer(TimerKind::heartbeat, settings_.heartbeat);
  else if (leader_ != core::kNobody) become_follower(step, leader_);
}

std::string Elector::on_admin_command(Step& step, std::string_view command_line) {
  if (command_line != "elect") return "expected: elect";
  start_election(step);
  return "";
}

core::RoleInfo Elector::role_info() const {
  if (electing_ || leader_ == core::kNobody) return {"candidate", 0};
  return {leader_ == id_ ? "leader" : "follower", 0};
}

bool Elector::is_member(core::NodeId id) const {
  return id != id_ && std::binary_search(members_.begin(), members_.end(), id);
}

void Elector::on_timer(Step& step, core::Timer<TimerKind> timer) {
  switch (timer.kind) {
    case TimerKind::heartbeat:
      if (leader_ != id_) return;
      for (const core::NodeId id : members_)
        if (id != id_) step.send(id, Heartbeat{});
      return step.set_timer(TimerKind::heartbeat, settings_.heartbeat);
    case TimerKind::silence:
      return on_leader_timeout(step);
    case TimerKind::begin:
      return start_election(step);
    case TimerKind::unanswered:
      if (settings_.algorithm == Algorithm::bully) return become_leader(step);
      if (const auto it = pending_messages_.find(timer.key); it != pending_messages_.end()) {
        PendingRingMessage lost = it->second;
        pending_messages_.erase(it);
        ++lost.place;
        forward_on_ring(step, lost);
      }
      return;
    case TimerKind::again:
      if (!settings_.flaws.wait_forever) start_election(step);
      return;
  }
}

// SWIM knows whether the leader is alive, but only the leader knows whether it still leads.
void Elector::on_leader_timeout(Step& step) {
  if (!swim_.considers_alive(settings_.detection, leader_)) return on_leader_lost(step);
  step.send(leader_, LeaderCheck{});
  step.set_timer(TimerKind::silence, settings_.heartbeat);
}

void Elector::on_message(Step& step, core::NodeId from, const LeaderCheck&) {
  if (is_member(from) && leader_ != id_) step.send(from, NotLeading{});
}

void Elector::on_message(Step& step, core::NodeId from, const NotLeading&) {
  if (from == leader_) on_leader_lost(step);
}

void Elector::on_leader_lost(Step& step) {
  if (leader_ == core::kNobody || leader_ == id_) return;
  step.log("misses " + names_.display_name(leader_) + ", its leader");
  leader_ = core::kNobody;
  missed_ = step.now;
  const auto above = members_.end() - std::upper_bound(members_.begin(), members_.end(), id_);
  step.set_timer(TimerKind::begin,
                 settings_.head_start * above + step.rng->between({}, settings_.jitter));
}

void Elector::start_election(Step& step) {
  step.count(kStarted);
  if (!missed_) missed_ = step.now;
  leader_ = core::kNobody;
  electing_ = true;
  step.cancel_timer(TimerKind::begin);
  step.cancel_timer(TimerKind::silence);
  // Long enough for every node in turn to find out which ones are dead.
  step.set_timer(TimerKind::again, settings_.answer_timeout * (2 + members_.size()));
  if (settings_.algorithm == Algorithm::bully) challenge_higher_nodes(step);
  else begin_round(step, id_, false);
}

void Elector::become_leader(Step& step) {
  step.count(kWon);
  step.log("leads");
  finish_election(step, id_);
  step.cancel_timer(TimerKind::silence);
  step.set_timer(TimerKind::heartbeat, settings_.heartbeat);
  if (settings_.algorithm == Algorithm::ring) return begin_round(step, id_, true);
  for (const core::NodeId id : members_)
    if (id != id_) send(step, id, Victory{id_});
}

// Handles a claim that this node is the leader.
void Elector::become_follower(Step& step, core::NodeId leader) {
  if (leader < id_ && !settings_.sticky && !settings_.flaws.follow_any_leader) {
    if (!electing_) start_election(step);
    return;
  }
  finish_election(step, leader);
  on_leader_contact(step);
}

// After a false alarm the same node leads again, and the detector keeps what it has learned.
void Elector::on_leader_contact(Step& step) {
  if (std::exchange(watched_, leader_) == leader_) detector_.on_heartbeat(step.now);
  else detector_ = {settings_.detection, settings_.heartbeat, settings_.timeout, step.now};
  step.set_timer(TimerKind::silence, detector_.deadline() - step.now);
}

void Elector::finish_election(Step& step, core::NodeId leader) {
  if (missed_) step.timing(kDuration, core::to_ms(step.now - *missed_));
  missed_.reset();
  leader_ = leader;
  electing_ = false;
  for (const TimerKind alarm : {TimerKind::begin, TimerKind::again, TimerKind::heartbeat})
    step.cancel_timer(alarm);
  if (settings_.algorithm == Algorithm::bully) step.cancel_timer(TimerKind::unanswered);
}

void Elector::on_message(Step& step, core::NodeId from, const Heartbeat&) {
  if (!is_member(from)) return;
  if (from == leader_) return on_leader_contact(step);
  // Two lead, after a partition or a pause: the higher one stays.
  if (leader_ == id_ && from < id_) return send(step, from, Victory{id_});
  if (from > leader_) become_follower(step, from);
}

}  // namespace election
