#include "app/window/panels/topology/cuts.h"

#include <algorithm>
#include <map>
#include <numbers>
#include <set>

#include "app/window/panels/topology/regions/region_state.h"

namespace window {
namespace {

using NodePair = std::pair<core::NodeId, core::NodeId>;

constexpr std::size_t kLongRun = 6;             // This many consecutive IDs are written as a range.
constexpr float kAroundOne = 82 / kNodeRadius;  // The curve around a single node, in its radii.

NodePair ordered_pair(core::NodeId a, core::NodeId b) {
  return a < b ? NodePair{a, b} : NodePair{b, a};
}

// A set of node pairs, lower ID first. Splitting a hundred nodes gives thousands of pairs that are
// queried repeatedly, so each is one bit.
class NodePairSet {
 public:
  explicit NodePairSet(std::size_t nodes) : nodes_(nodes) {}
  void insert(NodePair pair) {
    if (is_.empty()) is_.resize(nodes_ * nodes_);
    if (!is_[bit_index(pair)]) {
      is_[bit_index(pair)] = true;
      pairs_.push_back(pair);
    }
  }
  bool has(core::NodeId a, core::NodeId b) const {
    return !pairs_.empty() && is_[bit_index(ordered_pair(a, b))];
  }
  void erase(core::NodeId a, core::NodeId b) {
    if (!pairs_.empty()) is_[bit_index(ordered_pair(a, b))] = false;
  }
  std::vector<NodePair> remaining() const {  // In order.
    std::vector<NodePair> some;
    for (const NodePair& pair : pairs_)
      if (is_[bit_index(pair)]) some.push_back(pair);
    std::sort(some.begin(), some.end());
    return some;
  }

