// The leader of a range: locks, timestamps, votes and decisions. Locks are kept in memory; votes and decisions are logged.
#include <algorithm>

#include "mechanisms/transactions/spanner/spanner.h"

namespace spanner {
namespace {

// The timestamp of a session's commit that is still in its commit wait; 0: there is none. A retry through another gateway is
// answered with that commit, so it has to wait just as long.
Timestamp unreported_commit(const Lead& led, const TabletState& data, std::uint64_t session) {
  Timestamp latest = 0;
  for (const auto& [id, branch] : led.branches)
    if (const Outcome* const outcome = branch.deciding && branch.session == session ? data.outcome(id) : nullptr)
      if (outcome->commit) latest = std::max(latest, outcome->at);
  return latest;
}

}  // namespace

// Its lease says that no other leader serves this range yet (section 4.1.1).
Lead* Spanner::serving(Step& step, RangeId range) {
  const auto it = leads_.find(range);
  if (it == leads_.end() || it->second.resigned) return nullptr;
  const auto time = now(step);
  const bool valid = time && time->latest < copy(range)->data().lease().until;
  return valid || settings_.flaws.keep_lease ? &it->second : nullptr;
}

// The directory may be behind: only the range itself knows whether it still has the key.
Lead* Spanner::serving(Step& step, RangeId range, const std::string& key) {
  Lead* const led = serving(step, range);
  return led != nullptr && copy(range)->shape().serves(key) ? led : nullptr;
}

void Spanner::on_range(Step& step, RangeId range) {
  Tablet* const tablet = ranges_.find(0)->find(range);
  if (tablet == nullptr || !tablet->server().leads()) leads_.erase(range);
  if (tablet == nullptr) return void(closed_.erase(range));
  const auto applied = tablet->take_applied();
  for (const core::Packed& command : applied)
    if (tablet->server().leads()) on_applied(step, range, command);
  if (!applied.empty()) serve_reads(step);
  drain(step, range);
}

void Spanner::renew_lease(Step& step, RangeId range) {
  const auto time = now(step);
  const auto led = leads_.find(range);
  if (!time || copy(range)->shape().frozen || (led != leads_.end() && led->second.resigned)) return;
  const consensus::AnyServer& server = copy(range)->server();
  // The previous leader's last lease may be in the log, but is not known to be committed until an entry of this term is.
  if (!server.established()) return;
  const TakeLease lease = copy(range)->data().lease();
  const auto length = static_cast<Timestamp>(settings_.lease.count());
  const bool own = lease.term == server.term();
  if (own ? lease.until < time->latest + length / 2 : lease.until < time->earliest)
    propose(step, range, TakeLease{server.term(), time->latest + length});
}

// The previous leader's lease has expired, so all its timestamps are in the past. Its prepared transactions keep their locks.
void Spanner::lead(Step& step, RangeId range) {
  const TabletState& data = copy(range)->data();
  Lead& led = leads_[range];
  led.last = data.newest();
  for (const auto& [id, prepared] : data.prepared()) {
    Branch branch;
    branch.voted = true;
    led.branches[id] = branch;
    led.open[id] = prepared.at;
    led.locks.begin(id, id);
    for (const auto& [key, value] : prepared.writes) led.locks.lock(id, key, transactions::LockMode::write);
    for (const auto& key : prepared.reads) led.locks.lock(id, key, transactions::LockMode::read);
  }
  step.log("serves range " + std::to_string(range));
}

void Spanner::on_applied(Step& step, RangeId range, const core::Packed& command) {
  if (const auto lease = command.as<TakeLease>();
      lease && lease->term == copy(range)->server().term() && leads_.count(range) == 0)
    lead(step, range);
  const auto led = leads_.find(range);
  if (led == leads_.end()) return;
  if (command.as<Resign>()) return void(leads_.erase(led));
  const TabletState& data = copy(range)->data();
  // The neighbour has served reads of its keys up to then.
  if (command.as<consensus::Absorb>()) led->second.last = std::max(led->second.last, data.newest());
  if (const auto prepare = command.as<Prepare>())
    if (const auto branch = led->second.branches.find(prepare->id); branch != led->second.branches.end()) {
      const bool yes = data.prepared().contains(prepare->id);  // No: it is already known here to have aborted.
      tell(step, branch->second.gateway,
           Prepared{prepare->id, prepare->writes.begin()->first, yes, prepare->at, ~Timestamp{0}, branch->second.id});
      if (!yes && !branch->second.deciding) release(step, range, prepare->id);
    }
  if (const auto resolve = command.as<Resolve>()) {
    led->second.last = std::max(led->second.last, resolve->outcome.at);
    release(step, range, resolve->id);
  }
  const auto decided = [&](Id id) {
    waits_[id] = {range, step.now};
    commit_wait(step, id);
  };
  if (const auto decide = command.as<Decide>()) decided(decide->id);
  if (const auto deposit = command.as<Deposit>()) decided(deposit->id);
}

Timestamp Spanner::assign(Step& step, RangeId range, Timestamp after) {
  const auto time = now(step);
  if (!time) return 0;
  Lead& led = leads_.at(range);
  const bool hybrid = settings_.clocks == Clocks::hybrid;
  const Timestamp at = std::max({hybrid ? std::max(time->middle, hybrid_ + 1) : time->latest, led.last + 1, after + 1});
  if (at >= copy(range)->data().lease().until && !settings_.flaws.keep_lease) return 0;
  return led.last = at;
}

// --- Locks, held until the commit (section 4.2.1). An older transaction preempts a younger one.

void Spanner::take(Step& step, core::NodeId from, const Lock& m) {
  const RangeId range = range_of(m.key);
  Lead* const led = serving(step, range, m.key);
  if (led == nullptr || led->change) return tell(step, from, TryLater{m.id, m.number});
  count_load(step, m.key, false);
  const auto [it, fresh] = led->branches.try_emplace(m.id);
  Branch& branch = it->second;
  if (fresh) branch.gateway = from, branch.id = new_id(step), led->locks.begin(m.id, m.age);
  if (branch.waiting || branch.voted || m.number < branch.next) return;
  branch.waiting = m, branch.heard = step.now, branch.next = m.number + 1;
  if (led->locks.lock(m.id, m.key, m.write ? transactions::LockMode::write : transactions::LockMode::read))
    return grant(step, range, m.id);
  for (const Id victim : led->locks.victims(m.id, transactions::Deadlocks::wound_wait))
    if (const auto other = led->branches.find(victim); other != led->branches.end() && !other->second.voted)
      abort(step, range, victim, "an older transaction wants its lock");
}

void Spanner::grant(Step& step, RangeId range, Id id) {
  const auto it = leads_.at(range).branches.find(id);
  if (it == leads_.at(range).branches.end() || !it->second.waiting) return;
  const Lock lock = *std::exchange(it->second.waiting, std::nullopt);
  tell(step, it->second.gateway, Locked{id, lock.number, copy(range)->data().read(lock.key, ~Timestamp{0}), "", it->second.id});
}

void Spanner::abort(Step& step, RangeId range, Id id, const std::string& why) {
  tell(step, leads_.at(range).branches.at(id).gateway, Locked{id, 0, {}, why, 0});
  release(step, range, id);
}

void Spanner::release(Step& step, RangeId range, Id id) {
  Lead& led = leads_.at(range);
  led.branches.erase(id), led.open.erase(id);
  for (const Id served : led.locks.release(id)) grant(step, range, served);
}

// --- Two-phase commit.

void Spanner::take(Step& step, core::NodeId from, const AskPrepare& m) {
  const RangeId range = range_of(m.key);
  Lead* const led = serving(step, range, m.key);
  const Prepared no{m.id, m.key, false, 0, 0, m.branch};
  if (led == nullptr) return tell(step, from, no);
  const TabletState& data = copy(range)->data();
  const auto it = led->branches.find(m.id);
  if (it == led->branches.end() || it->second.id != m.branch || it->second.waiting) return tell(step, from, no);
  if (it->second.voted) return;  // It came twice.
  const Timestamp at = m.writes.empty() ? led->last : assign(step, range, 0);
  if (at == 0 && !m.writes.empty()) return tell(step, from, no);
  it->second.voted = true, it->second.heard = step.now;
  if (m.writes.empty()) {
    // It has only read here. Those reads stay valid until others can write, which is when the lease expires.
    it->second.until = data.lease().until;
    return tell(step, from, Prepared{m.id, m.key, true, at, it->second.until, m.branch});
  }
  led->open[m.id] = at;
  std::vector<std::string> reads;
  for (const auto& [key, queue] : led->locks.queues())
    for (const auto& held : queue.held)
      if (held.id == m.id && m.writes.count(key) == 0) reads.push_back(key);
  propose(step, range, Prepare{m.id, at, m.anchor, m.writes, m.writer, reads});
}

void Spanner::take(Step& step, core::NodeId from, const AskCommit& m) {
  const RangeId range = range_of(m.anchor);
  Lead* const led = serving(step, range, m.anchor);
  const Id id = m.decide.id;
  if (led == nullptr || led->decides(id)) return;
  const TabletState& data = copy(range)->data();
  if (const Outcome* const outcome = data.outcome(id)) {
    if (unreported_commit(*led, data, m.decide.session) != 0) return;  // The gateway will ask again.
    return tell(step, from, Committed{id, *outcome, data.answer(m.decide.session)});
  }
  Decide decide = m.decide;
  const auto it = led->branches.find(id);
  const bool intact = it != led->branches.end() && !it->second.waiting && it->second.id == m.branch;
  const Timestamp at = assign(step, range, m.after);
  if (decide.outcome.commit && (!intact || at == 0 || at > m.until)) decide.outcome.commit = false, decide.session = 0;
  decide.outcome.at = at;
  Branch& branch = led->branches[id];
  branch.gateway = from, branch.voted = branch.deciding = true, branch.heard = step.now;
  branch.session = m.decide.session;
  led->open[id] = at;
  if (decide.outcome.commit && m.deposit != 0) propose(step, range, Deposit{id, m.deposit, decide});
  else propose(step, range, decide);
}

// Section 4.2.1: a commit is neither reported nor visible until its timestamp is in the past on every node.
void Spanner::commit_wait(Step& step, Id id) {
  const auto waits = waits_.find(id);
  if (waits == waits_.end()) return;
  const auto [range, since] = waits->second;
  const auto led = leads_.find(range);
  if (led == leads_.end() || copy(range)->data().outcome(id) == nullptr) return void(waits_.erase(waits));
  const TabletState& data = copy(range)->data();
  const Outcome outcome = *data.outcome(id);
  const auto time = now(step);
  const auto it = led->second.branches.find(id);
  Timestamp until = outcome.commit ? outcome.at : 0;
  if (it != led->second.branches.end()) until = std::max(until, unreported_commit(led->second, data, it->second.session));
  if (until != 0 && settings_.clocks == Clocks::truetime && !settings_.flaws.no_commit_wait) {
    if (!time || time->earliest <= until) {
      const Timestamp left = time ? until - time->earliest + 1000 : 1'000'000;
      return step.set_timer(Alarm::wait, id, core::Duration(static_cast<core::Duration::rep>(left)));
    }
  }
  waits_.erase(waits);
  if (outcome.commit) step.timing(metrics::kCommitWait, core::in_ms(step.now - since));
  if (it == led->second.branches.end()) return;
  const Branch branch = it->second;
  tell(step, branch.gateway, Committed{id, outcome, data.answer(branch.session)});
  release(step, range, id);
  serve_reads(step);
}

void Spanner::take(Step& step, core::NodeId, const Finish& m) {
  const RangeId range = range_of(m.key);
  const auto led = leads_.find(range);
  if (led == leads_.end() || led->second.resigned) return;
  if (led->second.decides(m.id)) return;  // It is the coordinator, and knows better.
  if (led->second.open.count(m.id) > 0) return void(propose(step, range, Resolve{m.id, m.outcome}));
  // It has only read here. Later writes to these keys must be ordered after its commit, even if this clock is behind.
  if (m.outcome.commit) led->second.last = std::max(led->second.last, m.outcome.at);
  release(step, range, m.id);
}

void Spanner::take(Step& step, core::NodeId from, const Inquire& m) {
  const RangeId range = range_of(m.anchor);
  const Lead* const led = serving(step, range, m.anchor);
  if (led == nullptr || led->decides(m.id)) return;
  if (const Outcome* const outcome = copy(range)->data().outcome(m.id)) return tell(step, from, Finish{m.id, m.key, *outcome});
  // No commit was requested, and from now on none can be.
  Decide decide;
  decide.id = m.id;
  propose(step, range, decide);
}

// Transactions whose gateway is silent: those that have not voted are aborted, those that have ask the coordinator.
void Spanner::look_after(Step& step, RangeId range) {
  const auto led = leads_.find(range);
  const auto time = now(step);
  if (led == leads_.end() || !time) return;
  const auto& prepared = copy(range)->data().prepared();
  std::vector<Id> gone;
  for (auto& [id, branch] : led->second.branches) {
    // The application may think between accesses to other ranges, of which this one hears nothing.
    const bool silent = step.now > branch.heard + 2 * settings_.patience + 16 * settings_.pause;
    if (const auto it = prepared.find(id); it != prepared.end() && silent) {
      branch.heard = step.now;
      tell(step, leader_of(it->second.anchor), Inquire{id, it->second.anchor, it->second.writes.begin()->first});
    }
    if (branch.until != 0 ? time->earliest > branch.until : silent && !branch.voted) gone.push_back(id);
  }
  for (const Id id : gone) release(step, range, id);
  drain(step, range);
}

}  // namespace spanner
