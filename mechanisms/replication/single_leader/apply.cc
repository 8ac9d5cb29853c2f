// Applying the log. A replica's workers take entries in log order, several at a time if they change
// different keys. Results also become visible in log order, so readers never see a state that no
// primary had.
#include <algorithm>
#include <set>
#include <utility>

#include "mechanisms/interfaces/store/key_facts.h"
#include "mechanisms/interfaces/store/transaction.h"
#include "mechanisms/replication/single_leader/replica.h"

namespace single_leader {
namespace {

template <class Visit>
void for_each_key(const Entry& entry, const Visit& visit) {
  const auto* command = std::get_if<Command>(&entry.payload);
  if (command == nullptr) return;
  if (command->function != Function::txn) return visit(command->key);
  for (const clients::Access& access : clients::parse_accesses(command->value)) visit(access.key);
}

storage::Version to_version(Position at) { return {.epoch = at.epoch, .position = at.index}; }

}  // namespace

// A primary has already executed its own entries, when its clients sent them.
core::Duration Replica::apply_cost(Step& step, const Entry& entry) const {
  if (is_primary() && entry.epoch == epoch_) return {};
  return settings_.apply_cost.draw(*step.rng) *
         static_cast<core::Duration::rep>(changed_key_count(entry));
}

// An entry must wait if another worker is changing one of its keys. An entry that touches key
// ranges waits for all workers.
bool Replica::conflicts_with_workers(const Entry& entry) const {
  if (at_work_.empty()) return false;
  if (!std::holds_alternative<Command>(entry.payload)) return true;
  std::set<std::string> keys;
  for_each_key(entry, [&](const std::string& key) { keys.insert(key); });
  bool found = false;
  for (const auto& [index, done] : at_work_)
    if (!done)
      for_each_key(log_.at(index),
                   [&](const std::string& key) { found = found || keys.count(key) != 0; });
  return found;
}

void Replica::run_apply_workers(Step& step) {
  for (;;) {
    while (!at_work_.empty() && at_work_.begin()->second) {
      const Index index = at_work_.begin()->first;
      at_work_.erase(at_work_.begin());
      apply_one(step, index);
    }
    // A primary exposes what it may acknowledge, and applies entries from earlier epochs like any
    // replica.
    const Index limit =
        is_primary() ? std::max(commit_, std::get<PrimaryState>(role_).begins - 1) : log_.last();
    if (next_ > limit) return;
    const core::Duration cost = apply_cost(step, log_.at(next_));
    if (cost == core::Duration{} && at_work_.empty()) {
      apply_one(step, next_++);
      continue;
    }
    const auto busy = static_cast<std::size_t>(
        std::count_if(at_work_.begin(), at_work_.end(), [](const auto& w) { return !w.second; }));
    if (busy >= settings_.workers) return;
    if (cost == core::Duration{} || conflicts_with_workers(log_.at(next_))) {
      if (!std::exchange(conflict_counted_, true)) step.count(kConflicts);
      return;
    }
    conflict_counted_ = false;
    at_work_[next_] = false;
    step.work(TimerKind::apply, next_, cost);
    ++next_;
  }
}

void Replica::apply_one(Step& step, Index index) {
  CHECK(index == applied_ + 1);
  const Entry& entry = log_.at(index);
  CachedReply answer;
  const bool skips = settings_.flaws.skip_entry && !is_primary() && index % 7 == 3;
  const Position position{.epoch = entry.epoch, .index = index};
  std::optional<Store> before;
  if (std::holds_alternative<RepairEntry>(entry.payload)) before = store_;
  if (!skips) answer = store_.apply(index, entry);
  if (before) on_store_replaced(step, *before, position);
  if (const auto* command = std::get_if<Command>(&entry.payload)) {
    clients::report_applied(step, *command, store_.rows());
    if (answer.index == index && answer.result.status == Status::ok)
      clients::commit_applied(step, *command, store_.rows(), to_version(position));
  }
  applied_ = index;
  if (const auto* sums = std::get_if<ChecksumEntry>(&entry.payload)) verify_checksums(step, *sums);
  auto* leading = std::get_if<PrimaryState>(&role_);
  if (leading == nullptr) return;
  const auto waiting = leading->waiting.find(index);
  if (waiting == leading->waiting.end()) return;
  acknowledged_ = std::max(acknowledged_, index);
  if (answered_.empty() || answered_.back().second != 1 + required_acks())
    answered_.emplace_back(index, 1 + required_acks());
  answered_.back().first = index;
  if (answered_.size() > 8) answered_.erase(answered_.begin());
  reply(step, waiting->second, answer.result, {log_.epoch(answer.index), answer.index});
  leading->open.erase(waiting->second.session);
  leading->waiting.erase(waiting);
}

void Replica::on_store_replaced(Step& step, const Store& before, Position version) const {
  clients::report_replaced(step, before.rows(), store_.rows(), to_version(version),
                           [](const std::string&) { return true; });
}

void Replica::list_rows(storage::Listing& rows) const {
  clients::list_rows(store_.rows(), to_version(applied_position()), rows);
}

// Stops the workers and discards their unfinished work.
void Replica::reset_apply_queue(Step& step) {
  for (const auto& [index, done] : at_work_) step.cancel_timer(TimerKind::apply, index);
  at_work_.clear();
  next_ = applied_ + 1;
}

void Replica::on_timer(Step& step, core::Timer<TimerKind> timer) {
  switch (timer.kind) {
    case TimerKind::heartbeat:
      return heartbeat(step);
    case TimerKind::ack:
      return fall_back_to_async(step);
    case TimerKind::apply:
      if (const auto it = at_work_.find(timer.key); it != at_work_.end()) it->second = true;
      run_apply_workers(step);
      answer_parked(step);
      propose_maintenance(step);
      return trim_log(step);
    case TimerKind::behind:
      for (std::size_t i = 0; i < parked_.size(); ++i)
        if (parked_[i].number == timer.key) {
          step.count(kRejected);
          reply(step, parked_[i].client, {Status::behind, {}}, applied_position());
          parked_.erase(parked_.begin() + static_cast<std::ptrdiff_t>(i));
          return;
        }
      return;
    case TimerKind::verify:
      if (auto* leading = std::get_if<PrimaryState>(&role_);
          leading != nullptr && settings_.verify_every > core::Duration{}) {
        leading->verify = true;
        step.set_timer(TimerKind::verify, settings_.verify_every);
        propose_maintenance(step);
      }
      return;
    case TimerKind::hand_over:
      return abort_handover(step);
  }
}

}  // namespace single_leader