 private:
  std::size_t bit_index(NodePair pair) const { return (pair.first - 1) * nodes_ + pair.second - 1; }
  std::size_t nodes_;
  std::vector<bool> is_;
  std::vector<NodePair> pairs_;
};

bool contains_id(const Ids& ids, core::NodeId id) { return std::ranges::contains(ids, id); }

// How a command refers to this node: by name, or by number if an untrusted file has an unusual
// name.
std::string node_name_for_command(const record::NodeInfo& node) {
  const bool plain =
      !node.name.empty() && std::all_of(node.name.begin(), node.name.end(), [](unsigned char c) {
        return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
               c == '_' || c == '-';
      });
  return plain ? node.name : std::to_string(node.id);
}

// A group's connected components over uncut links, ordered by their lowest node.
std::vector<Ids> connected_components(const Ids& nodes, const NodePairSet& cut) {
  std::vector<Ids> parts;
  Ids left = nodes;
  std::sort(left.begin(), left.end());
  while (!left.empty()) {
    Ids part{left.front()};
    left.erase(left.begin());
    for (std::size_t i = 0; i < part.size(); ++i)
      for (auto it = left.begin(); it != left.end();) {
        if (cut.has(part[i], *it)) {
          ++it;
          continue;
        }
        part.push_back(*it);
        it = left.erase(it);
      }
    std::sort(part.begin(), part.end());
    parts.push_back(std::move(part));
  }
  return parts;
}

// For each node outside a group, the group's nodes that it is cut from.
std::map<core::NodeId, Ids> external_cuts(const ClusterLayout& places, std::size_t group,
                                          const NodePairSet& cut) {
  std::map<core::NodeId, Ids> cuts;
  for (const auto& [a, b] : cut.remaining()) {
    if (places.site_for(a).group == group && places.site_for(b).group != group)
      cuts[b].push_back(a);
    if (places.site_for(b).group == group && places.site_for(a).group != group)
      cuts[a].push_back(b);
  }
  for (auto& [node, ids] : cuts) std::sort(ids.begin(), ids.end());
  return cuts;
}

void erase_between(const Ids& a, const Ids& b, NodePairSet& pairs) {
  for (const auto x : a)
    for (const auto y : b) pairs.erase(x, y);
}

// An outside node that is cut from only one side belongs to the other side.
void assign_outside_nodes(const ClusterLayout& places, std::size_t group, Ids& a, Ids& b,
                          NodePairSet& left) {
  const Ids inner_a = a, inner_b = b;
  for (const auto& [node, from] : external_cuts(places, group, left)) {
    if (from == inner_b) {
      a.push_back(node);
      erase_between({node}, from, left);
    } else if (from == inner_a) {
      b.push_back(node);
      erase_between({node}, from, left);
    }
  }
}

// Bundles the remaining cuts between groups by the nodes they are cut from. The first side holds
// the callers.
std::map<Ids, Ids> bundle_cuts(const ClusterLayout& places, const NodePairSet& left) {
  std::map<core::NodeId, Ids> from;
  for (const auto& [a, b] : left.remaining()) {
    if (places.site_for(a).group == places.site_for(b).group) continue;
    const bool knows = places.calls(a, b);
    from[knows ? a : b].push_back(knows ? b : a);
  }
  std::map<Ids, Ids> by_other_end;
  for (auto& [node, ids] : from) {
    std::sort(ids.begin(), ids.end());
    by_other_end[ids].push_back(node);
  }
  return by_other_end;
}

// The two sides of each region whose links to the others are all cut. Takes those links from `cut`.
std::vector<std::pair<Ids, Ids>> take_isolated_regions(const ClusterLayout& places,
                                                       NodePairSet& cut) {
  const NodePairSet all = cut;
  std::vector<std::pair<Ids, Ids>> found;
  for (auto frame = places.frames.rbegin(); frame != places.frames.rend(); ++frame) {
    if (!frame->is_region()) continue;
    const Ids inside = nodes_in(places, frame->place);
    Ids outside;
    bool is_new = false, is_whole = true;
    for (core::NodeId other = 1; other <= places.site_of.size(); ++other) {
      if (contains_id(inside, other)) continue;
      outside.push_back(other);
      for (const core::NodeId id : inside) {
        if (!places.linked(id, other)) continue;
        is_new = is_new || cut.has(id, other);
        is_whole = is_whole && all.has(id, other);
      }
    }
    if (!is_new || !is_whole) continue;
    erase_between(inside, outside, cut);
    found.emplace_back(inside, outside);
  }
  return found;
}

}  // namespace

std::string format_node_list(const Nodes& nodes, Ids ids) {
  std::sort(ids.begin(), ids.end());
  std::string text;
  for (std::size_t i = 0; i < ids.size();) {
    std::size_t end = i + 1;
    while (end < ids.size() && ids[end] == ids[end - 1] + 1 &&
           nodes[ids[end] - 1].group == nodes[ids[i] - 1].group)
      ++end;
    if (end - i < kLongRun) end = i + 1;
    text += (text.empty() ? "" : " ") + node_name_for_command(nodes[ids[i] - 1]);
    if (end > i + 1) text += ".." + node_name_for_command(nodes[ids[end - 1] - 1]);
    i = end;
  }
  return text;
}

std::vector<NodePair> crossed_links(const ClusterLayout& places, const std::vector<Point>& line) {
  std::vector<NodePair> crossed;
  if (line.size() < 2) return crossed;
  Box reach{line.front(), line.front()};
  for (const Point p : line) {
    reach.least = {std::min(reach.least.x, p.x), std::min(reach.least.y, p.y)};
    reach.greatest = {std::max(reach.greatest.x, p.x), std::max(reach.greatest.y, p.y)};
  }
  const auto crosses = [&](const Route& route) {
    bool found = false;
    route.for_each_leg([&](Point from, Point to) {
      found = found || (overlap(box_around(from, to), reach) && polyline_crosses(line, from, to));
    });
    return found;
  };
  const auto add = [&](const Ids& some, const Ids& others) {
    for (const auto x : some)
      for (const auto y : others)
        if (places.linked(x, y)) crossed.push_back(ordered_pair(x, y));
  };
  for (const FrameLine& connection : places.lines)
    if (crosses(connection.route))
      add(places.line_end(connection.from), places.line_end(connection.to));
  for (std::size_t i = 0; i < places.sites.size(); ++i)
    for (std::size_t j = i + 1; j < places.sites.size(); ++j) {
      const NodeSite &a = places.sites[i], &b = places.sites[j];
      if (places.shows_link(a, b) && crosses({a.at, b.at})) add(a.nodes, b.nodes);
    }
  std::sort(crossed.begin(), crossed.end());
  crossed.erase(std::unique(crossed.begin(), crossed.end()), crossed.end());
  return crossed;
}

std::vector<NodePair> links_to_cut(const ClusterLayout& places, std::vector<NodePair> crossed) {
  const auto of_clients = [&](const NodePair& link) {
    return places.group_of(link.first).clients || places.group_of(link.second).clients;
  };
  if (!places.is_system() && !std::ranges::all_of(crossed, of_clients))
    std::erase_if(crossed, of_clients);
  return crossed;
}

std::vector<std::string> cut_commands(const Nodes& nodes, const ClusterLayout& places,
                                      const std::vector<NodePair>& crossed) {
  std::vector<std::string> commands;
  NodePairSet left(nodes.size());
  for (const NodePair& pair : crossed) left.insert(pair);
  for (std::size_t g = 0; g < places.groups.size(); ++g) {
    if (places.groups[g].clients) continue;
    auto parts = connected_components(places.groups[g].nodes, left);
    if (parts.size() < 2) continue;
    for (std::size_t i = 0; i < parts.size(); ++i)
      for (std::size_t j = i + 1; j < parts.size(); ++j) erase_between(parts[i], parts[j], left);
    if (parts.size() == 2) assign_outside_nodes(places, g, parts[0], parts[1], left);
    std::string command = "partition";
    for (std::size_t i = 0; i < parts.size(); ++i)
      command += (i > 0 ? " | " : " ") + format_node_list(nodes, parts[i]);
    commands.push_back(std::move(command));
  }
  for (const auto& [to, from] : bundle_cuts(places, left))
    commands.push_back("partition " + format_node_list(nodes, from) + " | " +
                       format_node_list(nodes, to));
  for (const auto& [a, b] : left.remaining())
    if (places.site_for(a).group == places.site_for(b).group)
      commands.push_back("partition " + format_node_list(nodes, {a}) + " | " +
                         format_node_list(nodes, {b}));
  return commands;
}

std::vector<std::string> isolate_box_commands(const Nodes& nodes, const ClusterLayout& places,
                                              const Box& band) {
  Ids inside;
  for (const NodeSite& site : places.sites)
    if (band.contains(site.at)) inside.insert(inside.end(), site.nodes.begin(), site.nodes.end());
  // The rest: the other nodes of every group with a node inside or, if only clients are inside, all
  // their upstreams.
  std::set<std::size_t> families;
  for (const auto id : inside) families.insert(places.site_for(id).group);
  Ids rest;
  for (const auto& node : nodes)
    if (!contains_id(inside, node.id) && families.count(places.site_for(node.id).group) != 0)
      rest.push_back(node.id);
  if (rest.empty())
    for (const std::size_t group : families)
      for (const std::size_t to : places.groups[group].to)
        if (families.count(to) == 0)
          rest.insert(rest.end(), places.groups[to].nodes.begin(), places.groups[to].nodes.end());
  if (inside.empty() || rest.empty()) return {};
  return {"partition " + format_node_list(nodes, inside) + " | " + format_node_list(nodes, rest)};
}

std::vector<Cut> active_cuts(const ClusterLayout& places,
                             const std::vector<timeline::LinkState>& links) {
  // (from, to) and start time, in link order.
  std::vector<std::pair<NodePair, core::Time>> one_way;
  NodePairSet left(places.site_of.size());
  for (const auto& link : links) {
    if (!link.faults.cut || !places.linked(link.from, link.to)) continue;
    one_way.push_back({{link.from, link.to}, link.since});
    left.insert(ordered_pair(link.from, link.to));
  }
  std::vector<Cut> cuts;
  if (one_way.empty()) return cuts;
  const auto since = [&](core::NodeId from, core::NodeId to, bool& is, core::Time& first) {
    const auto found =
        std::lower_bound(one_way.begin(), one_way.end(), NodePair{from, to},
                         [](const auto& entry, const NodePair& way) { return entry.first < way; });
    if (found != one_way.end() && found->first == NodePair{from, to}) {
      is = true;
      first = std::min(first, found->second);
    }
  };
  const auto add = [&](Ids a, Ids b, bool sides) {
    Cut cut{std::move(a), std::move(b), false, false, core::Time::max(), sides};
    for (const auto x : cut.a)
      for (const auto y : cut.b) {
        since(x, y, cut.a_to_b, cut.since);
        since(y, x, cut.b_to_a, cut.since);
      }
    cuts.push_back(std::move(cut));
  };
  for (const auto& [inside, outside] : take_isolated_regions(places, left))
    add(inside, outside, true);
  for (std::size_t g = 0; g < places.groups.size(); ++g) {
    if (places.groups[g].clients) continue;
    auto parts = connected_components(places.groups[g].nodes, left);
    if (parts.size() < 2) continue;
    for (std::size_t i = 0; i < parts.size(); ++i)
      for (std::size_t j = i + 1; j < parts.size(); ++j) erase_between(parts[i], parts[j], left);
    std::stable_sort(parts.begin(), parts.end(),
                     [](const Ids& x, const Ids& y) { return x.size() > y.size(); });
    if (parts.size() == 2) assign_outside_nodes(places, g, parts[1], parts[0], left);
    // Cut each smaller part from the largest. Links between two smaller parts stay cut until one is
    // healed and joins the largest.
    for (std::size_t i = 1; i < parts.size(); ++i) add(parts[i], parts[0], true);
  }
  for (const auto& [to, from] : bundle_cuts(places, left)) add(from, to, false);
  for (const auto& [a, b] : left.remaining())
    if (places.site_for(a).group == places.site_for(b).group) add({a}, {b}, false);
  return cuts;
}

std::string heal_command(const Nodes& nodes, const Cut& cut) {
  return "heal " + format_node_list(nodes, cut.a) + " | " + format_node_list(nodes, cut.b);
}

std::string cut_direction_command(const Nodes& nodes, const Cut& cut, bool a_to_b, bool b_to_a) {
  const std::string a = format_node_list(nodes, cut.a), b = format_node_list(nodes, cut.b);
  if (a_to_b && b_to_a) return "partition " + a + " | " + b;
  return a_to_b ? "partition " + a + " -> " + b : "partition " + b + " -> " + a;
}

namespace {

Point centroid(const ClusterLayout& places, const Ids& ids) {
  Point sum;
  for (const auto id : ids) sum = sum + places.site_for(id).at;
  return ids.empty() ? sum : sum * (1 / static_cast<float>(ids.size()));
}

// A side's nodes that are on the ring, in the frame of its first; all of them if none is.
Ids nodes_on_ring(const ClusterLayout& places, const Ids& ids) {
  Ids some;
  for (const auto id : ids)
    if (!places.group_of(id).clients && places.site_for(id).frame == places.site_for(ids[0]).frame)
      some.push_back(id);
  return some.empty() ? ids : some;
}

// With round corners. It begins and ends at the middle of the bottom.
std::vector<Point> curve_around(const Box& frame) {
  constexpr float kRadius = 14;
  const auto [least, greatest] = grown(frame, -kRadius);
  std::vector<Point> curve{{frame.center().x, frame.greatest.y}};
  float angle = std::numbers::pi_v<float> / 2;
  for (const Point corner :
       {Point{least.x, greatest.y}, least, Point{greatest.x, least.y}, greatest}) {
    for (const float turn : {0.0f, 0.125f, 0.25f, 0.375f, 0.5f})
      curve.push_back(corner + unit_vector(angle + turn * std::numbers::pi_v<float>) * kRadius);
    angle += std::numbers::pi_v<float> / 2;
  }
  curve.push_back(curve.front());
  return curve;
}

float normalize_angle(float angle) {
  while (angle > std::numbers::pi_v<float>) angle -= 2 * std::numbers::pi_v<float>;
  while (angle < -std::numbers::pi_v<float>) angle += 2 * std::numbers::pi_v<float>;
  return angle;
}

// A straight line between two separate sides, with its ends bent slightly towards `a`.
std::vector<Point> dividing_line(const ClusterLayout& places, const Ids& a, const Ids& b,
                                 Point moved) {
  const Point way = normalized(centroid(places, b) - centroid(places, a)), along{-way.y, way.x};
  const auto dot = [](Point p, Point q) { return p.x * q.x + p.y * q.y; };
  float near = -1e30f, far = 1e30f, low = 1e30f, high = -1e30f;
  for (const auto id : a) near = std::max(near, dot(places.site_for(id).at, way));
  for (const auto id : b) far = std::min(far, dot(places.site_for(id).at, way));
  if (near + places.node_radius > far) return {};
  for (const auto* side : {&a, &b})
    for (const auto id : *side) {
      const float at = dot(places.site_for(id).at, along);
      low = std::min(low, at);
      high = std::max(high, at);
    }
  std::vector<Point> line;
  const float half = (high - low) / 2 + 1.8f * places.node_radius, middle = (high + low) / 2;
  for (int i = -10; i <= 10; ++i) {
    const float t = static_cast<float>(i) / 10;
    line.push_back(way * ((near + far) / 2 - t * t * 0.08f * half) + along * (middle + t * half) +
                   moved);
  }
  return line;
}

}  // namespace

std::vector<Point> cut_curve(const ClusterLayout& places, const Cut& cut, Point moved) {
  if (cut.a.empty() || cut.b.empty()) return {};
  const NodeSite &first = places.site_for(cut.a[0]), &other = places.site_for(cut.b[0]);
  if (const PlaceFrame* const frame = frame_holding(places, cut.a); frame != nullptr && cut.sides)
    return curve_around(diagram::moved(frame->box, moved));
  // Its peers are in other regions, or it is the only one of them here.
  if (cut.sides && first.frame != other.frame && first.group == other.group &&
      nodes_on_ring(places, cut.a) == places.group_frames[first.frame].owner().nodes)
    return curve_around(diagram::moved(places.group_frames[first.frame].box, moved));
  if (const FrameLine* const line = places.line_between(first.frame, other.frame)) {
    const Point middle = line->route.at(0.5f) + moved;
    const Point across = right_normal(line->route.at(0.45f), line->route.at(0.55f)) * 16;
    return {middle - across, middle + across};
  }
  if (places.is_system() && first.shape != SiteShape::circle) return {};
  if (!cut.sides && cut.a.size() == 1 && cut.b.size() == 1) {
    const Point a = places.site_for(cut.a[0]).at, b = places.site_for(cut.b[0]).at;
    const Point middle = (a + b) * 0.5f + moved, across = right_normal(a, b) * 20;
    return {middle - across, middle + across};
  }
  const Ids a = nodes_on_ring(places, cut.a), b = nodes_on_ring(places, cut.b);
  const Point around = centroid(places, a);
  float rho = 0, nearest = 1e30f;
  for (const auto id : a) rho = std::max(rho, distance(around, places.site_for(id).at));
  for (const auto id : b) nearest = std::min(nearest, distance(around, places.site_for(id).at));
  if (nearest < rho + places.node_radius * 1.5f) return dividing_line(places, a, b, moved);
  const float base = kAroundOne * places.node_radius * (places.site_for(a[0]).box ? 1.5f : 1);
  const float radius = std::min((rho + nearest) / 2, rho + base);
  const float way = angle_of(centroid(places, b) - around);
  float low = 0, high = 0;
  for (const auto id : b) {
    const float off = normalize_angle(angle_of(places.site_for(id).at - around) - way);
    low = std::min(low, off);
    high = std::max(high, off);
  }
  low = std::max(low - 0.42f, -2.7f);
  high = std::min(high + 0.42f, 2.7f);
  // A curve dragged along the ring keeps facing the ring's center.
  const Point center = around + moved;
  const float looks = moved == Point{} ? way : angle_of(places.group_of(a[0]).center - center);
  std::vector<Point> curve;
  for (int i = 0; i <= 36; ++i)
    curve.push_back(center +
                    unit_vector(looks + low + (high - low) * static_cast<float>(i) / 36) * radius);
  return curve;
}

}  // namespace window
