// `locks`: who holds each lock, and who waits for it.
#include <algorithm>
#include <map>
#include <set>

#include "labs/analysis/subject/scene.h"
#include "labs/text/format.h"

namespace subject {
namespace {

struct LockClaims {
  std::vector<std::string> holders, waiters;
  bool is_disputed = false;  // Nodes disagree on who holds it.
};
using WaitsFor = std::multimap<std::string, std::string>;

// True if one of them is new.
bool add_claims(std::vector<std::string>& all, const std::vector<std::string>& claims,
                const std::string& node) {
  const std::size_t before = all.size();
  for (const std::string& claim : claims)
    if (const std::string& name = claim.empty() ? node : claim; std::ranges::count(all, name) == 0)
      all.push_back(name);
  return all.size() > before;
}

// Those who wait, through others, for themselves.
std::vector<std::string> find_deadlocked(const WaitsFor& waits) {
  std::vector<std::string> deadlocked;
  for (auto start = waits.begin(); start != waits.end(); start = waits.upper_bound(start->first)) {
    std::set<std::string> reached;
    for (std::vector<std::string> next{start->first}; !next.empty();) {
      auto [edge, end] = waits.equal_range(next.back());
      for (next.pop_back(); edge != end; ++edge)
        if (reached.insert(edge->second).second) next.push_back(edge->second);
    }
    if (reached.contains(start->first)) deadlocked.push_back(start->first);
  }
  return deadlocked;
}

Row lock_row(const std::string& name, const LockClaims& lock) {
  Row row{.name = name, .note = lock.holders.empty() ? "free" : "held"};
  if (!lock.waiters.empty()) row.note = std::to_string(lock.waiters.size()) + " waiting";
  for (const std::string& holder : lock.holders)
    row.tiles.push_back({holder, lock.is_disputed ? Tone::bad : Tone::strong, "holds",
                         holder + " holds " + name + "."});
  for (const std::string& waiter : lock.waiters)
    row.tiles.push_back({waiter, Tone::pending, "waits", waiter + " waits for " + name + "."});
  return row;
}

}  // namespace

Board locks_board(const Scene& scene) {
  std::map<std::string, LockClaims> locks;
  for (const std::string& key : scene.keys) locks.try_emplace(key);
  WaitsFor waits;
  for (const SceneNode& node : scene.nodes) {
    if (node.row.is_down) continue;
    for (const core::WaitEdge& edge : node.picture.waits) waits.emplace(edge.waiter, edge.blocker);
    for (const core::LockRow& row : node.picture.locks) {
      if (!scene.keys.empty() && !locks.contains(row.key)) continue;
      LockClaims& lock = locks[row.key.empty() ? "all keys" : row.key];
      const bool was_held = !lock.holders.empty();
      lock.is_disputed |= add_claims(lock.holders, row.held, node.row.name) && was_held;
      add_claims(lock.waiters, row.waiting, node.row.name);
    }
  }
  Board board{.summary = locks.empty() ? "No lock is held." : ""};
  const bool are_waits_reported = !waits.empty();  // A lock table knows which modes conflict.
  for (const auto& [name, lock] : locks) {
    board.rows.push_back(lock_row(name, lock));
    for (const std::string& waiter : lock.waiters)
      for (const std::string& holder : lock.holders)
        if (!are_waits_reported && waiter != holder) waits.emplace(waiter, holder);
    if (lock.is_disputed)
      board.summarize(
          "The nodes disagree on who holds \"" + name + "\": " + list_names(lock.holders) + ".",
          Tone::bad);
  }
  if (const auto deadlocked = find_deadlocked(waits); !deadlocked.empty())
    board.summarize(list_names(deadlocked) + " wait for each other.", Tone::bad);
  return board;
}

}  // namespace subject
