// The client-facing side of a database. It runs a transaction's accesses one by one, wherever the
// keys are, and commits them atomically.
#include "mechanisms/core/text.h"
#include "mechanisms/transactions/database/database.h"
#include "mechanisms/transactions/database/refusals.h"

namespace transactions {

void Database::handle(Step& step, core::NodeId from, const TransactionRequest& m) {
  if (sessions_.may_be_evicted(m.session))
    return step.send(from, TransactionReply{.session = m.session,
                                            .serial = m.serial,
                                            .ending = TransactionStatus::expired,
                                            .seen = {},
                                            .why = "",
                                            .life = life_});
  if (const auto* const last = sessions_.find(m.session)) {
    const bool again = last->serial == m.serial && !settings_.flaws.forget_answers;
    // Already answered, or still running.
    if (m.serial < last->serial || (again && !last->reply)) return;
    if (again) return step.send(from, *last->reply);
  }
  // It may be committed without this database knowing yet.
  if (replicates_decisions() && !recorded_) return;
  if (m.life != life_)
    return step.send(from, TransactionReply{.session = m.session,
                                            .serial = m.serial,
                                            .ending = TransactionStatus::restarted,
                                            .seen = {},
                                            .why = "",
                                            .life = life_});
  const bool needs_core = settings_.time != core::Distribution();
  // As with a full listen queue, the client tries again.
  if (needs_core && computing_count() >= kMaxQueries) return;
  sessions_.record_reply(m.session, m.serial, std::nullopt);
  ActiveTransaction transaction;
  transaction.client = from;
  transaction.session = m.session;
  transaction.serial = m.serial;
  transaction.writer = m.writer;
  transaction.accesses = m.accesses;
  transaction.outbox = m.outbox;
  transaction.needs_core = needs_core;
  begin_transaction(step, std::move(transaction), settings_.time.draw(*step.rng));
}

std::uint32_t Database::computing_count() const {
  return static_cast<std::uint32_t>(
      std::ranges::count_if(running_, [](const auto& entry) { return entry.second.needs_core; }));
}

// Each transaction has a process of its own, and only locks queue.
core::WorkerStats Database::worker_stats() const {
  core::WorkerStats work;
  work.queued = static_cast<std::uint32_t>(locks_.waiting_count());
  work.busy = static_cast<std::uint32_t>(branches_.size()) - work.queued;
  work.count = std::max<std::uint32_t>(work.busy, 1);
  work.room = std::max<std::uint32_t>(work.queued, 10);
  return work;
}

// `after` is CPU time if the transaction needs a core, and otherwise a pause.
void Database::begin_transaction(Step& step, ActiveTransaction transaction, core::Duration after) {
  const TransactionId id = new_id(step);
  if (transaction.age == 0) transaction.age = id;
  transaction.began = step.now + after;
  const bool needs_core = transaction.needs_core;
  running_[id] = std::move(transaction);
  if (needs_core) return step.work(TimerKind::step, id, after);
  step.set_timer(TimerKind::step, id, after);
  step.set_timer(TimerKind::patience, id, after + settings_.attempt_timeout);
}

// Runs the next access, or finishes.
void Database::run_next_access(Step& step, TransactionId id) {
  const auto it = running_.find(id);
  if (it == running_.end()) return;
  ActiveTransaction& t = it->second;
  if (std::exchange(t.needs_core, false)) {
    t.began = step.now;
    step.set_timer(TimerKind::patience, id, settings_.attempt_timeout);
  }
  while (t.seen.size() < t.accesses.size() && t.accesses[t.seen.size()].is_application_step())
    if (!run_application_step(step, id)) return;
  if (t.seen.size() == t.accesses.size()) return begin_commit(step, id);
  const Access next = next_access(t);
  const core::NodeId place = next_place(t);
  AccessRequest request{
      .id = id, .age = t.age, .writer = t.writer, .place = t.places[place]++, .access = next};
  const auto has_written = [](const AccessResult& result) { return result.access.writes(); };
  if (next.writes() && std::ranges::none_of(t.seen, has_written)) request.outbox = t.outbox;
  send_to(step, place, request);
}

// Runs an application step. False if the transaction continues later, or not at all.
bool Database::run_application_step(Step& step, TransactionId id) {
  ActiveTransaction& t = running_.at(id);
  const Access access = t.accesses[t.seen.size()];
  core::Duration when{};
  if (access.does == Op::require && !meets_requirement(t, access)) {
    abort_transaction(step, id, std::string(kAskedFor) + "at least " + access.value, false);
    return false;
  }
  if (access.does == Op::rollback) {
    abort_transaction(step, id, std::string(kRolledBack), false);
    return false;
  }
  if (access.does == Op::as_of) {
    abort_transaction(step, id, "as-of needs versions with timestamps: use the kind `spanner`",
                      false);
    return false;
  }
  if (access.does == Op::at && core::parse(access.value, when) && step.now - t.began < when) {
    step.set_timer(TimerKind::step, id, when - (step.now - t.began));
    return false;
  }
  t.seen.push_back({access, false, "", 0, {}});
  return true;
}

core::NodeId Database::next_place(const ActiveTransaction& t) const {
  const Access& next = t.accesses[t.seen.size()];
  return next.scans() ? roster_.peers[t.scanned] : database_for_key(next.key, roster_.peers);
}

// The application writes its computed result as a plain value.
Access Database::next_access(const ActiveTransaction& t) const {
  Access next = t.accesses[t.seen.size()];
  if (next.does != Op::change) return next;
  std::string before = "0";
  for (const AccessResult& access_result : t.seen)
    if (access_result.access.key == next.key && access_result.there) before = access_result.value;
  return {Op::put, next.key,
          apply_changes(before, {{Change::Op::add, next.value}}).value_or(before)};
}

bool Database::meets_requirement(const ActiveTransaction& t, const Access& requirement) const {
  std::int64_t sum = 0;
  for (const AccessResult& access_result : t.seen)
    if (access_result.access.does == Op::get && access_result.there)
      __builtin_add_overflow(sum, parse_balance(access_result.value), &sum);
  return sum >= parse_balance(requirement.value);
}

void Database::handle(Step& step, core::NodeId from, const AccessReply& m) {
  const auto it = running_.find(m.id);
  if (it == running_.end()) return;
  if (!m.refused.empty()) return abort_transaction(step, m.id, m.refused);
  ActiveTransaction& t = it->second;
  const auto place = t.places.find(from);
  const bool expected = !t.voting && t.seen.size() < t.accesses.size() && place != t.places.end() &&
                        m.place + 1 == place->second && next_place(t) == from &&
                        m.seen.access == next_access(t);
  if (!expected) return;  // A duplicate.
  if (m.seen.violates_expectation())
    return abort_transaction(step, m.id, m.seen.access.key + std::string(kUnexpectedValue), false);
  AccessResult result = m.seen;
  if (result.access.scans()) {
    t.rows.insert(t.rows.end(), result.rows.begin(), result.rows.end());
    if (++t.scanned < roster_.peers.size()) return run_next_access(step, m.id);
    t.scanned = 0;
    result.rows = std::exchange(t.rows, {});
    keep_first_rows(result.rows);
  }
  if (const Access& asked = t.accesses[t.seen.size()]; asked.does == Op::change)
    result = {asked, true, m.seen.access.value, 0, {}};
  t.seen.push_back(std::move(result));
  const bool last = t.seen.size() == t.accesses.size();
  step.set_timer(TimerKind::step, m.id, last ? core::Duration(0) : settings_.pause);
  step.set_timer(TimerKind::patience, m.id, settings_.pause + settings_.attempt_timeout);
}

void Database::begin_commit(Step& step, TransactionId id) {
  const ActiveTransaction& t = running_.at(id);
  if (t.voting) return;
  // A scan by itself asks each database as of its own moment, and has nothing to commit.
  const bool is_lone_scan = settings_.control == ConcurrencyControl::mvcc && t.places.size() > 1 &&
                            t.accesses.size() == 1 && t.accesses[0].does == Op::between;
  if (t.places.empty() || is_lone_scan) {
    for (const auto& [place, accesses] : t.places)
      send_to(step, place, Decision{.id = id, .commit = false});
    reply_to_client(step, t, {t.session, t.serial, TransactionStatus::committed, t.seen, "", 0});
    running_.erase(id);
    return step.cancel_timer(TimerKind::patience, id);
  }
  if (t.places.size() == 1 && t.places.begin()->first == roster_.self)
    return commit_locally(step, id);
  if (settings_.control == ConcurrencyControl::mvcc)
    return abort_transaction(
        step, id, "a transaction over several databases needs locks (control=locking)", false);
  if (settings_.protocol == CommitProtocol::three_phase && t.places.count(roster_.self) == 0)
    return abort_transaction(
        step, id, "three-phase commit is led by a database that has one of the keys", false);
  collect_votes(step, id);
}

// All keys are local: a single log record commits the transaction.
void Database::commit_locally(Step& step, TransactionId id) {
  const auto branch = branches_.find(id);
  if (branch == branches_.end()) return abort_transaction(step, id, "it was aborted");
  if (const std::string why = data_.conflict(id); !why.empty()) {
    step.count(metrics::kConflicts);
    return abort_transaction(step, id, why);
  }
  const ActiveTransaction t = running_.at(id);
  const Writes writes = data_.writes(id);
  const std::int64_t change = branch->second.change;
  if (!writes.empty() && !settings_.flaws.unlogged_commits)
    append_to_wal(step, SaveLocalCommit{.at = data_.last_commit_timestamp() + 1,
                                        .writes = writes,
                                        .writer = t.writer,
                                        .change = change,
                                        .answered = {t.session, t.serial, t.seen}});
  // Under locks other transactions cannot have changed these keys, and under versions conflict()
  // has said that none has.
  data_.commit(id, t.writer);
  install_writes({}, 0, change);
  for (const auto& [key, value] : writes) step.report_stored(key, value);
  commit_rows(step, writes, data_.last_commit_timestamp(), t.outbox);
  drop_branch(step, id);
  running_.erase(id);
  step.cancel_timer(TimerKind::patience, id);
  reply_to_client(step, t, {t.session, t.serial, TransactionStatus::committed, t.seen, "", 0});
}

void Database::collect_votes(Step& step, TransactionId id) {
  ActiveTransaction& t = running_.at(id);
  t.voting = true;
  for (const auto& [place, accesses] : t.places) t.awaited.insert(place);
  if (!settings_.presumed_abort && !replicates_decisions())
    append_to_wal(step, SaveVotingStart{.id = id, .participants = t.awaited});
  const bool three = settings_.protocol == CommitProtocol::three_phase;
  const std::set<core::NodeId> participants = three ? t.awaited : std::set<core::NodeId>{};
  for (const auto& [place, accesses] : t.places)
    send_to(step, place, Prepare{.id = id, .accesses = accesses, .participants = participants});
}

void Database::handle(Step& step, core::NodeId from, const Vote& m) {
  const auto it = running_.find(m.id);
  if (it == running_.end() || !it->second.voting || it->second.awaited.count(from) == 0) return;
  if (!m.yes) return abort_transaction(step, m.id, roster_.names.of(from) + " voted no");
  it->second.awaited.erase(from);
  if (it->second.awaited.empty()) decide_commit(step, m.id);
}

// Once this record is written, the transaction is committed regardless of crashes.
void Database::decide_commit(Step& step, TransactionId id) {
  if (replicates_decisions()) return propose_commit(step, id);
  settings_.protocol == CommitProtocol::three_phase ? send_precommit(step, id)
                                                    : commit_distributed(step, id);
}

void Database::commit_distributed(Step& step, TransactionId id) {
  const ActiveTransaction t = running_.at(id);
  SaveDecision commit{.id = id,
                      .commit = true,
                      .coordinator = roster_.self,
                      .participants = {},
                      .answered = {t.session, t.serial, t.seen}};
  for (const auto& [place, accesses] : t.places) commit.participants.insert(place);
  if (!settings_.flaws.unlogged_commits) append_to_wal(step, commit);
  decided_[id] = commit;
  running_.erase(id);
  step.cancel_timer(TimerKind::patience, id);
  reply_to_client(step, t, {t.session, t.serial, TransactionStatus::committed, t.seen, "", 0});
  announce_decision(step, commit);
}

void Database::announce_decision(Step& step, const SaveDecision& decided) {
  for (const core::NodeId place : decided.participants)
    send_to(step, place, Decision{.id = decided.id, .commit = decided.commit});
  if (replicates_decisions() && decided.participants.empty())
    propose(step, DeleteDecision{decided.id});
  step.set_timer(TimerKind::resend, decided.id, settings_.resend);
}

void Database::handle(Step& step, core::NodeId from, const Acknowledge& m) {
  const auto it = decided_.find(m.id);
  if (it == decided_.end() || it->second.participants.erase(from) == 0 ||
      !it->second.participants.empty())
    return;
  if (replicates_decisions()) return propose(step, DeleteDecision{m.id});
  // No participant will ask again. If this record is lost, the decision is resent.
  append_to_wal(step, DeleteDecision{m.id});
  step.cancel_timer(TimerKind::resend, m.id);
  decided_.erase(it);
}

void Database::handle(Step& step, core::NodeId from, const Inquire& m) {
  if (running_.count(m.id) > 0) {  // Not decided yet.
    if (settings_.protocol == CommitProtocol::three_phase)
      send_to(step, from, StateReply{.id = m.id, .standing = ParticipantState::undecided});
    return;
  }
  if (promising_.count(m.id) > 0) return;  // Others may have committed it since.
  const auto it = decided_.find(m.id);
  // This copy of the record may be behind the others.
  if (replicates_decisions() && it == decided_.end()) return propose_abort(step, m.id, from);
  // A commit is remembered until all participants have it, so an unknown transaction was not
  // committed (presumed abort).
  send_to(step, from, Decision{.id = m.id, .commit = it != decided_.end() && it->second.commit});
}

void Database::abort_transaction(Step& step, TransactionId id, const std::string& why, bool again) {
  if (const auto it = running_.find(id); it == running_.end() || it->second.proposed) return;
  auto gone = running_.extract(id);
  ActiveTransaction& t = gone.mapped();
  step.cancel_timer(TimerKind::patience, id);
  step.cancel_timer(TimerKind::step, id);
  step.count(metrics::kAborts);
  step.log(name_of(id) + " aborts: " + why);
  SaveDecision abort{
      .id = id, .commit = false, .coordinator = roster_.self, .participants = {}, .answered = {}};
  for (const auto& [place, accesses] : t.places) abort.participants.insert(place);
  if (t.voting && !settings_.presumed_abort && !replicates_decisions()) {
    append_to_wal(step, abort);
    decided_[id] = abort;
    announce_decision(step, abort);
  } else {
    for (const core::NodeId place : abort.participants)
      send_to(step, place, Decision{.id = id, .commit = false});
  }
  if (!again || t.attempts == settings_.attempts)
    return reply_to_client(step, t, {t.session, t.serial, TransactionStatus::aborted, {}, why, 0});
  // It keeps its age, so it eventually becomes the oldest and wins.
  ++t.attempts;
  t.seen.clear();
  t.scanned = 0;
  t.rows.clear();
  t.places.clear();
  t.awaited.clear();
  t.voting = false;
  begin_transaction(step, std::move(t), step.rng->between(core::Duration(0), settings_.pause * 4));
}

void Database::reply_to_client(Step& step, const ActiveTransaction& t, TransactionReply reply) {
  if (reply.ending == TransactionStatus::committed) step.count(metrics::kCommits);
  else reply.life = life_;
  if (sessions_.last_serial(t.session) == t.serial)
    sessions_.record_reply(t.session, t.serial, reply);
  step.send(t.client, reply);
}

}  // namespace transactions
