// The participant side of a database, which owns the keys: locks, versions, votes.
#include "mechanisms/core/text.h"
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
  return key.size() > 1 && key[0] == 'a' && key[1] != '0' && core::parse(std::string_view(key).substr(1), which) && which >= 1 &&
         which <= settings_.accounts && key == "a" + std::to_string(which);
}

void Database::restore(const Prepared& prepared) {
  Branch branch;
  branch.coordinator = prepared.coordinator, branch.age = prepared.age, branch.writer = prepared.writer;
  branch.change = prepared.change, branch.writes = prepared.writes, branch.prepared = true;
  branch.participants = prepared.participants, branch.recovering = true;
  data_.begin(prepared.id);
  locks_.begin(prepared.id, prepared.age);
  locks_.lock(prepared.id, kWhole, LockMode::intend_write);
  for (const auto& [key, value] : prepared.writes) locks_.lock(prepared.id, key, LockMode::write);
  branches_[prepared.id] = std::move(branch);
}

void Database::take(Step& step, core::NodeId from, const Operate& m) {
  auto it = branches_.find(m.id);
  if (it == branches_.end()) {
    // It was aborted here, perhaps by a crash. Starting over would lose its earlier accesses.
    if (m.place != 0) return tell(step, from, Operated{m.id, m.place, {}, roster_.names.of(roster_.self) + " has aborted it"});
    it = branches_.emplace(m.id, Branch{}).first;
    it->second.coordinator = from, it->second.age = m.age, it->second.writer = m.writer;
    data_.begin(m.id);
    locks_.begin(m.id, m.age);
  }
  Branch& branch = it->second;
  if (branch.prepared || branch.waiting || branch.accesses != m.place || m.access.of_application()) return;  // A duplicate.
  ++branch.accesses;
  branch.waiting = m.access;
  step.set_timer(Alarm::orphan, m.id, settings_.patience * 2);
  try_access(step, m.id);
}

// Whether it has all locks that it needs.
bool Database::lock(Id id, Branch& branch, const Access& access) {
  // Without snapshots, writers block only other writers, regardless of the concurrency control.
  const bool only_writers = settings_.isolation < Isolation::snapshot || settings_.write_conflicts == WriteConflicts::at_write;
  const bool locks_reads = settings_.isolation >= Isolation::snapshot && settings_.control == Control::locking;
  if (!locks_reads && !(only_writers && access.writes())) return true;
  // Keys that do not exist yet cannot be locked, so a scan locks the whole table.
  const bool whole = branch.keys_locked >= settings_.escalate_after || access.does == Does::scan;
  const LockMode mode = access.writes() ? LockMode::write : LockMode::read;
  if (whole) return locks_.lock(id, kWhole, mode);
  if (!locks_.lock(id, kWhole, access.writes() ? LockMode::intend_write : LockMode::intend_read)) return false;
  return locks_.lock(id, access.key, mode);
}

void Database::try_access(Step& step, Id id) {
  const auto it = branches_.find(id);
  if (it == branches_.end() || !it->second.waiting) return;
  Branch& branch = it->second;
  if (!lock(id, branch, *branch.waiting)) return wait(step, id);
  const Access what = *std::exchange(branch.waiting, std::nullopt);
  if (settings_.control == Control::mvcc && settings_.write_conflicts == WriteConflicts::at_write && what.writes() &&
      data_.overwritten(id, what.key))
    return abort_branch(step, id, "another transaction has changed " + what.key + " since this one began");
  ++branch.keys_locked;
  tell(step, branch.coordinator, Operated{id, branch.accesses - 1, access(id, branch, what), ""});
  if (!settings_.flaws.early_release) return;
  const auto served = locks_.release(id);
  locks_.begin(id, branch.age);
  for (const Id next : served) try_access(step, next);
}

void Database::wait(Step& step, Id id) {
  std::string whom;
  for (const Id other : locks_.waits_for(id)) whom += (whom.empty() ? "" : ", ") + name_of(other);
  step.log(name_of(id) + " waits for " + whom + " at " + branches_.at(id).waiting->key);
  if (settings_.deadlocks == Deadlocks::detect && !locks_.circle(id).empty()) step.count(metrics::kDeadlocks);
  if (settings_.deadlocks == Deadlocks::detect && roster_.peers.size() > 1) step.set_timer(Alarm::probe, id, settings_.ask_again);
  for (const Id victim : locks_.victims(id, settings_.deadlocks))
    abort_branch(step, victim,
                 settings_.deadlocks == Deadlocks::detect ? "it is the youngest in a deadlock"
                                                          : "an older transaction has the lock, or wants it");
}

