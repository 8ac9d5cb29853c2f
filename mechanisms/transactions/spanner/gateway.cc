// The node that a client contacts. It runs a transaction's accesses one by one, and then requests
// the commit.
#include <algorithm>

#include "mechanisms/transactions/database/refusals.h"
#include "mechanisms/transactions/mvcc/mvcc.h"
#include "mechanisms/transactions/spanner/spanner.h"

namespace spanner {
namespace {

using transactions::Change;
using transactions::Op;
using transactions::TransactionStatus;

Change change_of(const Access& access) {
  const auto does = access.does == Op::put      ? Change::Op::put
                    : access.does == Op::append ? Change::Op::append
                                                : Change::Op::add;
  return {does, access.value};
}

// From the statements that had run by then. An application's own "no" is not a failure of the database.
std::string reason_for_rollback(const TransactionRequest& request, const CachedReply& reply) {
  const auto& seen = reply.seen;
  if (!seen.empty() && seen.back().violates_expectation())
    return seen.back().access.key + std::string(transactions::kUnexpectedValue);
  if (seen.size() < request.accesses.size() && request.accesses[seen.size()].does == Op::require)
    return std::string(transactions::kAskedFor) + "at least " + request.accesses[seen.size()].value;
  return "it has run out of attempts, or a change does not fit the value of its key";
}

}  // namespace

bool meets_requirement(const Access& requirement, const std::vector<AccessResult>& results) {
  std::int64_t sum = 0;
  for (const AccessResult& access_result : results)
    if (access_result.access.does == Op::get && access_result.there)
      __builtin_add_overflow(sum, parse_balance(access_result.value), &sum);
  return sum >= parse_balance(requirement.value);
}

void Spanner::handle(Step& step, core::NodeId from, const TransactionRequest& m) {
  // Its reply could not be remembered, so every retry would run it again.
  if (m.session == 0) throw core::Malformed("a request without a session");
  const auto same = [&](const auto& entry) {
    return entry.second.request.session == m.session && entry.second.request.serial >= m.serial;
  };
  if (std::any_of(running_.begin(), running_.end(), same) ||
      std::any_of(reading_.begin(), reading_.end(), same))
    return;
  const auto key = std::find_if(m.accesses.begin(), m.accesses.end(),
                                [](const Access& access) { return !access.is_application_step(); });
  if (key == m.accesses.end())
    return step.send(from, TransactionReply{.session = m.session,
                                            .serial = m.serial,
                                            .ending = TransactionStatus::aborted,
                                            .seen = {},
                                            .why = "it has no key",
                                            .life = 0});
  if (std::ranges::any_of(m.accesses, &Access::scans) &&
      std::ranges::any_of(m.accesses, &Access::writes))
    return step.send(from,
                     TransactionReply{.session = m.session,
                                      .serial = m.serial,
                                      .ending = TransactionStatus::aborted,
                                      .seen = {},
                                      .why = "only a transaction that writes nothing can scan",
                                      .life = 0});
  if (std::none_of(m.accesses.begin(), m.accesses.end(),
                   [](const Access& access) { return access.writes(); })) {
    const TransactionId id = new_id(step);
    reading_[id].client = from;
    reading_[id].request = m;
    return begin_read_only(step, id);
  }
  ActiveTransaction transaction;
  transaction.client = from;
  transaction.request = m;
  begin_transaction(step, std::move(transaction), core::Duration{});
}

void Spanner::begin_transaction(Step& step, ActiveTransaction t, core::Duration after) {
  const TransactionId id = new_id(step);
  if (t.age == 0) t.age = id;
  running_[id] = std::move(t);
  advance_after(step, id, after);
}

void Spanner::advance_after(Step& step, TransactionId id, core::Duration pause) {
  step.set_timer(TimerKind::patience, id, pause + settings_.attempt_timeout);
  if (pause > core::Duration{}) step.set_timer(TimerKind::step, id, pause);
  else lock_next_key(step, id);
}

// Runs the next access, or finishes.
void Spanner::lock_next_key(Step& step, TransactionId id) {
  const auto it = running_.find(id);
  if (it == running_.end() || it->second.phase != Phase::locking) return;
  ActiveTransaction& t = it->second;
  const auto& accesses = t.request.accesses;
  while (t.seen.size() < accesses.size() && accesses[t.seen.size()].does == Op::require) {
    if (!meets_requirement(accesses[t.seen.size()], t.seen)) return fail_transaction(step, id);
    t.seen.push_back({accesses[t.seen.size()], false, "", 0});
  }
  if (t.seen.size() == accesses.size()) return start_prepare_phase(step, id);
  const Access& next = accesses[t.seen.size()];
  send_to(step, leader_of(next.key),
          Lock{.id = id,
               .age = t.age,
               .number = static_cast<std::uint32_t>(t.seen.size()),
               .key = next.key,
               .write = next.writes()});
}

void Spanner::handle(Step& step, core::NodeId, const Locked& m) {
  const auto it = running_.find(m.id);
  if (it == running_.end() || it->second.phase != Phase::locking) return;
  if (!m.refused.empty()) return abort_attempt(step, m.id, m.refused);
  ActiveTransaction& t = it->second;
  if (m.number != t.seen.size() || m.number >= t.request.accesses.size()) return;  // It came twice.
  if (!apply_lock_result(t, m)) return fail_transaction(step, m.id);
  const bool last = t.seen.size() == t.request.accesses.size();
  advance_after(step, m.id, last ? core::Duration{} : settings_.pause);
}

void Spanner::handle(Step& step, core::NodeId, const TryLater& m) {
  const auto it = running_.find(m.id);
  if (it != running_.end() && it->second.phase == Phase::locking &&
      m.number == it->second.seen.size())
    step.set_timer(TimerKind::step, m.id, settings_.close_interval);
}

// What it has found, and what the transaction makes of it. Writes wait here until the commit.
// False: it must roll back.
bool Spanner::apply_lock_result(ActiveTransaction& t, const Locked& m) {
  const Access& access = t.request.accesses[t.seen.size()];
  Writes& writes =
      t.branches.try_emplace(m.branch, BranchWrites{access.key, {}}).first->second.writes;
  const std::uint64_t writer = t.request.writer;
  const auto own_write = writes.find(access.key);
  const ReadResult now =
      own_write == writes.end() ? m.found : ReadResult{true, own_write->second, writer};
  if (access.reads()) {
    t.seen.push_back({access, now.there, now.value, now.writer});
    return !t.seen.back().violates_expectation();
  }
  const auto value = transactions::apply_changes(
      now.there ? std::optional(now.value) : std::nullopt, {change_of(access)});
  if (!value) return false;
  writes[access.key] = *value;
  if (std::int64_t added = 0; is_account(access.key)) {
    __builtin_sub_overflow(parse_balance(*value), parse_balance(now.value), &added);
    __builtin_add_overflow(t.commit.deposit, added, &t.commit.deposit);
  }
  t.seen.push_back({access, true, *value, 0});
  return true;
}

// The first key written determines the coordinator, so a retry uses the same one.
void Spanner::start_prepare_phase(Step& step, TransactionId id) {
  ActiveTransaction& t = running_.at(id);
  const auto anchor =
      std::find_if(t.request.accesses.begin(), t.request.accesses.end(), [](const Access& access) {
        return access.writes();
      })->key;
  const auto& [coordinator, its] =
      *std::find_if(t.branches.begin(), t.branches.end(),
                    [&](const auto& entry) { return entry.second.writes.contains(anchor); });
  const TransactionRequest& m = t.request;
  t.commit.decide = {id,      {true, 0}, its.writes, m.writer, m.session, {m.serial, true, t.seen},
                     m.outbox};
  t.commit.anchor = anchor;
  t.commit.branch = coordinator;
  t.commit.until = ~Timestamp{0};
  t.phase = Phase::preparing;
  for (const auto& [branch, touched] : t.branches) {
    if (branch == coordinator) continue;
    t.awaited.insert(branch);
    send_to(step, leader_of(touched.key),
            PrepareRequest{.id = id,
                           .key = touched.key,
                           .branch = branch,
                           .anchor = anchor,
                           .writes = touched.writes,
                           .writer = t.commit.decide.writer});
  }
  if (t.awaited.empty()) request_commit(step, id);
}

void Spanner::handle(Step& step, core::NodeId, const Prepared& m) {
  const auto it = running_.find(m.id);
  if (it == running_.end() || it->second.phase != Phase::preparing) return;
  ActiveTransaction& t = it->second;
  if (!m.yes) return abort_attempt(step, m.id, "a range has lost its locks");
  if (t.awaited.erase(m.branch) == 0) return;
  t.commit.after = std::max(t.commit.after, m.at);
  t.commit.until = std::min(t.commit.until, m.until);
  if (t.awaited.empty()) request_commit(step, m.id);
}

// From here on, only the coordinator's range knows the outcome.
void Spanner::request_commit(Step& step, TransactionId id) {
  ActiveTransaction& t = running_.at(id);
  t.phase = Phase::committing;
  send_to(step, leader_of(t.commit.anchor), t.commit);
  step.set_timer(TimerKind::patience, id, settings_.attempt_timeout / 4);
}

void Spanner::handle(Step& step, core::NodeId, const Committed& m) {
  const auto it = running_.find(m.id);
  if (it == running_.end() || it->second.phase != Phase::committing) return;
  hybrid_ = std::max(hybrid_, m.outcome.at);
  if (m.earlier.serial < it->second.request.serial) {
    it->second.phase = Phase::locking;
    return abort_attempt(step, m.id, "its coordinator has aborted it");
  }
  const auto finished = running_.extract(it);
  const ActiveTransaction& t = finished.mapped();
  const TransactionRequest& asked = t.request;
  step.cancel_timer(TimerKind::patience, m.id);
  finish_transaction(step, m.id, t, m.outcome);
  if (m.earlier.serial == CachedReply::kExpired)
    return step.send(t.client, TransactionReply{.session = asked.session,
                                                .serial = asked.serial,
                                                .ending = TransactionStatus::expired,
                                                .seen = {},
                                                .why = "",
                                                .life = 0});
  if (m.earlier.serial > asked.serial) return;  // The client has moved on.
  TransactionReply reply{.session = asked.session,
                         .serial = asked.serial,
                         .ending = TransactionStatus::aborted,
                         .seen = {},
                         .why = "",
                         .life = 0};
  if (m.earlier.commit) {
    step.count(metrics::kCommits);
    reply.ending = TransactionStatus::committed;
    reply.seen = m.earlier.seen;
  } else {
    reply.why = reason_for_rollback(asked, m.earlier);
  }
  step.send(t.client, reply);
}

// Tell the other ranges the decision. One that misses it will ask.
void Spanner::finish_transaction(Step& step, TransactionId id, const ActiveTransaction& t,
                                 Outcome outcome) {
  for (const auto& [branch, touched] : t.branches)
    if (branch != t.commit.branch || !outcome.commit)
      send_to(step, leader_of(touched.key),
              Finish{.id = id, .key = touched.key, .outcome = outcome});
  if (t.seen.size() >= t.request.accesses.size()) return;
  // It may be waiting for a lock in a range that has granted none yet.
  const Access& next = t.request.accesses[t.seen.size()];
  if (!next.is_application_step())
    send_to(step, leader_of(next.key), Finish{.id = id, .key = next.key, .outcome = outcome});
}

// The client will be told that it failed. That must be recorded, because a duplicate request may
// still be in flight.
void Spanner::fail_transaction(Step& step, TransactionId old) {
  finish_transaction(step, old, running_.at(old), {});
  step.cancel_timer(TimerKind::patience, old);
  step.cancel_timer(TimerKind::step, old);
  // Use a new id: the coordinator may already have aborted the old one, and would record nothing
  // more about it.
  const TransactionId id = new_id(step);
  ActiveTransaction& t = running_[id] = std::move(running_.extract(old).mapped());
  const TransactionRequest& m = t.request;
  t.branches.clear();
  t.awaited.clear();
  t.commit = {};
  t.commit.anchor = std::find_if(m.accesses.begin(), m.accesses.end(), [](const Access& access) {
                      return access.writes();
                    })->key;
  t.commit.decide.id = id;
  t.commit.decide.session = m.session;
  t.commit.decide.answer = {m.serial, false, t.seen};
  request_commit(step, id);
}

void Spanner::abort_attempt(Step& step, TransactionId id, const std::string& why) {
  ActiveTransaction& t = running_.at(id);
  step.count(metrics::kAborts);
  step.log("T" + std::to_string(id >> 10) + " aborts: " + why);
  if (t.attempts >= settings_.attempts) return fail_transaction(step, id);
  finish_transaction(step, id, t, {});
  step.cancel_timer(TimerKind::patience, id);
  step.cancel_timer(TimerKind::step, id);
  ActiveTransaction again;
  again.client = t.client;
  again.request = std::move(t.request);
  again.age = t.age;
  again.attempts = t.attempts + 1;
  running_.erase(id);
  // It keeps its age, so it eventually becomes the oldest and wins.
  begin_transaction(step, std::move(again),
                    step.rng->between(core::Duration{}, settings_.pause * 4));
}

void Spanner::on_transaction_timeout(Step& step, TransactionId id) {
  if (const auto it = reading_.find(id); it != reading_.end()) {
    if (++it->second.attempts <= settings_.attempts) return send_reads(step, id);
    const TransactionRequest& m = it->second.request;
    step.send(it->second.client, TransactionReply{.session = m.session,
                                                  .serial = m.serial,
                                                  .ending = TransactionStatus::aborted,
                                                  .seen = {},
                                                  .why = "no reply was received",
                                                  .life = 0});
    reading_.erase(it);
  }
  const auto it = running_.find(id);
  if (it == running_.end()) return;
  if (it->second.phase == Phase::committing) return request_commit(step, id);
  abort_attempt(step, id, "it made no progress");
}

}  // namespace spanner
