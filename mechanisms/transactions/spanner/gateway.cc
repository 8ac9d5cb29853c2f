// The node that a client contacts. It runs a transaction's accesses one by one, and then requests the commit.
#include <algorithm>

#include "mechanisms/transactions/mvcc/mvcc.h"
#include "mechanisms/transactions/spanner/spanner.h"

namespace spanner {
namespace {

using transactions::Change;
using transactions::Does;
using transactions::Ending;

Change change_of(const Access& access) {
  const auto does = access.does == Does::put      ? Change::Does::put
                    : access.does == Does::append ? Change::Does::append
                                                  : Change::Does::add;
  return {does, access.value};
}

}  // namespace

bool is_met(const Access& requirement, const std::vector<Seen>& seen) {
  std::int64_t sum = 0;
  for (const Seen& one : seen)
    if (one.access.does == Does::get && one.there) __builtin_add_overflow(sum, number_in(one.value), &sum);
  return sum >= number_in(requirement.value);
}

void Spanner::take(Step& step, core::NodeId from, const TransactionRequest& m) {
  // Its reply could not be remembered, so every retry would run it again.
  if (m.session == 0) throw core::Malformed("a request without a session");
  const auto same = [&](const auto& one) {
    return one.second.request.session == m.session && one.second.request.serial >= m.serial;
  };
  if (std::any_of(running_.begin(), running_.end(), same) || std::any_of(reading_.begin(), reading_.end(), same)) return;
  const auto key = std::find_if(m.accesses.begin(), m.accesses.end(), [](const Access& one) { return !one.of_application(); });
  if (key == m.accesses.end())
    return step.send(from, TransactionReply{m.session, m.serial, Ending::aborted, {}, "it has no key", 0});
  if (std::any_of(m.accesses.begin(), m.accesses.end(), [](const Access& one) { return one.does == Does::scan; }))
    return step.send(from, TransactionReply{m.session, m.serial, Ending::aborted, {}, "keys are spread by hash: no scans", 0});
  if (std::none_of(m.accesses.begin(), m.accesses.end(), [](const Access& one) { return one.writes(); })) {
    const Id id = new_id(step);
    reading_[id].client = from, reading_[id].request = m;
    return begin_reading(step, id);
  }
  Running transaction;
  transaction.client = from, transaction.request = m;
  begin(step, std::move(transaction), core::Duration{});
}

void Spanner::begin(Step& step, Running t, core::Duration after) {
  const Id id = new_id(step);
  if (t.age == 0) t.age = id;
  running_[id] = std::move(t);
  advance_after(step, id, after);
}

void Spanner::advance_after(Step& step, Id id, core::Duration pause) {
  step.set_timer(Alarm::patience, id, pause + settings_.patience);
  if (pause > core::Duration{}) step.set_timer(Alarm::step, id, pause);
  else advance(step, id);
}

// Runs the next access, or finishes.
void Spanner::advance(Step& step, Id id) {
  const auto it = running_.find(id);
  if (it == running_.end() || it->second.phase != Phase::locking) return;
  Running& t = it->second;
  const auto& accesses = t.request.accesses;
  while (t.seen.size() < accesses.size() && accesses[t.seen.size()].does == Does::require) {
    if (!is_met(accesses[t.seen.size()], t.seen)) return refuse(step, id);
    t.seen.push_back({accesses[t.seen.size()], false, "", 0});
  }
  if (t.seen.size() == accesses.size()) return prepare(step, id);
  const Access& next = accesses[t.seen.size()];
  tell(step, leader_of(next.key), Lock{id, t.age, static_cast<std::uint32_t>(t.seen.size()), next.key, next.writes()});
}

void Spanner::take(Step& step, core::NodeId, const Locked& m) {
  const auto it = running_.find(m.id);
  if (it == running_.end() || it->second.phase != Phase::locking) return;
  if (!m.refused.empty()) return give_up(step, m.id, m.refused);
  Running& t = it->second;
  if (m.number != t.seen.size() || m.number >= t.request.accesses.size()) return;  // It came twice.
  if (!use(t, m)) return refuse(step, m.id);
  const bool last = t.seen.size() == t.request.accesses.size();
  advance_after(step, m.id, last ? core::Duration{} : settings_.pause);
}

void Spanner::take(Step& step, core::NodeId, const TryLater& m) {
  const auto it = running_.find(m.id);
  if (it != running_.end() && it->second.phase == Phase::locking && m.number == it->second.seen.size())
    step.set_timer(Alarm::step, m.id, settings_.close);
}

// What it has found, and what the transaction makes of it. Writes wait here until the commit. False: it must roll back.
bool Spanner::use(Running& t, const Locked& m) {
  const Access& access = t.request.accesses[t.seen.size()];
  Writes& writes = t.branches.try_emplace(m.branch, Touched{access.key, {}}).first->second.writes;
  const std::uint64_t writer = clients::operation_of(t.request.session, t.request.serial);
  const auto own = writes.find(access.key);
  const Found now = own == writes.end() ? m.found : Found{true, own->second, writer};
  if (access.reads()) {
    t.seen.push_back({access, now.there, now.value, now.writer});
    return !t.seen.back().unexpected();
  }
  const auto value = transactions::changed(now.there ? std::optional(now.value) : std::nullopt, {change_of(access)});
  if (!value) return false;
  writes[access.key] = *value;
  if (std::int64_t added = 0; is_account(access.key)) {
    __builtin_sub_overflow(number_in(*value), number_in(now.value), &added);
    __builtin_add_overflow(t.commit.deposit, added, &t.commit.deposit);
  }
  t.seen.push_back({access, true, *value, 0});
  return true;
}

// The first key written determines the coordinator, so a retry uses the same one.
void Spanner::prepare(Step& step, Id id) {
  Running& t = running_.at(id);
  const auto anchor =
      std::find_if(t.request.accesses.begin(), t.request.accesses.end(), [](const Access& one) { return one.writes(); })->key;
  const auto& [coordinator, its] =
      *std::find_if(t.branches.begin(), t.branches.end(), [&](const auto& one) { return one.second.writes.contains(anchor); });
  const TransactionRequest& m = t.request;
  t.commit.decide = {id, {true, 0}, its.writes, clients::operation_of(m.session, m.serial), m.session, {m.serial, true, t.seen}};
  t.commit.anchor = anchor, t.commit.branch = coordinator, t.commit.until = ~Timestamp{0};
  t.phase = Phase::preparing;
  for (const auto& [branch, touched] : t.branches) {
    if (branch == coordinator) continue;
    t.awaited.insert(branch);
    tell(step, leader_of(touched.key), AskPrepare{id, touched.key, branch, anchor, touched.writes, t.commit.decide.writer});
  }
  if (t.awaited.empty()) ask_commit(step, id);
}

void Spanner::take(Step& step, core::NodeId, const Prepared& m) {
  const auto it = running_.find(m.id);
  if (it == running_.end() || it->second.phase != Phase::preparing) return;
  Running& t = it->second;
  if (!m.yes) return give_up(step, m.id, "a range has lost its locks");
  if (t.awaited.erase(m.branch) == 0) return;
  t.commit.after = std::max(t.commit.after, m.at), t.commit.until = std::min(t.commit.until, m.until);
  if (t.awaited.empty()) ask_commit(step, m.id);
}

// From here on, only the coordinator's range knows the outcome.
void Spanner::ask_commit(Step& step, Id id) {
  Running& t = running_.at(id);
  t.phase = Phase::committing;
  tell(step, leader_of(t.commit.anchor), t.commit);
  step.set_timer(Alarm::patience, id, settings_.patience / 4);
}

void Spanner::take(Step& step, core::NodeId, const Committed& m) {
  const auto it = running_.find(m.id);
  if (it == running_.end() || it->second.phase != Phase::committing) return;
  hybrid_ = std::max(hybrid_, m.outcome.at);
  const Running t = it->second;
  const TransactionRequest& asked = t.request;
  if (m.earlier.serial < asked.serial) {
    it->second.phase = Phase::locking;
    return give_up(step, m.id, "its coordinator has aborted it");
  }
  running_.erase(it);
  step.cancel_timer(Alarm::patience, m.id);
  finish(step, m.id, t, m.outcome);
  if (m.earlier.serial == Answer::kExpired)
    return step.send(t.client, TransactionReply{asked.session, asked.serial, Ending::expired, {}, "", 0});
  if (m.earlier.serial > asked.serial) return;  // The client has moved on.
  if (m.earlier.commit) step.count(metrics::kCommits);
  step.send(t.client, TransactionReply{asked.session, asked.serial, m.earlier.commit ? Ending::committed : Ending::aborted,
                                       m.earlier.seen, m.earlier.commit ? "" : "it could not be done", 0});
}

// Tell the other ranges the decision. One that misses it will ask.
void Spanner::finish(Step& step, Id id, const Running& t, Outcome outcome) {
  for (const auto& [branch, touched] : t.branches)
    if (branch != t.commit.branch || !outcome.commit) tell(step, leader_of(touched.key), Finish{id, touched.key, outcome});
  if (t.seen.size() >= t.request.accesses.size()) return;
  // It may be waiting for a lock in a range that has granted none yet.
  const Access& next = t.request.accesses[t.seen.size()];
  if (!next.of_application()) tell(step, leader_of(next.key), Finish{id, next.key, outcome});
}

// The client will be told that it failed. That must be recorded, because a duplicate request may still be in flight.
void Spanner::refuse(Step& step, Id old) {
  finish(step, old, running_.at(old), {});
  step.cancel_timer(Alarm::patience, old), step.cancel_timer(Alarm::step, old);
  // Use a new id: the coordinator may already have aborted the old one, and would record nothing more about it.
  const Id id = new_id(step);
  Running& t = running_[id] = std::move(running_.extract(old).mapped());
  const TransactionRequest& m = t.request;
  t.branches.clear(), t.awaited.clear();
  t.commit = {};
  t.commit.anchor = std::find_if(m.accesses.begin(), m.accesses.end(), [](const Access& one) { return one.writes(); })->key;
  t.commit.decide.id = id, t.commit.decide.session = m.session, t.commit.decide.answer = {m.serial, false, {}};
  ask_commit(step, id);
}

void Spanner::give_up(Step& step, Id id, const std::string& why) {
  Running& t = running_.at(id);
  step.count(metrics::kAborts);
  step.log("T" + std::to_string(id >> 10) + " aborts: " + why);
  if (t.attempts >= settings_.attempts) return refuse(step, id);
  finish(step, id, t, {});
  step.cancel_timer(Alarm::patience, id), step.cancel_timer(Alarm::step, id);
  Running again;
  again.client = t.client, again.request = std::move(t.request), again.age = t.age, again.attempts = t.attempts + 1;
  running_.erase(id);
  // It keeps its age, so it eventually becomes the oldest and wins.
  begin(step, std::move(again), step.rng->between(core::Duration{}, settings_.pause * 4));
}

void Spanner::on_patience(Step& step, Id id) {
  if (const auto it = reading_.find(id); it != reading_.end()) {
    if (++it->second.attempts <= settings_.attempts) return ask_reads(step, id);
    const TransactionRequest& m = it->second.request;
    step.send(it->second.client, TransactionReply{m.session, m.serial, Ending::aborted, {}, "no reply was received", 0});
    reading_.erase(it);
  }
  const auto it = running_.find(id);
  if (it == running_.end()) return;
  if (it->second.phase == Phase::committing) return ask_commit(step, id);
  give_up(step, id, "it made no progress");
}

}  // namespace spanner
