// The client-facing side of a database. It runs a transaction's accesses one by one, wherever the keys are, and commits them
// atomically.
#include "mechanisms/core/text.h"
#include "mechanisms/transactions/database/database.h"

namespace transactions {

void Database::take(Step& step, core::NodeId from, const TransactionRequest& m) {
  if (sessions_.may_have_forgotten(m.session))
    return step.send(from, TransactionReply{m.session, m.serial, Ending::expired, {}, "", life_});
  if (const auto* const last = sessions_.find(m.session)) {
    const bool again = last->serial == m.serial && !settings_.flaws.forget_answers;
    if (m.serial < last->serial || (again && !last->reply)) return;  // Already answered, or still running.
    if (again) return step.send(from, *last->reply);
  }
  if (replicated() && !recorded_) return;  // It may be committed without this database knowing yet.
  if (m.life != life_) return step.send(from, TransactionReply{m.session, m.serial, Ending::restarted, {}, "", life_});
  sessions_.remember(m.session, m.serial, std::nullopt);
  Running transaction;
  transaction.client = from, transaction.session = m.session, transaction.serial = m.serial;
  transaction.accesses = m.accesses;
  begin(step, std::move(transaction), core::Duration(0));
}

void Database::begin(Step& step, Running transaction, core::Duration after) {
  const Id id = new_id(step);
  if (transaction.age == 0) transaction.age = id;
  transaction.began = step.now + after;
  running_[id] = std::move(transaction);
  step.set_timer(Alarm::step, id, after);
  step.set_timer(Alarm::patience, id, after + settings_.patience);
}

// Runs the next access, or finishes.
void Database::advance(Step& step, Id id) {
  const auto it = running_.find(id);
  if (it == running_.end()) return;
  Running& t = it->second;
  while (t.seen.size() < t.accesses.size() && t.accesses[t.seen.size()].of_application())
    if (!do_own_step(step, id)) return;
  if (t.seen.size() == t.accesses.size()) return finish(step, id);
  const Access next = next_access(t);
  if (next.does == Does::scan && roster_.peers.size() > 1)
    return give_up(step, id, "a scan needs all keys in one database", false);
  const core::NodeId place = place_of(next.key, roster_.peers);
  tell(step, place, Operate{id, t.age, t.writer(), t.places[place]++, next});
}

// Runs an application step. False if the transaction continues later, or not at all.
bool Database::do_own_step(Step& step, Id id) {
  Running& t = running_.at(id);
  const Access own = t.accesses[t.seen.size()];
  core::Duration when{};
  if (own.does == Does::require && !holds(t, own)) {
    give_up(step, id, "the application asked for at least " + own.value, false);
    return false;
  }
  if (own.does == Does::rollback) {
    give_up(step, id, "the application has rolled back", false);
    return false;
  }
  if (own.does == Does::as_of) {
    give_up(step, id, "as-of needs versions with timestamps: use the kind `spanner`", false);
    return false;
  }
  if (own.does == Does::at && core::parse(own.value, when) && step.now - t.began < when) {
    step.set_timer(Alarm::step, id, when - (step.now - t.began));
    return false;
  }
  t.seen.push_back({own, false, "", 0, {}});
  return true;
}

// The application writes its computed result as a plain value.
Access Database::next_access(const Running& t) const {
  Access next = t.accesses[t.seen.size()];
  if (next.does != Does::change) return next;
  std::string before = "0";
  for (const Seen& one : t.seen)
    if (one.access.key == next.key && one.there) before = one.value;
  return {Does::put, next.key, changed(before, {{Change::Does::add, next.value}}).value_or(before)};
}

bool Database::holds(const Running& t, const Access& requirement) const {
  std::int64_t sum = 0;
  for (const Seen& one : t.seen)
    if (one.access.does == Does::get && one.there) __builtin_add_overflow(sum, number(one.value), &sum);
  return sum >= number(requirement.value);
}

void Database::take(Step& step, core::NodeId from, const Operated& m) {
  const auto it = running_.find(m.id);
  if (it == running_.end()) return;
  if (!m.refused.empty()) return give_up(step, m.id, m.refused);
  Running& t = it->second;
  const auto place = t.places.find(from);
  const bool expected = !t.voting && t.seen.size() < t.accesses.size() && place != t.places.end() &&
                        m.place + 1 == place->second && place_of(t.accesses[t.seen.size()].key, roster_.peers) == from &&
                        m.seen.access == next_access(t);
  if (!expected) return;  // A duplicate.
  if (m.seen.unexpected()) return give_up(step, m.id, m.seen.access.key + " does not hold the expected value", false);
  Seen seen = m.seen;
  if (const Access& asked = t.accesses[t.seen.size()]; asked.does == Does::change)
    seen = {asked, true, m.seen.access.value, 0, {}};
  t.seen.push_back(std::move(seen));
  const bool last = t.seen.size() == t.accesses.size();
  step.set_timer(Alarm::step, m.id, last ? core::Duration(0) : settings_.pause);
  step.set_timer(Alarm::patience, m.id, settings_.pause + settings_.patience);
}

void Database::finish(Step& step, Id id) {
  const Running& t = running_.at(id);
  if (t.voting) return;
  if (t.places.empty()) {
    answer(step, t, {t.session, t.serial, Ending::committed, t.seen, "", 0});
    running_.erase(id);
    return step.cancel_timer(Alarm::patience, id);
  }
  if (t.places.size() == 1 && t.places.begin()->first == roster_.self) return commit_here(step, id);
  if (settings_.control == Control::mvcc)
    return give_up(step, id, "a transaction over several databases needs locks (control=locking)", false);
  if (settings_.protocol == Protocol::three_phase && t.places.count(roster_.self) == 0)
    return give_up(step, id, "three-phase commit is led by a database that has one of the keys", false);
  collect_votes(step, id);
}

// All keys are local: a single log record commits the transaction.
void Database::commit_here(Step& step, Id id) {
  const auto branch = branches_.find(id);
  if (branch == branches_.end()) return give_up(step, id, "it was aborted");
  if (const std::string why = data_.conflict(id); !why.empty()) return give_up(step, id, why);
  const Running t = running_.at(id);
  const Writes writes = data_.writes(id);
  const std::int64_t change = branch->second.change;
  if (!writes.empty() && !settings_.flaws.unlogged_commits)
    log_write(step, Committed{data_.last() + 1, writes, t.writer(), change, {t.session, t.serial, t.seen}});
  // Under locks other transactions cannot have changed these keys, and under versions conflict() has said that none has.
  data_.commit(id, t.writer());
  install({}, 0, change);
  for (const auto& [key, value] : writes) step.stored(key, value);
  drop_branch(step, id);
  running_.erase(id);
  step.cancel_timer(Alarm::patience, id);
  answer(step, t, {t.session, t.serial, Ending::committed, t.seen, "", 0});
}

void Database::collect_votes(Step& step, Id id) {
  Running& t = running_.at(id);
  t.voting = true;
  for (const auto& [place, accesses] : t.places) t.awaited.insert(place);
  if (!settings_.presumed_abort && !replicated()) log_write(step, Collecting{id, t.awaited});
  const bool three = settings_.protocol == Protocol::three_phase;
  const std::set<core::NodeId> participants = three ? t.awaited : std::set<core::NodeId>{};
  for (const auto& [place, accesses] : t.places) tell(step, place, Prepare{id, accesses, participants});
}

void Database::take(Step& step, core::NodeId from, const Vote& m) {
  const auto it = running_.find(m.id);
  if (it == running_.end() || !it->second.voting || it->second.awaited.count(from) == 0) return;
  if (!m.yes) return give_up(step, m.id, roster_.names.of(from) + " voted no");
  it->second.awaited.erase(from);
  if (it->second.awaited.empty()) decide(step, m.id);
}

// Once this record is written, the transaction is committed regardless of crashes.
void Database::decide(Step& step, Id id) {
  if (replicated()) return propose_commit(step, id);
  settings_.protocol == Protocol::three_phase ? promise(step, id) : commit_all(step, id);
}

void Database::commit_all(Step& step, Id id) {
  const Running t = running_.at(id);
  Decided commit{id, true, roster_.self, {}, {t.session, t.serial, t.seen}};
  for (const auto& [place, accesses] : t.places) commit.participants.insert(place);
  if (!settings_.flaws.unlogged_commits) log_write(step, commit);
  decided_[id] = commit;
  running_.erase(id);
  step.cancel_timer(Alarm::patience, id);
  answer(step, t, {t.session, t.serial, Ending::committed, t.seen, "", 0});
  announce_decision(step, commit);
}

void Database::announce_decision(Step& step, const Decided& decided) {
  for (const core::NodeId place : decided.participants) tell(step, place, Decision{decided.id, decided.commit});
  if (replicated() && decided.participants.empty()) propose(step, Ended{decided.id});
  step.set_timer(Alarm::resend, decided.id, settings_.ask_again);
}

void Database::take(Step& step, core::NodeId from, const Acknowledge& m) {
  const auto it = decided_.find(m.id);
  if (it == decided_.end() || it->second.participants.erase(from) == 0 || !it->second.participants.empty()) return;
  if (replicated()) return propose(step, Ended{m.id});
  // No participant will ask again. If this record is lost, the decision is resent.
  log_write(step, Ended{m.id});
  step.cancel_timer(Alarm::resend, m.id);
  decided_.erase(it);
}

void Database::take(Step& step, core::NodeId from, const Inquire& m) {
  if (running_.count(m.id) > 0) {  // Not decided yet.
    if (settings_.protocol == Protocol::three_phase) tell(step, from, TellStanding{m.id, Standing::undecided});
    return;
  }
  if (promising_.count(m.id) > 0) return;  // Others may have committed it since.
  const auto it = decided_.find(m.id);
  // This copy of the record may be behind the others.
  if (replicated() && it == decided_.end()) return propose_abort(step, m.id, from);
  // A commit is remembered until all participants have it, so an unknown transaction was not committed (presumed abort).
  tell(step, from, Decision{m.id, it != decided_.end() && it->second.commit});
}

void Database::give_up(Step& step, Id id, const std::string& why, bool again) {
  if (const auto it = running_.find(id); it == running_.end() || it->second.proposed) return;
  auto gone = running_.extract(id);
  Running& t = gone.mapped();
  step.cancel_timer(Alarm::patience, id), step.cancel_timer(Alarm::step, id);
  step.count(metrics::kAborts);
  step.log(name_of(id) + " aborts: " + why);
  Decided abort{id, false, roster_.self, {}, {}};
  for (const auto& [place, accesses] : t.places) abort.participants.insert(place);
  if (t.voting && !settings_.presumed_abort && !replicated()) {
    log_write(step, abort);
    decided_[id] = abort;
    announce_decision(step, abort);
  } else {
    for (const core::NodeId place : abort.participants) tell(step, place, Decision{id, false});
  }
  if (!again || t.attempts == settings_.attempts) return answer(step, t, {t.session, t.serial, Ending::aborted, {}, why, 0});
  // It keeps its age, so it eventually becomes the oldest and wins.
  ++t.attempts;
  t.seen.clear(), t.places.clear(), t.awaited.clear(), t.voting = false;
  begin(step, std::move(t), step.rng->between(core::Duration(0), settings_.pause * 4));
}

void Database::answer(Step& step, const Running& t, TransactionReply reply) {
  if (reply.ending == Ending::committed) step.count(metrics::kCommits);
  else reply.life = life_;
  if (sessions_.serial(t.session) == t.serial) sessions_.remember(t.session, t.serial, reply);
  step.send(t.client, reply);
}

}  // namespace transactions
