#include "labs/analysis/check/isolation/dependency_graph.h"

#include <algorithm>

namespace isolation {
namespace {

constexpr std::uint32_t kNone = ~std::uint32_t{0};

// States are nodes, or with `apart` nodes and whether they were reached by rw.
class Tarjan {
 public:
  Tarjan(const DependencyGraph& graph, std::uint8_t orders, bool apart)
      : graph_(graph),
        orders_(orders),
        apart_(apart),
        states_(graph.size() * std::size_t{apart ? 2u : 1u}) {}

  std::vector<std::uint32_t> run() {
    number_.assign(states_, kNone);
    low_.assign(states_, 0);
    component_.assign(states_, kNone);
    for (std::uint32_t state = 0; state < states_; ++state)
      if (number_[state] == kNone) visit(state);
    return std::move(component_);
  }

 private:
  struct Frame {
    std::uint32_t state;
    const Dependency* next;
  };
  std::uint32_t node(std::uint32_t state) const { return apart_ ? state / 2 : state; }
  // The state that this edge leads to; kNone if it cannot be taken from there.
  std::uint32_t edge_target(std::uint32_t state, const Dependency& d) const {
    if ((orders_ & kind_mask(d.order)) == 0) return kNone;
    if (!apart_) return d.to;
    const bool rw = d.order == DependencyKind::rw;
    return rw && state % 2 == 1 ? kNone : d.to * 2 + (rw ? 1 : 0);
  }
  void enter_state(std::uint32_t state) {
    number_[state] = low_[state] = count_++;
    open_.push_back(state);
    frames_.push_back({state, graph_.begin(node(state))});
  }
  void visit(std::uint32_t root) {
    enter_state(root);
    while (!frames_.empty()) {
      const std::uint32_t state = frames_.back().state;
      if (frames_.back().next != graph_.end(node(state))) {
        const std::uint32_t to = edge_target(state, *frames_.back().next++);
        if (to == kNone) continue;
        if (number_[to] == kNone) enter_state(to);
        else if (component_[to] == kNone) low_[state] = std::min(low_[state], number_[to]);
        continue;
      }
      frames_.pop_back();
      if (!frames_.empty())
        low_[frames_.back().state] = std::min(low_[frames_.back().state], low_[state]);
      if (low_[state] == number_[state]) pop_component(state);
    }
  }
  void pop_component(std::uint32_t root) {
    std::uint32_t state = kNone;
    while (state != root) {
      state = open_.back();
      open_.pop_back();
      component_[state] = components_;
    }
    ++components_;
  }

