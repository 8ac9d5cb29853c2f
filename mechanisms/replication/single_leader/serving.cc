// Serving clients: writes at the primary, gets at the primary or at replicas, and the displayed
// state.
#include <algorithm>

#include "mechanisms/replication/single_leader/replica.h"

namespace single_leader {

void Replica::on_message(Step& step, core::NodeId from, const Request& m) {
  const core::NodeId client = m.client == core::kNobody ? from : m.client;
  const bool get = core::is_lookup(m.command.function);
  const WaitingClient who{client, m.command.session, m.command.serial, step.now};
  if (!is_primary() && (!get || !m.anywhere)) {
    step.count(kRejected);
    if (auto* following = std::get_if<FollowerState>(&role_); following->handed_over) {
      std::erase_if(following->turned_away, [&](const WaitingClient& waiting_client) {
        return waiting_client.session == who.session;
      });
      return following->turned_away.push_back(who);
    }
    return reply(step, who, {Status::not_primary, {}}, applied_position());
  }
  if (is_primary() && !(get && m.anywhere) && !has_valid_lease(step.now)) {
    check_lease(step);
    step.count(kRejected);
    return reply(step, who, {Status::no_lease, {}}, applied_position());
  }
  get ? handle_read(step, client, m) : handle_write(step, client, m);
}

void Replica::handle_write(Step& step, core::NodeId from, const Request& m) {
  auto& leading = std::get<PrimaryState>(role_);
  if (leading.verify || !leading.repairs.empty() || leading.hand_over) {
    // Hold only one copy of a retried request.
    const bool already_deferred =
        std::any_of(leading.held.begin(), leading.held.end(), [&](const auto& h) {
          return h.second.command.session == m.command.session &&
                 h.second.command.serial == m.command.serial;
        });
    if (!already_deferred) leading.held.emplace_back(from, m);
    return;
  }
  // An earlier attempt is already waiting, and a retry does not speed it up.
  if (const auto open = leading.open.find(m.command.session); open != leading.open.end())
    if (const auto it = leading.waiting.find(open->second);
        it != leading.waiting.end() && it->second.serial == m.command.serial)
      return;
  step.count(kWrites);
  leading.open[m.command.session] = log_.last() + 1;
  leading.waiting[log_.last() + 1] = {from, m.command.session, m.command.serial, step.now};
  propose(step, {epoch_, m.command});
}

void Replica::handle_read(Step& step, core::NodeId from, const Request& m) {
  ParkedGet get{{from, m.command.session, m.command.serial, step.now}, m.command, m.token, 0, 0};
  if (const auto* leading = std::get_if<PrimaryState>(&role_); leading != nullptr && !m.anywhere)
    get.floor = leading->read_floor;
  if (can_answer(get)) return serve_parked_read(step, get);
  step.count(kTokenWaits);
  if (!is_primary() && settings_.when_behind == StaleReadPolicy::forward &&
      primary_ != core::kNobody) {
    Request onward = m;
    onward.client = from;
    onward.anywhere = false;
    return step.send(primary_, std::move(onward));
  }
  if (!is_primary() && settings_.when_behind == StaleReadPolicy::refuse) {
    step.count(kRejected);
    return reply(step, get.client, {Status::behind, {}}, applied_position());
  }
  get.number = ++parked_number_;
  step.set_timer(TimerKind::behind, get.number, settings_.behind_timeout);
  parked_.push_back(std::move(get));
}

bool Replica::can_answer(const ParkedGet& get) const {
  if (is_primary() && (commit_ < get.floor || applied_ < get.floor)) return false;
  return get.token <= applied_position() || settings_.flaws.ignore_token;
}

void Replica::serve_parked_read(Step& step, const ParkedGet& get) {
  step.count(kReads);
  read_token_ = get.token;
  read_at_ = applied_position();
  storage::look_up(step, get.command.key);
  reply(step, get.client, store_.query(get.command), applied_position());
}

// Serves gets that had to wait. On a primary, the lease may have expired in the meantime.
void Replica::answer_parked(Step& step) {
  for (std::size_t i = 0; i < parked_.size();) {
    if (!can_answer(parked_[i])) {
      ++i;
      continue;
    }
    const ParkedGet get = std::move(parked_[i]);
    parked_.erase(parked_.begin() + static_cast<std::ptrdiff_t>(i));
    step.cancel_timer(TimerKind::behind, get.number);
    if (is_primary() && get.floor > 0 && !has_valid_lease(step.now))
      reply(step, get.client, {Status::no_lease, {}}, applied_position());
    else serve_parked_read(step, get);
  }
}

void Replica::reply(Step& step, const WaitingClient& client, Result result, Position at) {
  step.send(client.node, Reply{.session = client.session,
                               .serial = client.serial,
                               .result = std::move(result),
                               .at = at,
                               .primary = primary_});
}

void Replica::on_settings(Step& step, const Settings& settings) {
  settings_ = settings;
  step.set_timer(TimerKind::heartbeat, settings_.heartbeat);
  if (!is_primary()) return run_apply_workers(step);
  step.gauge(kSynchronous, required_acks() > 0);
  if (settings_.verify_every > core::Duration{})
    step.set_timer(TimerKind::verify, settings_.verify_every);
  else step.cancel_timer(TimerKind::verify);
  check_lease(step);
  advance_commit(step);
  run_apply_workers(step);
}

Insides Replica::insides() const {
  Insides shown;
  shown.epoch = epoch_;
  shown.primary = primary_;
  shown.first = log_.base() + 1;
  shown.last = log_.end();
  shown.applied = applied_;
  shown.waiting = parked_.size();
  shown.at_work = at_work_.size();
  shown.keys = store_.key_count();
  shown.changed_by_hand = by_hand_;
  shown.entries = log_.format_tail();
  const auto& epochs = log_.epoch_starts();
  shown.epochs.assign(
      epochs.end() - static_cast<std::ptrdiff_t>(std::min<std::size_t>(4, epochs.size())),
      epochs.end());
  if (const auto* leading = std::get_if<PrimaryState>(&role_)) {
    shown.commit = commit_;
    shown.waiting += leading->waiting.size() + leading->held.size();
    shown.asynchronous = required_acks() == 0;
    for (const auto& [id, other] : leading->others)
      shown.replicas.push_back({id, other.match, other.applied, other.copying});
  }
  return shown;
}

}  // namespace single_leader
