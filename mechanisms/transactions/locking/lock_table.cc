#include "mechanisms/transactions/locking/lock_table.h"

#include <algorithm>
#include <set>

namespace transactions {
namespace {

// Gray and others, table 1.
constexpr bool kTogether[4][4] = {{true, true, true, false},
                                  {true, true, false, false},
                                  {true, false, true, false},
                                  {false, false, false, false}};

// Whether holding `held` covers everything that `wanted` permits.
bool covers(LockMode granted, LockMode wanted) {
  return granted == wanted || granted == LockMode::write || (wanted == LockMode::intend_read);
}

bool conflicts(const LockTable::Request& held, const LockTable::Request& wanted) {
  return held.id != wanted.id &&
         !kTogether[static_cast<int>(held.mode)][static_cast<int>(wanted.mode)];
}

}  // namespace

bool LockTable::is_compatible(const std::vector<Request>& others, const Request& wanted) {
  return std::ranges::none_of(others,
                              [&](const Request& other) { return conflicts(other, wanted); });
}

bool LockTable::lock(Id id, const std::string& resource, LockMode mode) {
  Queue& queue = queues_[resource];
  const auto its = [&](const Request& request) { return request.id == id; };
  const bool has_some = std::any_of(queue.held.begin(), queue.held.end(), its);
  if (std::any_of(queue.held.begin(), queue.held.end(), [&](const Request& request) {
        return its(request) && covers(request.mode, mode);
      }))
    return true;
  if (is_compatible(queue.held, {id, mode}) && (has_some || !fair_ || queue.waiting.empty())) {
    queue.held.push_back({id, mode});
    return true;
  }
  // An upgrade goes first: the others are waiting for this holder, so queueing behind them would
  // deadlock.
  queue.waiting.insert(has_some ? queue.waiting.begin() : queue.waiting.end(), {id, mode});
  waits_at_[id] = resource;
  return false;
}

void LockTable::grant_waiters(Queue& queue, std::vector<Id>& served) {
  for (auto it = queue.waiting.begin(); it != queue.waiting.end();) {
    if (!is_compatible(queue.held, *it)) {
      if (fair_) return;
      ++it;
      continue;
    }
    queue.held.push_back(*it);
    served.push_back(it->id);
    waits_at_.erase(it->id);
    it = queue.waiting.erase(it);
  }
}

std::vector<LockTable::Id> LockTable::release(Id id) {
  std::vector<Id> served;
  ages_.erase(id);
  waits_at_.erase(id);
  for (auto it = queues_.begin(); it != queues_.end();) {
    Queue& queue = it->second;
    const auto its = [&](const Request& request) { return request.id == id; };
    if (std::erase_if(queue.held, its) + std::erase_if(queue.waiting, its) > 0)
      grant_waiters(queue, served);
    it = queue.held.empty() && queue.waiting.empty() ? queues_.erase(it) : std::next(it);
  }
  return served;
}

std::vector<LockTable::Id> LockTable::waits_for(Id id, std::size_t most) const {
  const auto at = waits_at_.find(id);
  if (at == waits_at_.end()) return {};
  const Queue& queue = queues_.at(at->second);
  const auto place = std::find_if(queue.waiting.begin(), queue.waiting.end(),
                                  [&](const Request& request) { return request.id == id; });
  std::set<Id> blockers;
  for (const Request& holder : queue.held)
    if (conflicts(holder, *place)) blockers.insert(holder.id);
  if (fair_)
    for (auto before = queue.waiting.begin(); before != place && blockers.size() < most; ++before)
      blockers.insert(before->id);
  return {blockers.begin(), blockers.end()};
}

// A queue of n waiters has n * n / 2 edges, and all lead to its holders. So those ahead matter only
// up to the first that conflicts with every holder, and each is looked at once in a trace.
std::map<LockTable::Id, LockTable::Id> LockTable::trace_waits(Id id, std::uint64_t youngest) const {
  struct Progress {
    std::size_t visited = 0;   // From the front of the queue.
    bool is_complete = false;  // One of those leads to every holder.
  };
  std::map<const Queue*, Progress> progress;
  std::map<Id, Id> came_from;
  std::vector<Id> next{id};
  for (std::size_t i = 0; i < next.size(); ++i) {
    const Id waiter = next[i];
    if (!is_waiting(waiter)) continue;
    const Queue& queue = queues_.at(waits_at_.at(waiter));
    const auto meets_all_holders = [&](const Request& wanted) {
      return std::ranges::all_of(queue.held,
                                 [&](const Request& holder) { return conflicts(holder, wanted); });
    };
    const auto place = std::ranges::find(queue.waiting, waiter, &Request::id);
    std::set<Id> blockers;
    for (const Request& holder : queue.held)
      if (conflicts(holder, *place) && !came_from.contains(holder.id)) blockers.insert(holder.id);
    auto& [visited, is_complete] = progress[&queue];
    if (fair_ && !meets_all_holders(*place))
      for (; !is_complete && queue.waiting.begin() + visited < place; ++visited) {
        const Request& ahead = queue.waiting[visited];
        blockers.insert(ahead.id);
        is_complete = age(ahead.id) <= youngest && meets_all_holders(ahead);
      }
    for (const Id other : blockers)
      if (age(other) <= youngest && came_from.emplace(other, waiter).second) next.push_back(other);
  }
  return came_from;
}

std::vector<LockTable::Id> LockTable::find_cycle(Id id) const {
  const std::map<Id, Id> came_from = trace_waits(id);
  if (!came_from.contains(id)) return {};
  std::vector<Id> path{id};
  for (Id at = came_from.at(id); at != id; at = came_from.at(at)) path.push_back(at);
  return path;
}

std::uint64_t LockTable::age(Id id) const {
  const auto it = ages_.find(id);
  return it == ages_.end() ? id : it->second;
}

std::vector<LockTable::Id> LockTable::choose_victims(Id id, DeadlockPolicy way) const {
  const auto younger = [&](Id a, Id b) { return std::pair(age(a), a) > std::pair(age(b), b); };
  if (way == DeadlockPolicy::detect) {
    const auto cycle = find_cycle(id);
    if (cycle.empty()) return {};
    return {
        *std::max_element(cycle.begin(), cycle.end(), [&](Id a, Id b) { return younger(b, a); })};
  }
  const auto at = waits_at_.find(id);
  if (way == DeadlockPolicy::ignore || at == waits_at_.end()) return {};
  // Check every waiter: a request that jumps the queue makes the others wait for it.
  std::set<Id> victims;
  for (const Request& waiting : queues_.at(at->second).waiting)
    for (const Id other : waits_for(waiting.id)) {
      if (way == DeadlockPolicy::wound_wait && younger(other, waiting.id)) victims.insert(other);
      if (way == DeadlockPolicy::wait_die && younger(waiting.id, other)) victims.insert(waiting.id);
    }
  return {victims.begin(), victims.end()};
}

void LockTable::add_to_picture(std::vector<core::LockRow>& locks,
                               std::vector<core::WaitEdge>& waits) const {
  constexpr std::size_t kShown = 16;
  const auto label = [](const Request& request) {
    return name_of(request.id) + " " + std::string(core::name_of(request.mode));
  };
  for (const auto& [key, queue] : queues_) {
    if (locks.size() >= kShown) break;
    core::LockRow& lock = locks.emplace_back(core::LockRow{key, {}, {}});
    for (const Request& request : queue.held) lock.held.push_back(label(request));
    for (const Request& request : queue.waiting) lock.waiting.push_back(label(request));
  }
  for (const auto& [waiter, key] : waits_at_) {
    if (waits.size() >= kShown) break;
    for (const Id blocker : waits_for(waiter, kShown))
      waits.push_back({name_of(waiter), name_of(blocker)});
  }
}

}  // namespace transactions
