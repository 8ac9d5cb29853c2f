// Who is the primary: startup, fencing, promotion, and the lease that lets an old primary know it
// may have been replaced.
#include <algorithm>
#include <utility>

#include "mechanisms/core/text.h"
#include "mechanisms/replication/single_leader/replica.h"

namespace single_leader {

Replica::Replica(const core::Roster& roster, const Settings& settings, Durable durable)
    : swim_(roster, std::move(durable.swim)),
      id_(roster.self),
      nodes_(roster.peers),
      names_(roster.names),
      initial_data_(roster.initial_data),
      settings_(settings) {
  acknowledged_ = durable.acknowledged;
  snapshot_ = std::move(durable.snapshot);
  if (!snapshot_.store.empty()) {
    log_.reset_to_base(snapshot_.base, snapshot_.base_bytes, snapshot_.history);
    by_hand_ = snapshot_.by_hand;
  }
  for (auto& entry : durable.entries) log_.append(std::move(entry));
  // A primary appends its epoch's first entry before it records that it leads, and may crash in
  // between.
  epoch_ = std::max(durable.epoch.epoch, log_.end().epoch);
  was_primary_ = durable.epoch.leads && durable.epoch.epoch == epoch_;
  highest_epoch_ = epoch_;
  roll_back(was_primary_ ? std::max(snapshot_.index, epoch_start_index() - 1) : log_.last());
}

std::size_t Replica::position_in_group() const {
  return static_cast<std::size_t>(std::find(nodes_.begin(), nodes_.end(), id_) - nodes_.begin()) +
         1;
}

// Where its epoch begins in its log.
Index Replica::epoch_start_index() const {
  for (const auto& start : log_.epoch_starts())
    if (start.epoch == epoch_) return start.first;
  return log_.last() + 1;
}

void Replica::start(Step& step) {
  step.gauge(kEpoch, static_cast<double>(epoch_));
  step.set_timer(TimerKind::heartbeat, settings_.heartbeat);
  last_primary_contact_ = step.now;
  if (was_primary_) {
    step.log("continues as the primary of epoch " + std::to_string(epoch_) +
             " until it learns of a later one");
    // It may have acknowledged writes up to the end of its log.
    start_leading(step, epoch_start_index(), log_.last());
    return advance_commit(step);
  }
  if (epoch_ > 0 || position_in_group() != 1) return;
  // The first node of a new group starts the first epoch. It asks the others first, because if its
  // disk was merely wiped, it must not start that epoch a second time.
  if (nodes_.size() == 1) return become_primary(step, 1, 1, 0);
  beginning_ = true;
  for (const core::NodeId to : nodes_)
    if (to != id_) step.send(to, Fence{1});
}

// A node that sees a later epoch is out of date, and a primary that does is fenced. Returns false
// if the message is stale.
bool Replica::observe_epoch(Step& step, Epoch epoch, const char* how) {
  highest_epoch_ = std::max(highest_epoch_, epoch);
  if (epoch <= epoch_) return epoch == epoch_;
  if (is_primary() && settings_.flaws.no_fencing) return false;
  if (is_primary())
    become_replica(step,
                   "is fenced: epoch " + std::to_string(epoch) + " has begun (" + how +
                       "), and it led epoch " + std::to_string(epoch_),
                   false);
  enter_epoch(step, epoch);
  return true;
}

void Replica::enter_epoch(Step& step, Epoch epoch) {
  CHECK(epoch >= epoch_ && !is_primary());
  if (epoch > epoch_) primary_ = core::kNobody;
  epoch_ = epoch;
  step.persist(SaveEpoch{.epoch = epoch_, .leads = false});
  step.gauge(kEpoch, static_cast<double>(epoch_));
}

void Replica::become_replica(Step& step, const std::string& why, bool handed_over) {
  step.log(why);
  step.count(kFenced);
  for (const TimerKind kind : {TimerKind::ack, TimerKind::verify, TimerKind::hand_over})
    step.cancel_timer(kind);
  auto leading = std::move(std::get<PrimaryState>(role_));
  role_ = FollowerState{};
  led_ = epoch_;
  primary_ = core::kNobody;
  last_primary_contact_ = step.now;
  freshness_known_ = false;
  beats_.clear();
  // Waiting clients are redirected, now or once the new primary is known. Their writes may still
  // take effect; sessions prevent duplicates.
  std::vector<WaitingClient> clients;
  for (const auto& [index, client] : leading.waiting) clients.push_back(client);
  for (const auto& [from, request] : leading.held)
    clients.push_back({from, request.command.session, request.command.serial, step.now});
  for (const auto& get : parked_) clients.push_back(get.client);
  parked_.clear();
  auto& following = std::get<FollowerState>(role_);
  following.handed_over = handed_over;
  following.turned_away = std::move(clients);
  if (!handed_over) redirect_clients(step);
  step.gauge(kWaitingAcks, 0);
  run_apply_workers(step);  // Its unacknowledged entries are now applied like any replica's.
}

// After a handover, the old primary holds its clients until it knows where to redirect them.
void Replica::redirect_clients(Step& step) {
  auto* following = std::get_if<FollowerState>(&role_);
  if (following == nullptr) return;
  following->handed_over = false;
  for (const auto& client : std::exchange(following->turned_away, {}))
    reply(step, client, {Status::not_primary, {}}, {});
}

void Replica::become_primary(Step& step, Epoch epoch, std::uint32_t consulted, Epoch ended) {
  CHECK(epoch >= epoch_ && !is_primary());
  epoch_ = highest_epoch_ = std::max(epoch, epoch_);
  step.log("is the primary of epoch " + std::to_string(epoch_) + ", from " +
           format_position(log_.end()) + " on" +
           (log_.last() > applied_
                ? ", with " + std::to_string(log_.last() - applied_) + " entries still to apply"
                : ""));
  step.count(kPromotions);
  step.gauge(kEpoch, static_cast<double>(epoch_));
  const Index begins = log_.last() + 1;
  log_.append({epoch_, PromotionEntry{id_, consulted, ended}});
  step.persist(
      SaveEntries{.first = begins, .entries = {log_.at(begins)}, .acknowledged = acknowledged_});
  step.persist(SaveEpoch{.epoch = epoch_, .leads = true});
  start_leading(step, begins, begins);
  heartbeat(step);
  advance_commit(step);
}

void Replica::start_leading(Step& step, Index begins, Index read_floor) {
  for (const auto& get : parked_) reply(step, get.client, {Status::not_primary, {}}, {});
  parked_.clear();
  redirect_clients(step);
  PrimaryState leading;
  leading.begins = begins;
  leading.read_floor = read_floor;
  for (const core::NodeId other : nodes_)
    if (other != id_) leading.others[other].next = std::max<Index>(1, read_floor);
  role_ = std::move(leading);
  primary_ = id_;
  beginning_ = false;
  commit_ = 0;
  answered_.clear();
  if (required_acks() >= nodes_.size())
    step.refuse("acks = " + std::to_string(settings_.acks) + ", but there are only " +
                std::to_string(nodes_.size() - 1) + " replicas: no write can be acknowledged");
  step.gauge(kSynchronous, required_acks() > 0);
  if (settings_.verify_every > core::Duration{})
    step.set_timer(TimerKind::verify, settings_.verify_every);
}

// --- Messages about epochs.

void Replica::on_message(Step& step, core::NodeId from, const Fence& m) {
  if (m.successor != core::kNobody && m.epoch > epoch_) {
    // If this is not the primary, or the successor is unknown to it, the monitor is mistaken and
    // must ask all nodes.
    auto* leading = std::get_if<PrimaryState>(&role_);
    if (leading != nullptr && leading->others.count(m.successor) != 0)
      return pause_for_handover(step, from, m);
    return step.send(
        from,
        FenceReply{.epoch = highest_epoch_, .granted = false, .last = log_.end(), .led = led_});
  }
  // Only an epoch's owner fences for it. An epoch that has already started shows in the log, or has
  // a known primary.
  const bool granted = observe_epoch(step, m.epoch, "a fence") && primary_ == core::kNobody &&
                       log_.end().epoch < m.epoch;
  step.send(
      from,
      FenceReply{.epoch = highest_epoch_, .granted = granted, .last = log_.end(), .led = led_});
}

void Replica::on_message(Step& step, core::NodeId, const FenceReply& m) {
  observe_epoch(step, m.epoch, "a fence's answer");
  if (!beginning_ || !m.granted || epoch_ > 1) return;
  become_primary(step, 1, 1, 0);
}

void Replica::on_message(Step& step, core::NodeId, const Promote& m) {
  observe_epoch(step, m.epoch, "a promotion");
  // The log position it reported with the fence still holds, since it has accepted nothing since.
  // If it already knows this epoch's primary, the message is stale.
  if (m.epoch != epoch_ || is_primary() || primary_ != core::kNobody) return;
  become_primary(step, m.epoch, m.consulted, m.ended);
}

void Replica::on_message(Step& step, core::NodeId from, const Health& m) {
  observe_epoch(step, m.epoch, "the monitor");
  const bool hears = is_primary() || (primary_ != core::kNobody &&
                                      step.now - last_primary_contact_ < 3 * settings_.heartbeat);
  if (auto* leading = std::get_if<PrimaryState>(&role_);
      leading != nullptr && m.epoch == epoch_ && m.heard > core::kStart) {
    leading->vouched = std::max(leading->vouched, m.heard);
    leading->vouches = true;
    check_lease(step);
  }
  step.send(from, HealthReply{.epoch = epoch_,
                              .primary = primary_,
                              .last = log_.end(),
                              .hears = hears,
                              .at = step.now});
}

// Gray and Cheriton: the monitor promotes no other node until a full lease after it received the
// last reply that it confirmed. Here the lease counts from when that reply was sent, and is
// shortened by the drift bound, so it expires first.
bool Replica::has_valid_lease(core::Time now) const {
  if (settings_.lease == core::Duration{}) return true;
  const auto& leading = std::get<PrimaryState>(role_);
  const double part =
      static_cast<double>(settings_.lease.count()) * (1 - settings_.lease_drift_bound);
  const core::Duration length(static_cast<core::Duration::rep>(part));
  if (leading.vouches && now - leading.vouched < length) return true;
  std::size_t recent = 0;
  for (const auto& [id, other] : leading.others)
    recent += other.vouches && now - other.vouched < length;
  return settings_.lease_replicas > 0 && recent >= settings_.lease_replicas;
}

// Logs when the lease expires and when it is renewed.
void Replica::check_lease(Step& step) {
  auto& leading = std::get<PrimaryState>(role_);
  const bool ended = !has_valid_lease(step.now);
  if (ended == leading.lease_ended) return;
  leading.lease_ended = ended;
  if (ended)
    step.log("does not serve: its lease was not confirmed within " + core::text(settings_.lease));
  else step.log("serves: its lease is confirmed");
}

std::string Replica::on_admin_command(Step& step, std::string_view line) {
  const auto tokens = core::split_words(line);
  const std::string verb = tokens.empty() ? "" : tokens[0];
  if (verb == "promote" && tokens.size() == 1) {
    if (is_primary()) {
      step.log("is already the primary");
      return "";
    }
    enter_epoch(
        step, next_epoch(std::max(highest_epoch_, epoch_), nodes_.size() + 1, position_in_group()));
    become_primary(step, epoch_, 1, led_);
    return "";
  }
  if (verb == "verify" && tokens.size() == 1) {
    auto* leading = std::get_if<PrimaryState>(&role_);
    if (leading == nullptr) return "only the primary can log checksums";
    leading->verify = true;
    propose_maintenance(step);
    return "";
  }
  if (verb == "change" && tokens.size() == 3) {
    store_.edit_manually(tokens[1], tokens[2]);
    storage::reload(step);
    step.report_stored(tokens[1], tokens[2]);
    by_hand_ = true;
    take_snapshot(log_.base());
    step.persist(snapshot_);
    step.log("its copy of " + tokens[1] + " was changed by hand, bypassing the log");
    return "";
  }
  return "expected promote, verify, or change K V";
}

}  // namespace single_leader
