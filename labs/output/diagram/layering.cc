#include "labs/output/diagram/layering.h"

#include <algorithm>
#include <functional>
#include <numeric>

#include "mechanisms/core/rng.h"

namespace diagram {
namespace {

using Vertices = std::vector<std::size_t>;

// Turns the edges around that lead back to a box on the current path of a depth-first search.
std::vector<Edge> without_cycles(std::size_t boxes, std::vector<Edge> edges) {
  enum class Visit { not_yet, on_path, done };
  std::vector<Visit> visits(boxes, Visit::not_yet);
  std::vector<bool> closes_cycle(edges.size());
  const std::function<void(std::size_t)> search = [&](std::size_t box) {
    if (visits[box] != Visit::not_yet) return;
    visits[box] = Visit::on_path;
    for (std::size_t i = 0; i < edges.size(); ++i) {
      if (edges[i].from != box) continue;
      closes_cycle[i] = visits[edges[i].to] == Visit::on_path;
      search(edges[i].to);
    }
    visits[box] = Visit::done;
  };
  for (std::size_t box = 0; box < boxes; ++box)
    if (std::ranges::count(edges, box, &Edge::to) == 0) search(box);
  for (std::size_t box = 0; box < boxes; ++box) search(box);
  for (std::size_t i = 0; i < edges.size(); ++i)
    if (closes_cycle[i]) std::swap(edges[i].from, edges[i].to);
  return edges;
}

// Each box follows its last caller. One with more edges out than in then moves up to its first
// callee, which shortens more edges than it lengthens.
Vertices assign_ranks(std::size_t boxes, const std::vector<Edge>& edges) {
  Vertices ranks(boxes);
  for (std::size_t round = 0; round < boxes; ++round)
    for (const Edge& edge : edges) ranks[edge.to] = std::max(ranks[edge.to], ranks[edge.from] + 1);
  Vertices last_first(boxes);
  std::iota(last_first.begin(), last_first.end(), 0);
  std::ranges::stable_sort(last_first, std::greater{}, [&](std::size_t box) { return ranks[box]; });
  for (const std::size_t box : last_first) {
    if (std::ranges::count(edges, box, &Edge::from) <= std::ranges::count(edges, box, &Edge::to))
      continue;
    ranks[box] = boxes;
    for (const Edge& edge : edges)
      if (edge.from == box) ranks[box] = std::min(ranks[box], ranks[edge.to] - 1);
  }
  return ranks;
}

Layering with_lanes(Vertices ranks, const std::vector<Edge>& edges) {
  Layering layering;
  for (const Edge& edge : edges) {
    Vertices& chain = layering.chains.emplace_back(Vertices{edge.from});
    for (std::size_t rank = ranks[edge.from] + 1; rank < ranks[edge.to]; ++rank) {
      chain.push_back(ranks.size());
      ranks.push_back(rank);
    }
    chain.push_back(edge.to);
  }
  layering.before.resize(ranks.size());
  layering.after.resize(ranks.size());
  for (const Vertices& chain : layering.chains)
    for (std::size_t i = 1; i < chain.size(); ++i) {
      layering.before[chain[i]].push_back(chain[i - 1]);
      layering.after[chain[i - 1]].push_back(chain[i]);
    }
  layering.layers.resize(ranks.empty() ? 0 : std::ranges::max(ranks) + 1);
  for (std::size_t vertex = 0; vertex < ranks.size(); ++vertex)
    layering.layers[ranks[vertex]].push_back(vertex);
  return layering;
}

// Reorders the layers of one layering.
class CrossingReducer {
 public:
  explicit CrossingReducer(Layering& layering)
      : layering_(layering), positions_(layering.before.size()) {
    for (const Vertices& layer : layering.layers) note_positions(layer);
    layering_.crossings = count_crossings();
  }

  // Sorts each layer by the mean position of its neighbors on one side, and then swaps neighbors.
  void sweep(bool forward) {
    const std::size_t count = layering_.layers.size();
    for (std::size_t i = 0; i < count; ++i)
      sort_by_barycenter(layering_.layers[forward ? i : count - 1 - i],
                         forward ? layering_.before : layering_.after);
    while (swap_neighbors()) continue;
    layering_.crossings = count_crossings();
  }

 private:
  void note_positions(const Vertices& layer) {
    for (std::size_t i = 0; i < layer.size(); ++i) positions_[layer[i]] = i;
  }

  void sort_by_barycenter(Vertices& layer, const std::vector<Vertices>& neighbors) {
    std::ranges::stable_sort(layer, {}, [&](std::size_t vertex) {
      if (neighbors[vertex].empty()) return static_cast<double>(positions_[vertex]);
      std::size_t sum = 0;
      for (const std::size_t other : neighbors[vertex]) sum += positions_[other];
      return static_cast<double>(sum) / static_cast<double>(neighbors[vertex].size());
    });
    note_positions(layer);
  }

  // Among the edges of two vertices of a layer, on one side, if `upper` comes first.
  std::size_t crossings_of(std::size_t upper, std::size_t lower,
                           const std::vector<Vertices>& neighbors) const {
    std::size_t count = 0;
    for (const std::size_t a : neighbors[upper])
      for (const std::size_t b : neighbors[lower]) count += positions_[a] > positions_[b];
    return count;
  }

  bool swap_neighbors() {
    const auto cost = [&](std::size_t upper, std::size_t lower) {
      return crossings_of(upper, lower, layering_.before) +
             crossings_of(upper, lower, layering_.after);
    };
    bool has_swapped = false;
    for (Vertices& layer : layering_.layers)
      for (std::size_t i = 1; i < layer.size(); ++i) {
        if (cost(layer[i], layer[i - 1]) >= cost(layer[i - 1], layer[i])) continue;
        std::swap(positions_[layer[i - 1]], positions_[layer[i]]);
        std::swap(layer[i - 1], layer[i]);
        has_swapped = true;
      }
    return has_swapped;
  }

  std::size_t count_crossings() const {
    std::size_t count = 0;
    for (const Vertices& layer : layering_.layers)
      for (std::size_t i = 0; i < layer.size(); ++i)
        for (std::size_t j = i + 1; j < layer.size(); ++j)
          count += crossings_of(layer[i], layer[j], layering_.after);
    return count;
  }

  Layering& layering_;
  Vertices positions_;  // By vertex: its place in its layer.
};

}  // namespace

// The first attempt starts from the order in which the boxes are given, which a reader expects. The
// others start from random orders, to get out of a local minimum.
Layering make_layering(std::size_t boxes, const std::vector<Edge>& edges) {
  constexpr std::size_t kSweeps = 6, kMaxAttempts = 40, kEffort = 2000;
  const std::vector<Edge> acyclic = without_cycles(boxes, edges);
  Layering trial = with_lanes(assign_ranks(boxes, acyclic), acyclic);
  const std::size_t attempts = std::min(kMaxAttempts, 1 + kEffort / (trial.before.size() + 1));
  Layering best;
  core::Rng rng(1);
  for (std::size_t attempt = 0; attempt < attempts; ++attempt) {
    CrossingReducer reducer(trial);
    if (attempt == 0) best = trial;
    for (std::size_t sweep = 0; sweep < kSweeps && best.crossings > 0; ++sweep) {
      reducer.sweep(sweep % 2 == 0);
      if (trial.crossings < best.crossings) best = trial;
    }
    if (best.crossings == 0) break;
    for (Vertices& layer : trial.layers)
      for (std::size_t i = layer.size(); i > 1; --i) std::swap(layer[i - 1], layer[rng.below(i)]);
  }
  return best;
}

}  // namespace diagram
