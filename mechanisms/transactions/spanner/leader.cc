// The leader of a range: locks, timestamps, votes and decisions. Locks are kept in memory; votes
// and decisions are logged.
#include <algorithm>

#include "mechanisms/transactions/spanner/spanner.h"

namespace spanner {
namespace {

// The timestamp of a session's commit that is still in its commit wait; 0: there is none. A retry
// through another gateway is answered with that commit, so it has to wait just as long.
Timestamp unreported_commit(const LeaderState& led, const TabletState& data,
                            std::uint64_t session) {
  Timestamp latest = 0;
  for (const auto& [id, branch] : led.branches)
    if (const Outcome* const outcome =
            branch.deciding && branch.session == session ? data.outcome(id) : nullptr)
      if (outcome->commit) latest = std::max(latest, outcome->at);
  return latest;
}

void end_lock_wait(core::Step& step, Branch& branch) {
  if (const auto since = std::exchange(branch.waits_since, std::nullopt))
    step.timing(metrics::kLockWait, core::to_ms(step.now - *since));
}

}  // namespace

// Its lease says that no other leader serves this range yet (section 4.1.1).
LeaderState* Spanner::leader_state(Step& step, RangeId range) {
  const auto it = leads_.find(range);
  if (it == leads_.end() || it->second.resigned) return nullptr;
  const auto time = true_time_now(step);
  const bool valid = time && time->latest < find_tablet(range)->data().lease().until;
  return valid || settings_.flaws.keep_lease ? &it->second : nullptr;
}

// The directory may be behind: only the range itself knows whether it still has the key.
LeaderState* Spanner::leader_state(Step& step, RangeId range, const std::string& key) {
  LeaderState* const led = leader_state(step, range);
  return led != nullptr && find_tablet(range)->shape().serves_key(key) ? led : nullptr;
}

void Spanner::on_range_changed(Step& step, RangeId range) {
  Tablet* const tablet = ranges_.find(0)->find(range);
  if (tablet == nullptr || !tablet->server().is_leader()) leads_.erase(range);
  if (tablet == nullptr) return void(closed_.erase(range));
  const auto applied = tablet->take_applied();
  for (const core::Packed& command : applied)
    if (tablet->server().is_leader()) on_applied(step, range, command);
  if (!applied.empty()) serve_reads(step);
  drain_for_reshape(step, range);
}

void Spanner::renew_lease(Step& step, RangeId range) {
  const auto time = true_time_now(step);
  const auto led = leads_.find(range);
  if (!time || find_tablet(range)->shape().frozen || (led != leads_.end() && led->second.resigned))
    return;
  const consensus::AnyServer& server = find_tablet(range)->server();
  // The previous leader's last lease may be in the log, but is not known to be committed until an
  // entry of this term is.
  if (!server.is_established_leader()) return;
  const TakeLease lease = find_tablet(range)->data().lease();
  const auto length = static_cast<Timestamp>(settings_.lease.count());
  const bool own_lease = lease.term == server.term();
  if (own_lease ? lease.until < time->latest + length / 2 : lease.until < time->earliest)
    propose(step, range, TakeLease{.term = server.term(), .until = time->latest + length});
}

// The previous leader's lease has expired, so all its timestamps are in the past. Its prepared
// transactions keep their locks.
void Spanner::become_leader(Step& step, RangeId range) {
  const TabletState& data = find_tablet(range)->data();
  LeaderState& led = leads_[range];
  led.last = data.newest_timestamp();
  for (const auto& [id, prepared] : data.prepared()) {
    Branch branch;
    branch.voted = true;
    led.branches[id] = branch;
    led.open[id] = prepared.at;
    led.locks.begin(id, id);
    for (const auto& [key, value] : prepared.writes)
      led.locks.lock(id, key, transactions::LockMode::write);
    for (const auto& key : prepared.reads) led.locks.lock(id, key, transactions::LockMode::read);
  }
  step.log("serves range " + std::to_string(range));
}

void Spanner::on_applied(Step& step, RangeId range, const core::Packed& command) {
  if (const auto lease = command.as<TakeLease>();
      lease && lease->term == find_tablet(range)->server().term() && leads_.count(range) == 0)
    become_leader(step, range);
  const auto led = leads_.find(range);
  if (led == leads_.end()) return;
  if (command.as<ReleaseLease>()) return void(leads_.erase(led));
  const TabletState& data = find_tablet(range)->data();
  // The neighbor has served reads of its keys up to then.
  if (command.as<consensus::Absorb>())
    led->second.last = std::max(led->second.last, data.newest_timestamp());
  if (const auto prepare = command.as<PrepareCommand>())
    if (const auto branch = led->second.branches.find(prepare->id);
        branch != led->second.branches.end()) {
      // No: it is already known here to have aborted.
      const bool yes = data.prepared().contains(prepare->id);
      send_to(step, branch->second.gateway,
              Prepared{.id = prepare->id,
                       .key = prepare->writes.begin()->first,
                       .yes = yes,
                       .at = prepare->at,
                       .until = ~Timestamp{0},
                       .branch = branch->second.id});
      if (!yes && !branch->second.deciding) release_locks(step, range, prepare->id);
    }
  if (const auto resolve = command.as<ResolveCommand>()) {
    led->second.last = std::max(led->second.last, resolve->outcome.at);
    release_locks(step, range, resolve->id);
  }
  const auto decided = [&](TransactionId id) {
    waits_[id] = {range, step.now};
    commit_wait(step, id);
  };
  if (const auto decide = command.as<DecideCommand>()) decided(decide->id);
  if (const auto deposit = command.as<DecideDepositCommand>()) decided(deposit->id);
}

Timestamp Spanner::assign_timestamp(Step& step, RangeId range, Timestamp after) {
  const auto time = true_time_now(step);
  if (!time) return 0;
  LeaderState& led = leads_.at(range);
  const bool hybrid = settings_.clocks == ClockSource::hybrid;
  const Timestamp at = std::max(
      {hybrid ? std::max(time->middle, hybrid_ + 1) : time->latest, led.last + 1, after + 1});
  if (at >= find_tablet(range)->data().lease().until && !settings_.flaws.keep_lease) return 0;
  return led.last = at;
}

// --- Locks, held until the commit (section 4.2.1). An older transaction preempts a younger one.

void Spanner::handle(Step& step, core::NodeId from, const Lock& m) {
  const RangeId range = range_of(m.key);
  LeaderState* const led = leader_state(step, range, m.key);
  if (led == nullptr || led->change)
    return send_to(step, from, TryLater{.id = m.id, .number = m.number});
  count_load(step, m.key, false);
  const auto [it, fresh] = led->branches.try_emplace(m.id);
  Branch& branch = it->second;
  if (fresh) {
    branch.gateway = from;
    branch.id = new_id(step);
    led->locks.begin(m.id, m.age);
  }
  if (branch.waiting || branch.voted || m.number < branch.next) return;
  branch.waiting = m;
  branch.heard = step.now;
  branch.next = m.number + 1;
  if (led->locks.lock(m.id, m.key,
                      m.write ? transactions::LockMode::write : transactions::LockMode::read))
    return grant_lock(step, range, m.id);
  branch.waits_since = step.now;
  for (const TransactionId victim :
       led->locks.choose_victims(m.id, transactions::DeadlockPolicy::wound_wait))
    if (const auto other = led->branches.find(victim);
        other != led->branches.end() && !other->second.voted) {
      step.count(metrics::kConflicts);
      abort_branch(step, range, victim, "an older transaction wants its lock");
    }
}

void Spanner::grant_lock(Step& step, RangeId range, TransactionId id) {
  const auto it = leads_.at(range).branches.find(id);
  if (it == leads_.at(range).branches.end() || !it->second.waiting) return;
  end_lock_wait(step, it->second);
  const Lock lock = *std::exchange(it->second.waiting, std::nullopt);
  storage::look_up(step, lock.key);
  send_to(step, it->second.gateway,
          Locked{.id = id,
                 .number = lock.number,
                 .found = read_key(find_tablet(range)->data(), lock.key, ~Timestamp{0}),
                 .refused = "",
                 .branch = it->second.id});
}

void Spanner::abort_branch(Step& step, RangeId range, TransactionId id, const std::string& why) {
  send_to(step, leads_.at(range).branches.at(id).gateway,
          Locked{.id = id, .number = 0, .found = {}, .refused = why, .branch = 0});
  release_locks(step, range, id);
}

void Spanner::release_locks(Step& step, RangeId range, TransactionId id) {
  LeaderState& led = leads_.at(range);
  if (auto gone = led.branches.extract(id)) end_lock_wait(step, gone.mapped());
  led.open.erase(id);
  for (const TransactionId served : led.locks.release(id)) grant_lock(step, range, served);
}

// --- Two-phase commit.

void Spanner::handle(Step& step, core::NodeId from, const PrepareRequest& m) {
  const RangeId range = range_of(m.key);
  LeaderState* const led = leader_state(step, range, m.key);
  const Prepared no{
      .id = m.id, .key = m.key, .yes = false, .at = 0, .until = 0, .branch = m.branch};
  if (led == nullptr) return send_to(step, from, no);
  const TabletState& data = find_tablet(range)->data();
  const auto it = led->branches.find(m.id);
  if (it == led->branches.end() || it->second.id != m.branch || it->second.waiting)
    return send_to(step, from, no);
  if (it->second.voted) return;  // It came twice.
  const Timestamp at = m.writes.empty() ? led->last : assign_timestamp(step, range, 0);
  if (at == 0 && !m.writes.empty()) return send_to(step, from, no);
  it->second.voted = true;
  it->second.heard = step.now;
  if (m.writes.empty()) {
    // It has only read here. Those reads stay valid until others can write, which is when the lease
    // expires.
    it->second.until = data.lease().until;
    return send_to(step, from,
                   Prepared{.id = m.id,
                            .key = m.key,
                            .yes = true,
                            .at = at,
                            .until = it->second.until,
                            .branch = m.branch});
  }
  led->open[m.id] = at;
  std::vector<std::string> reads;
  for (const auto& [key, queue] : led->locks.queues())
    for (const auto& holder : queue.held)
      if (holder.id == m.id && m.writes.count(key) == 0) reads.push_back(key);
  propose(step, range,
          PrepareCommand{.id = m.id,
                         .at = at,
                         .anchor = m.anchor,
                         .writes = m.writes,
                         .writer = m.writer,
                         .reads = reads});
}

void Spanner::handle(Step& step, core::NodeId from, const CommitRequest& m) {
  const RangeId range = range_of(m.anchor);
  LeaderState* const led = leader_state(step, range, m.anchor);
  const TransactionId id = m.decide.id;
  if (led == nullptr || led->is_deciding(id)) return;
  const TabletState& data = find_tablet(range)->data();
  if (const Outcome* const outcome = data.outcome(id)) {
    // The gateway will ask again.
    if (unreported_commit(*led, data, m.decide.session) != 0) return;
    return send_to(
        step, from,
        Committed{.id = id, .outcome = *outcome, .earlier = data.cached_reply(m.decide.session)});
  }
  DecideCommand decide = m.decide;
  const auto it = led->branches.find(id);
  const bool intact = it != led->branches.end() && !it->second.waiting && it->second.id == m.branch;
  const Timestamp at = assign_timestamp(step, range, m.after);
  if (decide.outcome.commit && (!intact || at == 0 || at > m.until)) {
    decide.outcome.commit = false;
    decide.session = 0;
  }
  decide.outcome.at = at;
  Branch& branch = led->branches[id];
  branch.gateway = from;
  branch.voted = branch.deciding = true;
  branch.heard = step.now;
  branch.session = m.decide.session;
  led->open[id] = at;
  if (decide.outcome.commit && m.deposit != 0)
    propose(step, range, DecideDepositCommand{.id = id, .amount = m.deposit, .decide = decide});
  else propose(step, range, decide);
}

// Section 4.2.1: a commit is neither reported nor visible until its timestamp is in the past on
// every node.
void Spanner::commit_wait(Step& step, TransactionId id) {
  const auto waits = waits_.find(id);
  if (waits == waits_.end()) return;
  const auto [range, since] = waits->second;
  const auto led = leads_.find(range);
  if (led == leads_.end() || find_tablet(range)->data().outcome(id) == nullptr)
    return void(waits_.erase(waits));
  const TabletState& data = find_tablet(range)->data();
  const Outcome outcome = *data.outcome(id);
  const auto time = true_time_now(step);
  const auto it = led->second.branches.find(id);
  Timestamp until = outcome.commit ? outcome.at : 0;
  if (it != led->second.branches.end())
    until = std::max(until, unreported_commit(led->second, data, it->second.session));
  if (until != 0 && settings_.clocks == ClockSource::truetime && !settings_.flaws.no_commit_wait) {
    if (!time || time->earliest <= until) {
      const Timestamp left = time ? until - time->earliest + 1000 : 1'000'000;
      return step.set_timer(TimerKind::wait, id,
                            core::Duration(static_cast<core::Duration::rep>(left)));
    }
  }
  waits_.erase(waits);
  if (outcome.commit) {
    last_commit_wait_ = step.now - since;
    step.timing(metrics::kCommitWait, core::to_ms(last_commit_wait_));
  }
  if (it == led->second.branches.end()) return;
  const Branch branch = it->second;
  send_to(step, branch.gateway,
          Committed{.id = id, .outcome = outcome, .earlier = data.cached_reply(branch.session)});
  release_locks(step, range, id);
  serve_reads(step);
}

void Spanner::handle(Step& step, core::NodeId, const Finish& m) {
  const RangeId range = range_of(m.key);
  const auto led = leads_.find(range);
  if (led == leads_.end() || led->second.resigned) return;
  if (led->second.is_deciding(m.id)) return;  // It is the coordinator, and knows better.
  if (led->second.open.count(m.id) > 0)
    return void(propose(step, range, ResolveCommand{.id = m.id, .outcome = m.outcome}));
  // It has only read here. Later writes to these keys must be ordered after its commit, even if
  // this clock is behind.
  if (m.outcome.commit) led->second.last = std::max(led->second.last, m.outcome.at);
  release_locks(step, range, m.id);
}

void Spanner::handle(Step& step, core::NodeId from, const Inquire& m) {
  const RangeId range = range_of(m.anchor);
  const LeaderState* const led = leader_state(step, range, m.anchor);
  if (led == nullptr || led->is_deciding(m.id)) return;
  if (const Outcome* const outcome = find_tablet(range)->data().outcome(m.id))
    return send_to(step, from, Finish{.id = m.id, .key = m.key, .outcome = *outcome});
  // No commit was requested, and from now on none can be.
  DecideCommand decide;
  decide.id = m.id;
  propose(step, range, decide);
}

// Transactions whose gateway is silent: those that have not voted are aborted, those that have ask
// the coordinator.
void Spanner::resolve_stalled(Step& step, RangeId range) {
  const auto led = leads_.find(range);
  const auto time = true_time_now(step);
  if (led == leads_.end() || !time) return;
  const auto& prepared = find_tablet(range)->data().prepared();
  std::vector<TransactionId> gone;
  for (auto& [id, branch] : led->second.branches) {
    // The application may think between accesses to other ranges, of which this one hears nothing.
    const bool silent =
        step.now > branch.heard + 2 * settings_.attempt_timeout + 16 * settings_.pause;
    if (const auto it = prepared.find(id); it != prepared.end() && silent) {
      branch.heard = step.now;
      send_to(
          step, leader_of(it->second.anchor),
          Inquire{.id = id, .anchor = it->second.anchor, .key = it->second.writes.begin()->first});
    }
    if (branch.until != 0 ? time->earliest > branch.until : silent && !branch.voted)
      gone.push_back(id);
  }
  for (const TransactionId id : gone) release_locks(step, range, id);
  drain_for_reshape(step, range);
}

}  // namespace spanner
