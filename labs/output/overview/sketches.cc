// The system of each run at each moment of an overview, as closed frames with one line of state each.
#include <algorithm>
#include <cmath>
#include <map>
#include <set>

#include "labs/output/overview/parts.h"

namespace overview {
namespace {

using outcome::Health;

// The stretch that the stage shows, but a request that looked overdue then may have been answered after all.
outcome::Outcome in_hindsight(const outcome::Account& account, core::Time at) {
  outcome::Outcome recent = account.recent(at);
  const outcome::Outcome settled = account.between(recent.from, recent.until);
  recent.user_groups = settled.user_groups;
  return recent;
}

class SketchMaker {
 public:
  SketchMaker(const timeline::Timeline& line, const diagram::SystemGraph& graph, core::Time at)
      : line_(line),
        graph_(graph),
        recent_(in_hindsight(line.account(), at)),
        nodes_(line.snapshot_at(at)) {}

  diagram::Sketch make() const {
    diagram::Sketch sketch = diagram::sketch_of(graph_);
    std::vector<Health> incoming(sketch.frames.size()), outgoing(incoming);
    for (std::size_t i = 0; i < sketch.edges.size(); ++i) {
      const auto [from, to] = sketch.edges[i];
      describe_line(from, to, sketch.lines[i]);
      incoming[to] = std::max(incoming[to], sketch.lines[i].health);
      outgoing[from] = std::max(outgoing[from], sketch.lines[i].health);
    }
    for (std::size_t i = 0; i < sketch.frames.size(); ++i) {
      diagram::Frame& frame = sketch.frames[i];
      auto [state, health] = state_of(*graph_.frames[i].front());
      // As on the stage, the frame where a failure starts takes the blame.
      if (health == Health::normal && incoming[i] > outgoing[i])
        std::tie(state, health) = std::pair("calls fail", incoming[i]);
      for (std::size_t edge = 0; edge < sketch.edges.size(); ++edge)
        if (health == Health::normal && sketch.edges[edge].from == i &&
            sketch.lines[edge].is_broken)
          std::tie(state, health) = std::pair("breaker open", Health::degraded);
      frame.subtitle = frame.status = state;
      frame.health = frame.status_health = health;
    }
    return sketch;
  }

 private:
  bool holds(std::size_t frame, const std::string& group) const {
    return std::ranges::count(graph_.frames[frame], group, &world::Group::name) > 0;
  }

  void describe_line(std::size_t from, std::size_t to, diagram::Line& line) const {
    std::uint64_t busiest = 1;
    for (const outcome::Connection& calls : recent_.connections)
      busiest = std::max(busiest, calls.calls);
    for (const outcome::Connection& calls : recent_.connections) {
      if (!holds(from, calls.caller) || !holds(to, calls.callee)) continue;
      line.health = std::max(line.health, outcome::health_of(calls.failed_share()));
      line.is_broken = line.is_broken || calls.is_breaker_open;
      line.width = std::max(
          line.width, 4 * std::sqrt(static_cast<float>(calls.calls) / static_cast<float>(busiest)));
    }
    for (const outcome::Subscription& each : recent_.subscriptions)
      if ((holds(from, each.broker) && holds(to, each.subscriber)) ||
          (holds(to, each.broker) && holds(from, each.subscriber)))
        line.health = std::max(line.health, each.health());
    // The clients of a single cluster report no calls.
    if (const outcome::Requests* const requests =
            recent_.requests_of(graph_.frames[from].front()->name);
        requests != nullptr && graph_.frames[from].front()->to.size() == 1)
      line.health = std::max(line.health, outcome::health_of(requests->failed_share()));
  }