  const DependencyGraph& graph_;
  const std::uint8_t orders_;
  const bool apart_;
  const std::size_t states_;
  std::uint32_t count_ = 0, components_ = 0;
  std::vector<std::uint32_t> number_, low_, component_, open_;
  // An explicit stack, since long histories would overflow the call stack.
  std::vector<Frame> frames_;
};

void keep_shorter_cycle(Cycle& best, Cycle cycle) {
  if (!cycle.empty() && (best.empty() || cycle.size() < best.size())) best = std::move(cycle);
}

constexpr std::size_t kShortest = 2;  // No transaction depends on itself.

}  // namespace

DependencyGraph::DependencyGraph(std::uint32_t nodes, std::vector<Dependency> edges)
    : begin_(nodes + std::size_t{1}), edges_(edges.size()) {
  for (const Dependency& d : edges) ++begin_[d.from + std::size_t{1}];
  for (std::size_t i = 1; i < begin_.size(); ++i) begin_[i] += begin_[i - 1];
  auto next = begin_;
  for (const Dependency& d : edges) edges_[next[d.from]++] = d;
}

std::vector<std::uint32_t> strong_components(const DependencyGraph& graph, std::uint8_t orders,
                                             bool apart) {
  return Tarjan(graph, orders, apart).run();
}

Cycle CycleFinder::shortest_path(std::uint32_t from, bool came_by_rw, const PathConstraints& rules,
                                 const std::vector<std::uint32_t>& within,
                                 const std::function<bool(std::uint32_t)>& wanted) {
  const std::size_t states = within.size() / graph_.size();  // Of each node.
  const auto component = [&](std::uint32_t state) {
    return within[states == 2 ? state : state / 2];
  };
  const std::uint32_t start = from * 2 + (came_by_rw && rules.apart ? 1 : 0);
  ++search_;
  queue_.assign(1, start);
  visits_[start] = {search_, start, nullptr};
  std::size_t length = 1, ends = 1;  // The path length of the nodes up to `ends`.
  for (std::size_t i = 0; i < queue_.size(); ++i) {
    if (i == ends) {
      ends = queue_.size();
      ++length;
    }
    if (length > rules.longest) break;
    const std::uint32_t state = queue_[i];
    for (const Dependency* d = graph_.begin(state / 2); d != graph_.end(state / 2); ++d) {
      const bool rw = d->order == DependencyKind::rw;
      if ((rules.orders & kind_mask(d->order)) == 0 || (rules.apart && rw && state % 2 == 1))
        continue;
      const std::uint32_t to = d->to * 2 + (rules.apart && rw ? 1 : 0);
      if (visits_[to].search == search_ || (!within.empty() && component(to) != component(start)))
        continue;
      ++visited_;
      visits_[to] = {search_, state, d};
      // A path that arrived by rw must continue, because the cycle it would close starts with one.
      if (wanted(d->to) && !(rules.apart && rw)) {
        Cycle found;
        for (std::uint32_t at = to; at != start; at = visits_[at].before)
          found.push_back(*visits_[at].by);
        std::reverse(found.begin(), found.end());
        return found;
      }
      queue_.push_back(to);
    }
  }
  return {};
}

Cycle CycleFinder::find_with_edge(DependencyKind pivot, std::uint8_t others) {
  visited_ = 0;
  const auto within = strong_components(graph_, others | kind_mask(pivot));
  Cycle best;
  for (const Dependency& d : graph_.edges()) {
    if (d.order != pivot || within[d.from] != within[d.to]) continue;
    if (best.size() == kShortest || (budget_exhausted() && !best.empty())) break;
    Cycle rest = shortest_path(d.to, false,
                               {others, false, best.empty() ? ~std::size_t{0} : best.size() - 2},
                               within, [&](std::uint32_t node) { return node == d.from; });
    if (rest.empty()) continue;
    rest.insert(rest.begin(), d);
    keep_shorter_cycle(best, std::move(rest));
  }
  return best;
}

CycleFinder::NonadjacentRwCycles CycleFinder::find_nonadjacent_rw() {
  visited_ = 0;
  const auto within = strong_components(graph_, kAll, true);
  NonadjacentRwCycles best;
  for (const Dependency& d : graph_.edges()) {
    if (d.order != DependencyKind::rw ||
        within[d.from * std::size_t{2}] != within[d.to * std::size_t{2} + 1])
      continue;
    if (best.one.size() == kShortest ||
        (budget_exhausted() && !(best.one.empty() && best.more.empty())))
      break;
    Cycle rest = shortest_path(d.to, true, {kAll, true}, within,
                               [&](std::uint32_t node) { return node == d.from; });
    if (rest.empty()) continue;
    const bool more = std::any_of(rest.begin(), rest.end(), [](const Dependency& dependency) {
      return dependency.order == DependencyKind::rw;
    });
    rest.insert(rest.begin(), d);
    keep_shorter_cycle(more ? best.more : best.one, std::move(rest));
  }
  return best;
}

Cycle CycleFinder::find_adjacent_rw() {
  visited_ = 0;
  const auto within = strong_components(graph_, kAll);
  Cycle best;
  for (const Dependency& first : graph_.edges()) {
    if (first.order != DependencyKind::rw || within[first.from] != within[first.to]) continue;
    for (const Dependency* second = graph_.begin(first.to); second != graph_.end(first.to);
         ++second) {
      if (second->order != DependencyKind::rw || within[second->to] != within[first.to]) continue;
      if (best.size() == kShortest || (budget_exhausted() && !best.empty())) return best;
      Cycle rest;
      if (second->to != first.from) {
        rest = shortest_path(second->to, false,
                             {kAll, false, best.empty() ? ~std::size_t{0} : best.size() - 2},
                             within, [&](std::uint32_t node) { return node == first.from; });
        if (rest.empty()) continue;
      }
      rest.insert(rest.begin(), {first, *second});
      keep_shorter_cycle(best, std::move(rest));
    }
  }
  return best;
}

Cycle CycleFinder::find_realtime_cycle(std::uint8_t orders, const std::vector<std::uint64_t>& calls,
                                       const std::vector<std::uint64_t>& ends) {
  visited_ = 0;
  // Two real-time edges in a cycle can always be reduced to one (if u1 < v1 and u2 < v2, then u1 <
  // v2 or u2 < v1). So one is enough, and the earliest reachable end shows whether there is any.
  const auto within = strong_components(graph_, orders);
  const std::uint32_t count =
      within.empty() ? 0 : *std::max_element(within.begin(), within.end()) + 1;
  std::vector<std::uint64_t> earliest(count, ~std::uint64_t{0});
  std::vector<std::uint32_t> nodes(graph_.size());
  for (std::uint32_t i = 0; i < graph_.size(); ++i) {
    nodes[i] = i;
    earliest[within[i]] = std::min(earliest[within[i]], ends[i]);
  }
  std::stable_sort(nodes.begin(), nodes.end(),
                   [&](auto a, auto b) { return within[a] < within[b]; });
  for (const std::uint32_t node : nodes)
    for (const Dependency* d = graph_.begin(node); d != graph_.end(node); ++d)
      if ((orders & kind_mask(d->order)) != 0)
        earliest[within[node]] = std::min(earliest[within[node]], earliest[within[d->to]]);
  Cycle best;
  for (std::uint32_t node = 0; node < graph_.size(); ++node) {
    if (earliest[within[node]] >= calls[node]) continue;
    if (best.size() == kShortest || (budget_exhausted() && !best.empty())) break;
    Cycle rest = shortest_path(node, false,
                               {orders, false, best.empty() ? ~std::size_t{0} : best.size() - 2},
                               {}, [&](std::uint32_t to) { return ends[to] < calls[node]; });
    if (rest.empty()) continue;
    rest.push_back({rest.back().to, node, DependencyKind::realtime, 0});
    keep_shorter_cycle(best, std::move(rest));
  }
  return best;
}

}  // namespace isolation
