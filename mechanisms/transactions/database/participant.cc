// The participant side of a database, which owns the keys: locks, versions, votes.
#include "mechanisms/core/text.h"
#include "mechanisms/interfaces/store/scan.h"
#include "mechanisms/transactions/database/database.h"

namespace transactions {
namespace {

constexpr const char* kWhole = "";  // The name of the lock over all keys.

std::int64_t difference(std::int64_t a, std::int64_t b) {
  return static_cast<std::int64_t>(static_cast<std::uint64_t>(a) - static_cast<std::uint64_t>(b));
}
void add_to(std::int64_t& sum, std::int64_t more) { sum = difference(sum, difference(0, more)); }

}  // namespace

bool Database::is_account(const std::string& key) const {
  std::uint64_t which = 0;
  return key.size() > 1 && key[0] == 'a' && key[1] != '0' &&
         core::parse(std::string_view(key).substr(1), which) && which >= 1 &&
         which <= settings_.accounts && key == "a" + std::to_string(which);
}

void Database::restore_prepared(const SavePrepared& prepared) {
  Branch branch;
  branch.coordinator = prepared.coordinator;
  branch.age = prepared.age;
  branch.writer = prepared.writer;
  branch.change = prepared.change;
  branch.writes = prepared.writes;
  branch.outbox = prepared.outbox;
  branch.prepared = true;
  branch.participants = prepared.participants;
  branch.recovering = true;
  data_.begin(prepared.id);
  locks_.begin(prepared.id, prepared.age);
  locks_.lock(prepared.id, kWhole, LockMode::intend_write);
  for (const auto& [key, value] : prepared.writes) locks_.lock(prepared.id, key, LockMode::write);
  branches_[prepared.id] = std::move(branch);
}

void Database::handle(Step& step, core::NodeId from, const AccessRequest& m) {
  auto it = branches_.find(m.id);
  if (it == branches_.end()) {
    // It was aborted here, perhaps by a crash. Starting over would lose its earlier accesses.
    if (m.place != 0)
      return send_to(step, from,
                     AccessReply{.id = m.id,
                                 .place = m.place,
                                 .seen = {},
                                 .refused = roster_.names.of(roster_.self) + " has aborted it"});
    it = branches_.emplace(m.id, Branch{}).first;
    it->second.coordinator = from;
    it->second.age = m.age;
    it->second.writer = m.writer;
    data_.begin(m.id);
    locks_.begin(m.id, m.age);
  }
  Branch& branch = it->second;
  // A duplicate.
  if (branch.prepared || branch.waiting || branch.accesses != m.place ||
      m.access.is_application_step())
    return;
  ++branch.accesses;
  branch.waiting = m.access;
  if (!m.outbox.empty()) branch.outbox = m.outbox;
  step.set_timer(TimerKind::orphan, m.id, settings_.attempt_timeout * 2);
  try_access(step, m.id);
}

// Whether it has all locks that it needs.
bool Database::lock(TransactionId id, Branch& branch, const Access& access) {
  // Without snapshots, writers block only other writers, regardless of the concurrency control.
  const bool only_writers = settings_.isolation < Isolation::snapshot ||
                            settings_.write_conflicts == WriteConflictCheck::at_write;
  const bool locks_reads = settings_.isolation >= Isolation::snapshot &&
                           settings_.control == ConcurrencyControl::locking;
  // Nothing else would keep a condition true until the commit, so it locks its row as an UPDATE does.
  const bool is_exclusive =
      access.writes() || (access.does == Op::expect && settings_.isolation < Isolation::snapshot);
  if (!locks_reads && !(only_writers && is_exclusive)) return true;
  // Keys that do not exist yet cannot be locked, so a scan locks the whole table.
  const bool whole = branch.keys_locked >= settings_.escalate_after || access.scans();
  const LockMode mode = is_exclusive ? LockMode::write : LockMode::read;
  if (whole) return locks_.lock(id, kWhole, mode);
  if (!locks_.lock(id, kWhole, is_exclusive ? LockMode::intend_write : LockMode::intend_read))
    return false;
  return locks_.lock(id, access.key, mode);
}

void Database::try_access(Step& step, TransactionId id) {
  const auto it = branches_.find(id);
  if (it == branches_.end() || !it->second.waiting) return;
  Branch& branch = it->second;
  if (!lock(id, branch, *branch.waiting)) {
    if (!branch.waits_since) branch.waits_since = step.now;
    return on_lock_wait(step, id);
  }
  end_lock_wait(step, branch);
  const Access access = *std::exchange(branch.waiting, std::nullopt);
  if (settings_.control == ConcurrencyControl::mvcc &&
      settings_.write_conflicts == WriteConflictCheck::at_write && access.writes() &&
      data_.has_write_conflict(id, access.key))
    return abort_for_conflict(
        step, id, "another transaction has changed " + access.key + " since this one began");
  ++branch.keys_locked;
  storage::look_up(step, access.key);
  send_to(step, branch.coordinator,
          AccessReply{.id = id,
                      .place = branch.accesses - 1,
                      .seen = perform_access(id, branch, access),
                      .refused = ""});
  if (!settings_.flaws.early_release) return;
  const auto served = locks_.release(id);
  locks_.begin(id, branch.age);
  for (const TransactionId next : served) try_access(step, next);
}

void Database::on_lock_wait(Step& step, TransactionId id) {
  constexpr std::size_t kMaxNamed = 16;
  std::string whom;
  for (const TransactionId other : locks_.waits_for(id, kMaxNamed))
    whom += (whom.empty() ? "" : ", ") + name_of(other);
  step.log(name_of(id) + " waits for " + whom + " at " + branches_.at(id).waiting->key);
  if (settings_.deadlocks == DeadlockPolicy::detect && !locks_.find_cycle(id).empty())
    step.count(metrics::kDeadlocks);
  if (settings_.deadlocks == DeadlockPolicy::detect && roster_.peers.size() > 1)
    step.set_timer(TimerKind::probe, id, settings_.resend);
  for (const TransactionId victim : locks_.choose_victims(id, settings_.deadlocks))
    abort_for_conflict(step, victim,
                       settings_.deadlocks == DeadlockPolicy::detect
                           ? "it is the youngest in a deadlock"
                           : "an older transaction has the lock, or wants it");
}

void Database::end_lock_wait(Step& step, Branch& branch) {
  if (const auto since = std::exchange(branch.waits_since, std::nullopt))
    step.timing(metrics::kLockWait, core::to_ms(step.now - *since));
}

AccessResult Database::perform_access(TransactionId id, Branch& branch, const Access& access) {
  AccessResult result{access, false, "", 0, {}};
  const auto writer_of = [&](const Mvcc::ReadResult& found) {
    if (found.own) return branch.writer;
    return found.dirty == 0 ? found.writer : branches_.at(found.dirty).writer;
  };
  if (access.scans()) {
    const std::string until = access.scan_end();
    const auto initial = roster_.initial_data.keys_between(
        access.key, until, clients::kMaxScanRows, [this](const std::string& key) {
          return database_for_key(key, roster_.peers) == roster_.self &&
                 !data_.store().keys().contains(key);
        });
    for (const auto& [key, found] : data_.scan(id, access.key, until, initial))
      if (!found.value->empty()) result.rows.push_back({key, *found.value, writer_of(found)});
    keep_first_rows(result.rows);
    return result;
  }
  const bool reads = access.reads();
  const Mvcc::ReadResult found = reads ? data_.read(id, access.key) : data_.peek(id, access.key);
  if (reads && found.value) result = {access, true, *found.value, writer_of(found), {}};
  switch (access.does) {
    case Op::put:
      data_.write(id, access.key, {Change::Op::put, access.value});
      break;
    case Op::append:
      data_.write(id, access.key, {Change::Op::append, access.value});
      break;
    case Op::add:
      data_.write(id, access.key, {Change::Op::add, access.value});
      break;
    case Op::get:
    case Op::list:
    case Op::expect:
    case Op::change:
    case Op::require:
    case Op::scan:
    case Op::between:
    case Op::at:
    case Op::rollback:
    case Op::as_of:
      return result;
  }
  if (is_account(access.key))
    add_to(branch.change, difference(parse_balance(data_.peek(id, access.key).value.value_or("")),
                                     parse_balance(found.value.value_or(""))));
  return result;
}

void Database::handle(Step& step, core::NodeId from, const Prepare& m) {
  const auto it = branches_.find(m.id);
  if (it != branches_.end() && it->second.prepared)
    return send_to(step, from, Vote{.id = m.id, .yes = true});
  if (it == branches_.end() || it->second.waiting || it->second.accesses != m.accesses ||
      !data_.conflict(m.id).empty()) {
    if (it != branches_.end()) drop_branch(step, m.id);
    return send_to(step, from, Vote{.id = m.id, .yes = false});
  }
  Branch& branch = it->second;
  branch.writes = data_.writes(m.id);
  branch.prepared = true;
  branch.participants = m.participants;
  if (!settings_.flaws.unlogged_votes)
    append_to_wal(step, SavePrepared{.id = m.id,
                                     .coordinator = branch.coordinator,
                                     .age = branch.age,
                                     .writes = branch.writes,
                                     .writer = branch.writer,
                                     .change = branch.change,
                                     .participants = branch.participants,
                                     .outbox = branch.outbox});
  step.cancel_timer(TimerKind::orphan, m.id);
  step.set_timer(TimerKind::inquire, m.id, settings_.resend);
  send_to(step, from, Vote{.id = m.id, .yes = true});
}

void Database::handle(Step& step, core::NodeId from, const Decision& m) {
  const auto it = branches_.find(m.id);
  if (it != branches_.end() && it->second.coordinator != from) return;
  if (it != branches_.end() && it->second.prepared) finish_branch(step, m.id, m.commit);
  else if (it != branches_.end() && !m.commit) drop_branch(step, m.id);
  // Aborts are logged only without presumed abort.
  if (m.commit || !settings_.presumed_abort || replicates_decisions())
    send_to(step, from, Acknowledge{m.id});
}

// It must not decide alone, so it asks. If others can decide, it asks them to abort when the
// coordinator is silent.
void Database::ask_for_outcome(Step& step, TransactionId id) {
  constexpr std::uint32_t kInVain = 3;
  const auto it = branches_.find(id);
  if (it == branches_.end() || !it->second.prepared) return;
  step.set_timer(TimerKind::inquire, id, settings_.resend);
  if (settings_.flaws.abort_after_vote) return finish_branch(step, id, false);
  send_to(step, it->second.coordinator, Inquire{id});
  if (++it->second.asked <= kInVain) return;
  if (replicates_decisions()) propose_abort(step, id, roster_.self);
  else if (!it->second.participants.empty()) run_termination_protocol(step, id);
}

void Database::finish_branch(Step& step, TransactionId id, bool commit) {
  const Branch& branch = branches_.at(id);
  if (!branch.prepared) return;
  append_to_wal(
      step, SaveBranchOutcome{.id = id, .commit = commit, .at = data_.last_commit_timestamp() + 1});
  outcomes_.push_back({id, commit});
  constexpr std::size_t kEndedShown = 2;
  if (last_ended_.size() == kEndedShown) last_ended_.erase(last_ended_.begin());
  last_ended_.push_back(
      {.id = id,
       .coordinator = branch.coordinator,
       .stage = commit ? core::CommitStage::committed : core::CommitStage::aborted});
  if (!branch.participants.empty()) Durable::record_outcome(ended_, id, commit);
  if (commit) {
    install_writes(branch.writes, branch.writer, branch.change);
    for (const auto& [key, value] : branch.writes) step.report_stored(key, value);
    commit_rows(step, branch.writes, data_.last_commit_timestamp(), branch.outbox);
  }
  drop_branch(step, id);
}

void Database::install_writes(const Writes& writes, std::uint64_t writer, std::int64_t change) {
  data_.install(writes, writer);
  add_to(change_, change);
  sum_ = 0;
  for (std::uint32_t i = 1; i <= settings_.accounts; ++i)
    if (const Version* const now = data_.store().newest("a" + std::to_string(i)))
      add_to(sum_, parse_balance(now->value));
}

void Database::abort_branch(Step& step, TransactionId id, const std::string& why) {
  const auto it = branches_.find(id);
  if (it == branches_.end() || it->second.prepared) return;  // Not allowed after it has voted.
  send_to(step, it->second.coordinator,
          AccessReply{.id = id, .place = it->second.accesses, .seen = {}, .refused = why});
  drop_branch(step, id);
}

void Database::abort_for_conflict(Step& step, TransactionId id, const std::string& why) {
  if (const auto it = branches_.find(id); it != branches_.end() && !it->second.prepared)
    step.count(metrics::kConflicts);
  abort_branch(step, id, why);
}

void Database::drop_branch(Step& step, TransactionId id) {
  if (const auto it = branches_.find(id); it != branches_.end()) end_lock_wait(step, it->second);
  data_.abort(id);
  branches_.erase(id);
  step.cancel_timer(TimerKind::orphan, id);
  step.cancel_timer(TimerKind::inquire, id);
  for (const TransactionId served : locks_.release(id)) try_access(step, served);
}

}  // namespace transactions