  // The worst that can be said of it, or else the most telling.
  std::pair<std::string, Health> state_of(const world::Group& group) const {
    std::size_t count = 0, stopped = 0;
    bool is_overloaded = false;
    std::optional<double> busiest;
    std::string leader;
    for (const record::NodeInfo& node : line_.recording().header().nodes) {
      if (node.group != group.name) continue;
      const timeline::StateInterval& state = nodes_.nodes[node.id - 1].spell;
      ++count;
      stopped += !state.up || state.paused;
      if (!state.up || state.paused || node.id > recent_.nodes.size()) continue;
      is_overloaded = is_overloaded || recent_.nodes[node.id - 1].is_overloaded();
      busiest = std::max(busiest, recent_.nodes[node.id - 1].utilization);
      if (state.role != 0 && line_.recording().name(state.role) == group.kind->leading_role)
        leader = leader.empty() ? node.name : "?";
    }
    if (stopped == count) return {"down", Health::failing};
    if (const outcome::Requests* const requests = recent_.requests_of(group.name);
        requests != nullptr && group.kind->descriptor.generates_load())
      return {outcome::whole_percent(1 - requests->failed_share()) + " succeed",
              outcome::health_of(requests->failed_share())};
    if (is_overloaded) return {"overloaded", Health::failing};
    if (stopped > 0)
      return {std::to_string(stopped) + " of " + std::to_string(count) + " down", Health::degraded};
    for (const outcome::Subscription& each : recent_.subscriptions)
      if (each.subscriber == group.name && each.health() != Health::normal)
        return {compare::text_with_unit(core::to_ms(each.oldest_age), "ms") + " behind",
                each.health()};
    if (busiest) return {outcome::whole_percent(*busiest) + " busy", Health::normal};
    return {leader.size() > 1 ? leader + " leads" : "up", Health::normal};
  }

  const timeline::Timeline& line_;
  const diagram::SystemGraph& graph_;
  const outcome::Outcome recent_;
  const timeline::ClusterSnapshot nodes_;
};

// Those that are ever in trouble, and their callers up to the users.
std::set<std::string> groups_that_matter(const Overview& overview) {
  std::set<std::string> names;
  for (const RunCard& run : overview.runs)
    for (const diagram::Sketch& sketch : run.sketches)
      for (const diagram::Frame& frame : sketch.frames)
        if (frame.health != Health::normal) names.insert(frame.name);
  for (const RunCard& run : overview.runs) {
    if (run.sketches.empty()) continue;
    const diagram::Sketch& sketch = run.sketches.front();
    for (std::size_t pass = 0; pass < sketch.frames.size(); ++pass)
      for (const auto& [from, to] : sketch.edges)
        if (names.contains(sketch.frames[to].name)) names.insert(sketch.frames[from].name);
  }
  return names;
}

diagram::Sketch only_groups(const diagram::Sketch& whole, const std::set<std::string>& names) {
  diagram::Sketch part;
  std::map<std::size_t, std::size_t> new_indexes;
  for (std::size_t i = 0; i < whole.frames.size(); ++i) {
    if (!names.contains(whole.frames[i].name)) continue;
    new_indexes[i] = part.frames.size();
    part.frames.push_back(whole.frames[i]);
  }
  for (std::size_t i = 0; i < whole.edges.size(); ++i) {
    const auto [from, to] = whole.edges[i];
    if (!new_indexes.contains(from) || !new_indexes.contains(to)) continue;
    part.edges.push_back({new_indexes[from], new_indexes[to]});
    part.lines.push_back(whole.lines[i]);
  }
  return part;
}

}  // namespace

void add_sketches(const Runs& runs, const Labs& labs, Overview& overview) {
  constexpr std::size_t kMostFrames = 7;
  for (std::size_t run = 0; run < runs.size(); ++run) {
    if (!labs[run] || labs[run]->system.groups.empty()) continue;
    const diagram::SystemGraph graph = diagram::graph_of(labs[run]->system);
    for (const Moment& moment : overview.moments)
      overview.runs[run].sketches.push_back(
          SketchMaker(*runs[run]->line, graph, moment.pictured).make());
  }
  const std::set<std::string> names = groups_that_matter(overview);
  for (RunCard& run : overview.runs)
    for (diagram::Sketch& sketch : run.sketches) {
      diagram::Sketch part = only_groups(sketch, names);
      if (sketch.frames.size() <= kMostFrames || part.frames.size() < 2) continue;
      overview.groups_left_out =
          std::max(overview.groups_left_out, sketch.frames.size() - part.frames.size());
      sketch = std::move(part);
    }
}

}  // namespace overview
