#include "mechanisms/coordination/election/lease_elector.h"

#include <algorithm>

namespace election {

LeaseElector::LeaseElector(const core::Roster& roster, const Settings& settings, Durable durable)
    : id_(roster.self),
      names_(roster.names),
      members_(roster.peers),
      settings_(settings),
      locks_(std::move(durable)),
      backoff_(settings.retry) {}

void LeaseElector::start(Step& step) {
  missed_ = step.now;
  // A lease granted before the restart may still be valid, and its holder is unknown.
  if (!settings_.flaws.forget_grant) granted_until_ = step.now + settings_.lease;
  locks_.abstain_until(granted_until_);
  step.set_timer(TimerKind::ask, std::max(granted_until_ - step.now, core::Duration{}));
}

void LeaseElector::on_settings(Step&, const Settings& settings) {
  settings_ = settings;
  backoff_ = resilience::Backoff(settings_.retry);
}

core::RoleInfo LeaseElector::role_info() const {
  if (leads_until_) return {"leader", 0};
  return {granted_to_ != core::kNobody && granted_to_ != id_ ? "follower" : "candidate", 0};
}

bool LeaseElector::is_peer(core::NodeId id) const {
  return id != id_ && std::ranges::contains(members_, id);
}

void LeaseElector::on_timer(Step& step, core::Timer<TimerKind> timer) {
  switch (timer.kind) {
    case TimerKind::ask:
      return request_lease(step);
    case TimerKind::unanswered:
      return abandon_attempt(step);
    case TimerKind::end:
      leads_until_.reset();
      missed_ = step.now;
      step.log("its lease is over");
      if (number_ == 0) schedule_retry(step);
      return;
  }
}

void LeaseElector::request_lease(Step& step) {
  if (granted_to_ != id_ && step.now < granted_until_)
    return step.set_timer(TimerKind::ask, granted_until_ - step.now);
  if (!leads_until_) step.count(kStarted);
  if (!missed_ && !leads_until_) missed_ = step.now;
  // Increases across restarts too: a delayed request must not override a later one.
  last_number_ =
      std::max(last_number_ + 1, static_cast<std::uint64_t>(step.now.time_since_epoch().count()));
  number_ = last_number_;
  requested_at_ = step.now;
  requested_lease_ = settings_.lease;
  grants_.clear();
  refusals_.clear();
  const LeaseRequest ask{.number = number_, .lease = settings_.lease};
  step.set_timer(TimerKind::unanswered, settings_.answer_timeout);
  for (const core::NodeId id : members_)
    if (id != id_) send(step, id, ask);
  grant_or_refuse(step, id_, ask);
}

void LeaseElector::on_message(Step& step, core::NodeId from, const LeaseRequest& m) {
  // No node may ask for more than the configured lease. A longer lease is refused until this node
  // has the new setting.
  if (is_peer(from) && m.lease <= settings_.lease) grant_or_refuse(step, from, m);
}

void LeaseElector::grant_or_refuse(Step& step, core::NodeId to, const LeaseRequest& ask) {
  if (granted_to_ != to && step.now < granted_until_) return send(step, to, Refusal{ask.number});
  if (granted_to_ == to && ask.number < granted_number_) return;
  granted_to_ = to;
  granted_number_ = ask.number;
  granted_until_ = step.now + ask.lease;
  if (to == id_) return on_grant(step, id_, ask.number);
  if (missed_) step.timing(kDuration, core::to_ms(step.now - *missed_));
  missed_.reset();
  send(step, to, Grant{ask.number});
  step.set_timer(TimerKind::ask, ask.lease);
}

void LeaseElector::on_message(Step& step, core::NodeId from, const Grant& m) {
  if (is_peer(from)) on_grant(step, from, m.number);
}

void LeaseElector::on_grant(Step& step, core::NodeId from, std::uint64_t number) {
  if (number_ == 0 || number != number_) return;
  grants_.insert(from);
  if (grants_.size() <= members_.size() / 2) return;
  number_ = 0;
  step.cancel_timer(TimerKind::unanswered);
  if (!leads_until_) {
    step.count(kWon);
    step.log("leads");
    if (missed_) step.timing(kDuration, core::to_ms(step.now - *missed_));
    missed_.reset();
  }
  backoff_ = resilience::Backoff(settings_.retry);
  const core::Duration lease = safe_part_of_lease(requested_lease_, settings_.max_drift);
  leads_until_ = (settings_.flaws.count_from_grant ? step.now : requested_at_) + lease;
  step.set_timer(TimerKind::end, *leads_until_ - step.now);
  if (settings_.renew) step.set_timer(TimerKind::ask, lease / 3);
  else step.cancel_timer(TimerKind::ask);
}

void LeaseElector::on_message(Step& step, core::NodeId from, const Refusal& m) {
  if (!is_peer(from) || number_ == 0 || m.number != number_) return;
  refusals_.insert(from);
  if (members_.size() - refusals_.size() <= members_.size() / 2) abandon_attempt(step);
}

void LeaseElector::abandon_attempt(Step& step) {
  if (number_ == 0) return;
  const std::uint64_t number = std::exchange(number_, 0);
  step.cancel_timer(TimerKind::unanswered);
  // A leader that could not renew keeps its current lease until it expires.
  if (!leads_until_) {
    for (const core::NodeId id : members_)
      if (id != id_) send(step, id, Release{number});
    if (granted_to_ == id_) {
      granted_to_ = core::kNobody;
      granted_until_ = step.now;
    }
  }
  schedule_retry(step);
}

void LeaseElector::schedule_retry(Step& step) {
  auto wait = backoff_.next(*step.rng);
  if (!wait) {
    backoff_ = resilience::Backoff(settings_.retry);
    wait = settings_.retry.cap;
  }
  const core::Duration taken = granted_to_ == id_ ? core::Duration{} : granted_until_ - step.now;
  step.set_timer(TimerKind::ask, std::max(*wait, taken));
}

void LeaseElector::on_message(Step& step, core::NodeId from, const Release& m) {
  if (from != granted_to_ || m.number != granted_number_) return;
  granted_to_ = core::kNobody;
  granted_until_ = step.now;
  if (!missed_) missed_ = step.now;
  schedule_retry(step);
}

}  // namespace election
