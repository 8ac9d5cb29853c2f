// The dependency graph of transactions, and its cycles. A cycle means that no order of the
// transactions explains what they saw (Adya, Weak Consistency: A Generalized Theory and Optimistic
// Implementations for Distributed Transactions, 1999, chapter 4).
#pragma once
#include <cstdint>
#include <functional>
#include <vector>

namespace isolation {

enum class DependencyKind : std::uint8_t {
  ww,        // Both wrote the key, the second after the first.
  wr,        // The second read what the first wrote.
  rw,        // The first read a version that the second replaced.
  realtime,  // The first had ended before the second began.
};
constexpr std::uint8_t kind_mask(DependencyKind order) {
  return static_cast<std::uint8_t>(1u << static_cast<unsigned>(order));
}
inline constexpr std::uint8_t kWrites = kind_mask(DependencyKind::ww),
                              kReads = kWrites | kind_mask(DependencyKind::wr),
                              kAll = kReads | kind_mask(DependencyKind::rw);

struct Dependency {
  std::uint32_t from = 0, to = 0;
  DependencyKind order{};
  std::uint32_t key = 0;  // Unused for `realtime`.
  // Of rw: the first has scanned a range, and the second has added the key to it.
  bool phantom = false;
};
using Cycle = std::vector<Dependency>;  // Each begins where the one before ends.

class DependencyGraph {
 public:
  DependencyGraph(std::uint32_t nodes, std::vector<Dependency> edges);

  std::uint32_t size() const { return static_cast<std::uint32_t>(begin_.size() - 1); }
  const std::vector<Dependency>& edges() const { return edges_; }  // By `from`.
  const Dependency* begin(std::uint32_t node) const { return edges_.data() + begin_[node]; }
  const Dependency* end(std::uint32_t node) const { return edges_.data() + begin_[node + 1]; }

 private:
  std::vector<std::uint32_t> begin_;
  std::vector<Dependency> edges_;
};

// Tarjan's strongly connected components over dependencies of these kinds: nodes with the same
// number can reach each other, and a node can reach only nodes with a lower or equal number.
// `apart`: a path may not use two consecutive rw edges; each node then has two numbers, the second
// for arrivals by rw.
std::vector<std::uint32_t> strong_components(const DependencyGraph& graph, std::uint8_t orders,
                                             bool apart = false);

// Searches for the shortest cycles. Each search stops when its work budget runs out, but always
// finds a cycle if one exists.
class CycleFinder {
 public:
  explicit CycleFinder(const DependencyGraph& graph)
      : graph_(graph), visits_(graph.size() * std::size_t{2}) {}

  // A cycle with at least one `pivot` edge, and otherwise only `others`. Empty if there is none.
  Cycle find_with_edge(DependencyKind pivot, std::uint8_t others);
  // Cycles with any number of rw edges but never two in a row, which no snapshot can explain
  // (Fekete et al., Making Snapshot Isolation Serializable, 2005, theorem 2.1). `one`: the shortest
  // with exactly one rw; `more`: with several.
  struct NonadjacentRwCycles {
    Cycle one, more;
  };
  NonadjacentRwCycles find_nonadjacent_rw();
  // A cycle with two consecutive rw edges.
  Cycle find_adjacent_rw();
  // A path of these kinds that goes back in time: its last transaction ended before its first
  // began.
  Cycle find_realtime_cycle(std::uint8_t orders, const std::vector<std::uint64_t>& calls,
                            const std::vector<std::uint64_t>& ends);

 private:
  struct VisitRecord {
    std::uint32_t search = 0;
    std::uint32_t before = 0;  // The state from which it was reached.
    const Dependency* by = nullptr;
  };
  struct PathConstraints {
    std::uint8_t orders = kAll;
    bool apart = false;
    std::size_t longest = ~std::size_t{0};
  };
  // The shortest path from a node to a target; empty if there is none, or the node is itself a
  // target.
  Cycle shortest_path(std::uint32_t from, bool came_by_rw, const PathConstraints& rules,
                      const std::vector<std::uint32_t>& within,
                      const std::function<bool(std::uint32_t)>& wanted);
  bool budget_exhausted() const { return visited_ > kMaxVisited; }

  static constexpr std::size_t kMaxVisited = 20'000'000;  // Takes a second or two.
  const DependencyGraph& graph_;
  std::vector<VisitRecord> visits_;  // By node and whether it was reached by rw.
  std::vector<std::uint32_t> queue_;
  std::uint32_t search_ = 0;
  std::size_t visited_ = 0;
};

}  // namespace isolation