Seen Database::access(Id id, Branch& branch, const Access& access) {
  Seen seen{access, false, "", 0, {}};
  const auto writer_of = [&](const Mvcc::Found& found) {
    if (found.own) return branch.writer;
    return found.dirty == 0 ? found.writer : branches_.at(found.dirty).writer;
  };
  if (access.does == Does::scan) {
    for (const auto& [key, found] : data_.scan(id, access.key)) seen.rows.push_back({key, *found.value, writer_of(found)});
    return seen;
  }
  const bool reads = access.reads();
  const Mvcc::Found found = reads ? data_.read(id, access.key) : data_.peek(id, access.key);
  if (reads && found.value) seen = {access, true, *found.value, writer_of(found), {}};
  switch (access.does) {
    case Does::put:
      data_.write(id, access.key, {Change::Does::put, access.value});
      break;
    case Does::append:
      data_.write(id, access.key, {Change::Does::append, access.value});
      break;
    case Does::add:
      data_.write(id, access.key, {Change::Does::add, access.value});
      break;
    case Does::get:
    case Does::list:
    case Does::expect:
    case Does::change:
    case Does::require:
    case Does::scan:
    case Does::at:
    case Does::rollback:
    case Does::as_of:
      return seen;
  }
  if (is_account(access.key))
    add_to(branch.change, difference(number(data_.peek(id, access.key).value.value_or("")), number(found.value.value_or(""))));
  return seen;
}

void Database::take(Step& step, core::NodeId from, const Prepare& m) {
  const auto it = branches_.find(m.id);
  if (it != branches_.end() && it->second.prepared) return tell(step, from, Vote{m.id, true});
  if (it == branches_.end() || it->second.waiting || it->second.accesses != m.accesses || !data_.conflict(m.id).empty()) {
    if (it != branches_.end()) drop_branch(step, m.id);
    return tell(step, from, Vote{m.id, false});
  }
  Branch& branch = it->second;
  branch.writes = data_.writes(m.id);
  branch.prepared = true, branch.participants = m.participants;
  if (!settings_.flaws.unlogged_votes)
    log_write(step,
              Prepared{m.id, branch.coordinator, branch.age, branch.writes, branch.writer, branch.change, branch.participants});
  step.cancel_timer(Alarm::orphan, m.id);
  step.set_timer(Alarm::inquire, m.id, settings_.ask_again);
  tell(step, from, Vote{m.id, true});
}

void Database::take(Step& step, core::NodeId from, const Decision& m) {
  const auto it = branches_.find(m.id);
  if (it != branches_.end() && it->second.coordinator != from) return;
  if (it != branches_.end() && it->second.prepared) finish_branch(step, m.id, m.commit);
  else if (it != branches_.end() && !m.commit) drop_branch(step, m.id);
  // Aborts are logged only without presumed abort.
  if (m.commit || !settings_.presumed_abort || replicated()) tell(step, from, Acknowledge{m.id});
}

// It must not decide alone, so it asks. If others can decide, it asks them to abort when the coordinator is silent.
void Database::inquire(Step& step, Id id) {
  constexpr std::uint32_t kInVain = 3;
  const auto it = branches_.find(id);
  if (it == branches_.end() || !it->second.prepared) return;
  step.set_timer(Alarm::inquire, id, settings_.ask_again);
  if (settings_.flaws.impatient_voters) return finish_branch(step, id, false);
  tell(step, it->second.coordinator, Inquire{id});
  if (++it->second.asked <= kInVain) return;
  if (replicated()) propose_abort(step, id, roster_.self);
  else if (!it->second.participants.empty()) ask_others(step, id);
}

void Database::finish_branch(Step& step, Id id, bool commit) {
  const Branch& branch = branches_.at(id);
  if (!branch.prepared) return;
  log_write(step, Finished{id, commit, data_.last() + 1});
  outcomes_.push_back({id, commit});
  if (!branch.participants.empty()) Durable::remember(ended_, id, commit);
  if (commit) {
    install(branch.writes, branch.writer, branch.change);
    for (const auto& [key, value] : branch.writes) step.stored(key, value);
  }
  drop_branch(step, id);
}

void Database::install(const Writes& writes, std::uint64_t writer, std::int64_t change) {
  data_.install(writes, writer);
  add_to(change_, change);
  sum_ = 0;
  for (std::uint32_t i = 1; i <= settings_.accounts; ++i)
    if (const Version* const now = data_.store().newest("a" + std::to_string(i))) add_to(sum_, number(now->value));
}

void Database::abort_branch(Step& step, Id id, const std::string& why) {
  const auto it = branches_.find(id);
  if (it == branches_.end() || it->second.prepared) return;  // Not allowed after it has voted.
  tell(step, it->second.coordinator, Operated{id, it->second.accesses, {}, why});
  drop_branch(step, id);
}

void Database::drop_branch(Step& step, Id id) {
  data_.abort(id);
  branches_.erase(id);
  step.cancel_timer(Alarm::orphan, id), step.cancel_timer(Alarm::inquire, id);
  for (const Id served : locks_.release(id)) try_access(step, served);
}

}  // namespace transactions
