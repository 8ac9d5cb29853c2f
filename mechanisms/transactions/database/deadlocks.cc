// Deadlocks across databases. Each one sees only its own edges of the wait-for graph, so a
// transaction that has waited for a while sends a probe along them (Chandy, Misra and Haas,
// Distributed Deadlock Detection, 1983). If the probe comes back, there is a cycle. Probes pass
// through older transactions only, so that exactly one member of a cycle finds it and aborts: the
// youngest (Sinha and Natarajan, A Priority Based Distributed Deadlock Detection Algorithm, 1985).
#include "mechanisms/transactions/database/database.h"

namespace transactions {

void Database::start_deadlock_probe(Step& step, TransactionId id) {
  const auto it = branches_.find(id);
  if (it == branches_.end() || !it->second.waiting || settings_.deadlocks != DeadlockPolicy::detect)
    return;
  // It may get lost, or the cycle may close later.
  step.set_timer(TimerKind::probe, id, settings_.resend);
  probe_blockers(step, {{id}, it->second.age, step.now, false});
}

// It follows its own edges at once. A message for each would swamp a database that has one hot row.
void Database::probe_blockers(Step& step, const Probe& probe) {
  const auto came_from = locks_.trace_waits(probe.path.back(), probe.age);
  for (const auto& [blocker, waiter] : came_from) {
    const bool visited =
        std::find(probe.path.begin() + 1, probe.path.end(), blocker) != probe.path.end();
    if (visited || (locks_.is_waiting(blocker) && blocker != probe.path.front())) continue;
    std::vector<TransactionId> backward{blocker};
    for (TransactionId at = waiter; at != probe.path.back(); at = came_from.at(at))
      backward.push_back(at);
    Probe next = probe;
    next.path.insert(next.path.end(), backward.rbegin(), backward.rend());
    next.to_coordinator = true;
    send_to(step, branches_.at(blocker).coordinator, next);
  }
}

void Database::handle(Step& step, core::NodeId, const Probe& m) {
  if (m.path.empty()) throw core::Malformed("a probe without a path");
  if (!m.to_coordinator) return probe_blockers(step, m);
  const auto it = running_.find(m.path.back());
  // It needs no more locks.
  if (it == running_.end() || it->second.seen.size() == it->second.accesses.size()) return;
  if (m.path.back() == m.path.front()) {
    std::string cycle;
    for (const TransactionId id : m.path) cycle += (cycle.empty() ? "" : " -> ") + name_of(id);
    step.count(metrics::kDeadlocks);
    step.count(metrics::kConflicts);
    return abort_transaction(step, m.path.front(), "a deadlock across databases, " + cycle);
  }
  ActiveTransaction& t = it->second;
  const auto [last, fresh] = t.probed.try_emplace(m.path.front(), m.started);
  // It has come by another path already.
  if (!fresh && std::exchange(last->second, m.started) == m.started) return;
  send_to(step, database_for_key(t.accesses[t.seen.size()].key, roster_.peers),
          Probe{.path = m.path, .age = m.age, .started = m.started, .to_coordinator = false});
}

}  // namespace transactions
