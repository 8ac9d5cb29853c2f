#include "mechanisms/replication/single_leader/monitor.h"

#include <algorithm>
#include <utility>

#include "mechanisms/core/check.h"
#include "mechanisms/core/text.h"

namespace single_leader {

// A write that has a second copy is in one of the compared logs if at most one node is left out.
core::Contract MonitorSettings::contract(const core::GroupContext& group) const {
  core::Contract result{.offer = group.declared};
  for (const core::Connection& store : group.connections) {
    if (!store.offer.is_store()) continue;
    const std::size_t nodes = store.nodes.size() / store.cells;
    const bool all_have_it =
        std::ranges::any_of(store.offer.guarantees, [](const core::Guarantee& guarantee) {
          return guarantee.property == core::Property::durable && guarantee.holds;
        });
    if (!active)
      result.offer.guarantees.push_back({.endpoint = "failovers",
                                         .property = core::Property::durable,
                                         .holds = true,
                                         .reason = "`" + group.name + "` promotes nobody"});
    // Only the monitor that has granted a lease knows about it.
    if (active && (lease == core::Duration{} || group.nodes > 1))
      result.offer.guarantees.push_back(
          {.endpoint = "failovers",
           .property = core::Property::linearizable,
           .reason = "`" + group.name + "` may promote a replica while the old primary of `" +
                     store.group + "` still answers reads"});
    if (!active || all_have_it || std::max<std::size_t>(quorum, 1) + 1 >= nodes) continue;
    result.offer.guarantees.push_back(
        {.endpoint = "failovers",
         .property = core::Property::durable,
         .reason =
             "`" + group.name +
             "` may promote a replica that lacks a confirmed write, since its `quorum` is below " +
             std::to_string(nodes - 1),
         .advice = "Raise that `quorum` to " + std::to_string(nodes - 1) +
                   ", or let writes wait for all replicas."});
  }
  return result;
}

Monitor::Monitor(const core::Roster& roster, const Settings& settings, Durable durable)
    : swim_(roster, std::move(durable.swim)),
      nodes_(roster.servers()),
      names_(roster.names),
      monitors_(roster.peers),
      settings_(settings),
      epoch_(durable.watched.epoch),
      chosen_(durable.watched.chosen),
      consulted_(durable.watched.consulted),
      ended_(durable.watched.ended) {
  CHECK(!nodes_.empty());
  const auto place =
      std::find(roster.peers.begin(), roster.peers.end(), roster.self) - roster.peers.begin();
  stride_ = (nodes_.size() + 1) * std::max<std::size_t>(1, roster.peers.size());
  rest_ = (nodes_.size() + 1) * static_cast<std::uint64_t>(place);
  primary_ = chosen_;
  for (const core::NodeId node : nodes_) replica_status_[node];
  if (monitors_.size() > 1)
    election_.add_recovered(0, {roster, settings.election_settings(), durable.election.take(0)});
}

void Monitor::start(Step& step) {
  election_.start(step);
  reset_detector(step.now);
  run_check_round(step);
}

void Monitor::on_settings(Step& step, const Settings& settings) {
  settings_ = settings;
  if (monitors_.size() > 1)
    election_.with_part(step, 0, [&](raft::Server& server) {
      server.on_settings(step, settings.election_settings());
    });
  reset_detector(step.now);
  step.set_timer(TimerKind::check, settings_.interval);
}

void Monitor::on_timer(Step& step, core::Timer<TimerKind>) { run_check_round(step); }

void Monitor::run_check_round(Step& step) {
  step.set_timer(TimerKind::check, settings_.interval);
  swim_.invite_members(step, settings_.detection, settings_.interval,
                       settings_.interval * settings_.threshold, monitors_, nodes_);
  if (failover_) {
    ++failover_->rounds;
    fence_all(step);
    return maybe_promote(step);
  }
  const bool asked = std::any_of(replica_status_.begin(), replica_status_.end(),
                                 [](const auto& s) { return s.second.ever; });
  const bool answered = primary_ != core::kNobody && replica_status_[primary_].answered;
  for (auto& [node, status] : replica_status_) status.answered = false;
  if (answered) {
    missed_ = 0;
    logged_deferral_ = false;
  } else if (asked) {
    // This also covers having no primary: every responding node is a replica.
    if (missed_++ == 0) first_missed_ = step.now;
    step.count(kChecksFailed);
  }
  send_health_checks(step);
  request_step_down(step);
  if (!settings_.active || !is_in_charge() || !primary_is_dead(step.now)) return;
  if (settings_.ask_replicas && replicas_reach_primary(step.now)) {
    if (!std::exchange(logged_deferral_, true)) {
      step.log("cannot reach the primary, but replicas can: no promotion");
      step.count(kHeldBack);
    }
    return;
  }
  begin_failover(
      step, "has had no answer from " +
                (primary_ == core::kNobody ? "a primary" : names_.display_name(primary_)) + " to " +
                std::to_string(missed_) + " checks");
}

void Monitor::reset_detector(core::Time now) {
  detector_ = {settings_.detection, settings_.interval, settings_.interval * settings_.threshold,
               now};
}

// The fixed timeout is counted in checks, so that a monitor that was paused does not blame the
// primary.
bool Monitor::primary_is_dead(core::Time now) const {
  if (settings_.detection.detector == membership::FailureDetector::Method::phi)
    return missed_ > 0 && detector_.suspects(now);
  if (missed_ < settings_.threshold) return false;
  // SWIM can only excuse silence. A node that answers the checks as a replica is alive, but must be
  // replaced all the same.
  const auto status = replica_status_.find(primary_);
  const bool answers = status != replica_status_.end() && status->second.ever &&
                       status->second.heard >= first_missed_;
  return answers || !swim_.considers_alive(settings_.detection, primary_);
}

void Monitor::send_health_checks(Step& step) {
  for (const auto& [node, status] : replica_status_)
    step.send(node,
              Health{.epoch = epoch_, .heard = status.ever ? status.their_time : core::kStart});
}

bool Monitor::replicas_reach_primary(core::Time now) const {
  return std::any_of(replica_status_.begin(), replica_status_.end(), [&](const auto& item) {
    const ReplicaStatus& status = item.second;
    return item.first != primary_ && status.ever && status.hears_primary &&
           now - status.heard < 2 * settings_.interval;
  });
}

void Monitor::on_message(Step& step, core::NodeId from, const HealthReply& m) {
  const auto it = replica_status_.find(from);
  if (it == replica_status_.end()) return;
  ReplicaStatus& status = it->second;
  // A late reply to an earlier check must not extend a lease or restore an old position.
  if (status.ever && m.at < status.their_time) return;
  status = {m.last, step.now, m.at, true, m.hears, status.answered};
  if (m.epoch > epoch_ && m.primary == from) {
    // It was promoted by someone else.
    failover_.reset();
    switchover_.reset();
    set_primary(step, m.epoch, from);
  }
  if (failover_ || m.epoch < epoch_) return;
  const bool leads = m.epoch == epoch_ && m.primary == from;
  if (leads && primary_ != from) set_primary(step, m.epoch, from);
  if (from != primary_) return;
  if (leads) {
    status.answered = true;
    detector_.on_heartbeat(step.now);
    if (const auto began = std::exchange(awaited_, {}))
      step.timing(kFailoverTime, core::to_ms(step.now - *began));
  } else if (chosen_ == from && m.epoch == epoch_ && m.primary == core::kNobody) {
    // The Promote message was lost. It is still valid: the node has left the earlier epochs and
    // knows no other primary.
    step.send(chosen_, Promote{.epoch = epoch_, .consulted = consulted_, .ended = ended_});
  }
}

// Records the latest known epoch and its primary.
void Monitor::set_primary(Step& step, Epoch epoch, core::NodeId primary) {
  if (epoch != epoch_ || chosen_ != primary) {
    if (primary_ != primary)
      step.log("watches " + names_.display_name(primary) + ", the primary of epoch " +
               std::to_string(epoch));
    epoch_ = epoch;
    chosen_ = core::kNobody;
    step.persist(
        SavePrimary{.epoch = epoch_, .chosen = chosen_, .consulted = consulted_, .ended = ended_});
  }
  primary_ = primary;
  missed_ = 0;
  reset_detector(step.now);
}

void Monitor::begin_failover(Step& step, const std::string& why) {
  switchover_.reset();
  failover_ = Failover{};
  failover_->began = missed_ > 0 ? first_missed_ : step.now;
  epoch_ = next_epoch(epoch_, stride_, rest_);
  chosen_ = core::kNobody;
  step.persist(
      SavePrimary{.epoch = epoch_, .chosen = chosen_, .consulted = consulted_, .ended = ended_});
  step.log(why + ": fences epoch " + std::to_string(epoch_));
  fence_all(step);
}

void Monitor::fence_all(Step& step) {
  for (const core::NodeId node : nodes_)
    if (failover_->granted.count(node) == 0) step.send(node, Fence{epoch_});
}

void Monitor::on_message(Step& step, core::NodeId from, const FenceReply& m) {
  on_step_down_reply(step, from, m);
  if (!failover_ || replica_status_.count(from) == 0) return;
  if (m.epoch > epoch_) {
    // The epoch is too low: a node was promoted by hand or by another monitor. Retry with a later
    // one.
    epoch_ = m.epoch;
    const core::Time began = failover_->began;
    begin_failover(step, "epoch " + std::to_string(m.epoch) + " has already begun");
    failover_->began = began;
    return;
  }
  if (!m.granted || m.epoch != epoch_) return;
  if (failover_->granted.emplace(from, m.last).second) failover_->order.push_back(from);
  failover_->ended = std::max(failover_->ended, m.led);
  maybe_promote(step);
}

// Promotes a node once enough is known and the old primary can no longer be serving.
void Monitor::maybe_promote(Step& step) {
  Failover& failover = *failover_;
  if (failover.granted.empty() || failover.granted.size() < settings_.quorum) return;
  if (!std::exchange(failover.enough, true)) failover.fenced = step.now;
  // A slightly slower node may have the longer log, so wait two rounds for all. No log is longer
  // than the successor's, though.
  if (failover.granted.size() < nodes_.size() && failover.rounds < 2 &&
      failover.granted.count(failover.successor) == 0)
    return;
  const bool old_granted = primary_ != core::kNobody && failover.granted.count(primary_) != 0;
  if (!old_granted && step.now - failover.fenced < settings_.lease) return;

  core::NodeId chosen = most_advanced_replica();
  if (settings_.flaws.promote_any) chosen = failover.order.front();
  const Position reaches = failover.granted.at(chosen);
  std::string text = "promotes " + names_.display_name(chosen) + ", whose log reaches " +
                     format_position(reaches) + ", in epoch " + std::to_string(epoch_);
  if (primary_ != core::kNobody && !old_granted) {
    const Position old = replica_status_[primary_].last;
    const Index lost = old.index > reaches.index ? old.index - reaches.index : 0;
    text +=
        ". That of " + names_.display_name(primary_) + " had reached " + format_position(old) +
        " when it last answered" +
        (lost > 0 ? ": at least " + std::to_string(lost) + " entries are left behind with it" : "");
    step.gauge(kMayBeLost, static_cast<double>(lost));
  }
  step.log(text);
  if (chosen == failover.successor) step.count(kSwitchovers);
  awaited_ = failover.began;
  promote(step, chosen, static_cast<std::uint32_t>(failover.granted.size()), failover.ended);
  failover_.reset();
}

void Monitor::promote(Step& step, core::NodeId chosen, std::uint32_t consulted, Epoch ended) {
  step.count(kFailovers);
  primary_ = chosen_ = chosen;
  consulted_ = consulted;
  ended_ = ended;
  missed_ = 0;
  reset_detector(step.now);
  step.persist(
      SavePrimary{.epoch = epoch_, .chosen = chosen_, .consulted = consulted_, .ended = ended_});
  step.send(chosen_, Promote{.epoch = epoch_, .consulted = consulted_, .ended = ended_});
}

// On a tie, prefers the successor, if there is one.
core::NodeId Monitor::most_advanced_replica() const {
  auto best = failover_->granted.find(failover_->successor);
  if (best == failover_->granted.end()) best = failover_->granted.begin();
  for (auto it = failover_->granted.begin(); it != failover_->granted.end(); ++it)
    if (best->second < it->second) best = it;
  return best->first;
}

// --- Planned switchovers.

std::string Monitor::begin_switchover(Step& step, std::string_view name) {
  const core::NodeId to = names_.find(name);
  if (replica_status_.count(to) == 0)
    return "`" + std::string(name) + "` is not one of the replicas";
  if (switchover_)
    return "a switchover to " + names_.display_name(switchover_->to) + " is in progress";
  if (primary_ == core::kNobody) return "there is no known primary to switch over from";
  if (primary_ == to) {
    step.log(names_.display_name(to) + " is already the primary");
    return "";
  }
  const Epoch next = next_epoch(epoch_, stride_, rest_);
  if (settings_.flaws.unchecked_switchover) {
    const Epoch ended = std::exchange(epoch_, next);
    promote(step, to, 1, ended);
    return "";
  }
  step.log("asks " + names_.display_name(primary_) + " to leave epoch " + std::to_string(epoch_) +
           " when " + names_.display_name(to) + " has all of its log");
  switchover_ = {to, next, step.now, step.now + settings_.switchover_timeout};
  request_step_down(step);
  return "";
}

void Monitor::request_step_down(Step& step) {
  if (!switchover_) return;
  if (step.now < switchover_->ends)
    return step.send(primary_, Fence{.epoch = switchover_->epoch,
                                     .successor = switchover_->to,
                                     .patience = switchover_->ends - step.now});
  step.log("cancels the switchover to " + names_.display_name(switchover_->to) + ": " +
           names_.display_name(primary_) + " has not left");
  switchover_.reset();
}

// The rest is a failover in which the old primary is the first to grant its fence.
void Monitor::on_step_down_reply(Step& step, core::NodeId from, const FenceReply& m) {
  if (!switchover_ || from != primary_ || !m.granted || m.epoch != switchover_->epoch) return;
  const Switchover planned = *switchover_;
  begin_failover(step, "hears that " + names_.display_name(from) + " has left");
  CHECK(epoch_ == planned.epoch);
  failover_->began = planned.began;
  failover_->successor = planned.to;
}

std::string Monitor::on_admin_command(Step& step, std::string_view line) {
  const auto tokens = core::split_words(line);
  const bool planned = tokens.size() == 2 && tokens[0] == "switchover";
  if (!planned && line != "failover") return "expected failover, or switchover NODE";
  if (failover_) return "a failover is in progress";
  if (planned) return begin_switchover(step, tokens[1]);
  begin_failover(step, "is told to replace the primary");
  return "";
}

core::RoleInfo Monitor::role_info() const {
  return {failover_ ? "promoting" : is_in_charge() ? "monitor" : "standby", epoch_};
}

Monitor::Insides Monitor::insides() const {
  Insides shown;
  shown.epoch = epoch_;
  shown.primary = primary_;
  shown.missed = missed_;
  for (const auto& [node, status] : replica_status_)
    if (status.ever) shown.logs[node] = status.last;
  if (failover_) shown.granted = failover_->order;
  shown.successor = failover_     ? failover_->successor
                    : switchover_ ? switchover_->to
                                  : core::kNobody;
  return shown;
}

}  // namespace single_leader
