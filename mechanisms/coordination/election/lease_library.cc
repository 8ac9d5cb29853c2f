#include "mechanisms/coordination/election/lease_library.h"

#include <algorithm>

namespace election {

using interfaces::CallResult;
using interfaces::CallStatus;

constexpr resilience::Backoff::Settings kLockBackoff{.base = std::chrono::milliseconds(10),
                                                     .cap = std::chrono::milliseconds(100),
                                                     .attempts = 1'000'000};

void LeaseLibrary::on_message(Step& step, core::NodeId, const interfaces::Call& m) {
  if (m.function != core::Function::acquire && m.function != core::Function::release)
    return step.send(
        id_, CallResult{.id = m.id, .status = CallStatus::unsupported, .reason = "has only locks"});
  // A repeated acquire starts over.
  const Entry earlier = std::ranges::find_if(holders_, [&](const auto& entry) {
    return entry.second.call.key == m.key && entry.second.call.value == m.value;
  });
  if (earlier != holders_.end()) remove(step, earlier);
  if (m.function == core::Function::release) return step.send(id_, CallResult{.id = m.id});
  const Holder holder{.call = m, .began = step.now, .backoff = resilience::Backoff(kLockBackoff)};
  const Entry entry = holders_.emplace(step.numbers->take(), holder).first;
  step.set_timer(TimerKind::end, entry->first, m.timeout);
  ask(step, entry);
}

void LeaseLibrary::ask(Step& step, Entry entry) {
  Holder& holder = entry->second;
  // The clock is only a good guess at a token that the nodes will take.
  const auto microseconds = std::max<std::int64_t>(step.now.time_since_epoch().count() / 1000, 0);
  if (!holder.holds_until)
    holder.token = highest_token_ =
        std::max(highest_token_ + 1, static_cast<std::uint64_t>(microseconds));
  holder.number = step.numbers->take();
  holder.asked = step.now;
  holder.lease = core::Duration::max();
  holder.grants.clear();
  holder.refusals.clear();
  for (const core::NodeId server : servers_)
    step.send(server, LockRequest{.number = holder.number,
                                  .lock = holder.call.key,
                                  .holder = holder.call.value,
                                  .token = holder.token,
                                  .trace = holder.call.trace});
  step.set_timer(TimerKind::unanswered, entry->first, settings_.answer_timeout);
}

void LeaseLibrary::on_message(Step& step, core::NodeId from, const LockReply& m) {
  const Entry entry = std::ranges::find_if(
      holders_, [&](const auto& candidate) { return candidate.second.number == m.number; });
  if (m.number == 0 || entry == holders_.end() || std::ranges::count(servers_, from) == 0) return;
  Holder& holder = entry->second;
  highest_token_ = std::max(highest_token_, m.highest);
  const bool is_granted = m.lease > core::Duration{};
  (is_granted ? holder.grants : holder.refusals).insert(from);
  if (is_granted) holder.lease = std::min(holder.lease, m.lease);
  if (holder.grants.size() > servers_.size() / 2) return on_majority(step, entry);
  // A node that is down never answers, so a candidate does not wait for the last one.
  const bool is_contested = !holder.holds_until && !holder.refusals.empty() &&
                            holder.grants.size() + holder.refusals.size() > servers_.size() / 2 &&
                            holder.grants.size() <= holder.refusals.size();
  if (is_contested || holder.refusals.size() >= (servers_.size() + 1) / 2)
    on_no_majority(step, entry);
}

void LeaseLibrary::on_majority(Step& step, Entry entry) {
  Holder& holder = entry->second;
  const core::Duration lease = safe_part_of_lease(holder.lease, settings_.max_drift);
  if (holder.asked + lease <= step.now) return on_no_majority(step, entry);
  if (!holder.holds_until) {
    step.count(coordination::kAcquired);
    step.timing(coordination::kWait, core::to_ms(step.now - holder.began));
    step.send(id_, CallResult{.id = holder.call.id, .value = std::to_string(holder.token)});
  }
  holder.number = 0;
  holder.holds_until = holder.asked + lease;
  step.cancel_timer(TimerKind::unanswered, entry->first);
  step.set_timer(TimerKind::end, entry->first, *holder.holds_until - step.now);
  step.set_timer(TimerKind::ask, entry->first, lease / 3);
}

// One that could not renew keeps its lease until that expires.
void LeaseLibrary::on_no_majority(Step& step, Entry entry) {
  Holder& holder = entry->second;
  holder.number = 0;
  if (!holder.holds_until) release_grants(step, holder);
  step.cancel_timer(TimerKind::unanswered, entry->first);
  step.set_timer(TimerKind::ask, entry->first,
                 holder.backoff.next(*step.rng).value_or(kLockBackoff.cap));
}

void LeaseLibrary::on_timer(Step& step, core::Timer<TimerKind> timer) {
  const Entry entry = holders_.find(timer.key);
  if (entry == holders_.end()) return;
  if (timer.kind == TimerKind::ask) return ask(step, entry);
  if (timer.kind == TimerKind::unanswered) return on_no_majority(step, entry);
  const interfaces::Call& call = entry->second.call;
  if (entry->second.holds_until) {
    step.count(coordination::kLost);
    step.send(id_, interfaces::LockLost{.key = call.key, .holder = call.value});
  } else {
    step.send(id_, CallResult{.id = call.id,
                              .status = CallStatus::unavailable,
                              .reason = "has not granted the lock in time"});
  }
  remove(step, entry);
}

// Also to nodes whose grant is still on its way.
void LeaseLibrary::release_grants(Step& step, const Holder& holder) const {
  for (const core::NodeId server : servers_)
    if (holder.holds_until || !holder.refusals.contains(server))
      step.send(server, LockRelease{holder.call.key, holder.call.value, holder.token});
}

void LeaseLibrary::remove(Step& step, Entry entry) {
  if (entry->second.holds_until || entry->second.number != 0) release_grants(step, entry->second);
  for (const TimerKind kind : {TimerKind::ask, TimerKind::unanswered, TimerKind::end})
    step.cancel_timer(kind, entry->first);
  holders_.erase(entry);
}

}  // namespace election
