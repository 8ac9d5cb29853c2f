// Builds the drawing of each node from its role, its insides and its problems.
#include <cmath>
#include <map>
#include <tuple>
#include <utility>

#include "app/window/panels/settings/values.h"
#include "app/window/panels/topology/badges.h"
#include "app/window/panels/topology/build_drawing.h"
#include "app/window/panels/topology/node_health.h"
#include "app/window/panels/topology/text/node_label.h"
#include "app/window/panels/topology/text/stage_tooltips.h"
#include "app/window/widgets/charts.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/text/format.h"

namespace window {
namespace {

using core::Duration;

constexpr std::size_t kSquares = 8;
constexpr std::size_t kMaxSaid = 30;  // With more nodes, log lines would overlap.

std::string number_to_setting(core::BytesView body) { return {body.begin(), body.end()}; }

// Group-wide facts that each node is compared with.
struct GroupSummary {
  std::size_t nodes = 0;
  double epoch = 0;
  std::uint64_t last = 0;
  std::map<record::NameId, std::size_t> roles{};  // Nodes per role.
  std::map<std::string, std::uint64_t> writes{};  // The highest count on any node, per key.
};

struct NodeDetails {
  const core::Picture* picture;  // The node's insides.
  std::string role;
};

// Whether the name has room between the node's outer side and the edge of the stage.
bool fits_beside(const DrawnNode& node, const Box& window) {
  const float room = node.outer_left ? node.at.x - window.least.x : window.greatest.x - node.at.x;
  return node.radius + px(5) + text_size(node.name, ui().fonts.small).x <= room;
}

bool has_fault(const timeline::NodeFaults& faults) {
  return faults.skew != Duration{} || faults.drift_ppm != 0 || faults.slow != Duration{} ||
         faults.cpu_divisor != 1 || !faults.disk.empty() || !faults.lie.empty();
}

std::vector<LogEntryState> log_squares(const core::LogTail& log, const GroupSummary& facts,
                                       bool stale) {
  std::vector<LogEntryState> squares;
  // Align all logs at the same entry so that missing ones are visible. A log that is further behind
  // shows its own last entries.
  const std::uint64_t top =
      std::max<std::uint64_t>(facts.last < log.last + kSquares ? facts.last : log.last, kSquares);
  for (std::uint64_t i = top - kSquares + 1; i <= top; ++i) {
    if (i > log.last) squares.push_back(LogEntryState::missing);
    else if (i <= log.commit) squares.push_back(LogEntryState::committed);
    else squares.push_back(stale ? LogEntryState::outdated : LogEntryState::appended);
  }
  return squares;
}

// Shows only notable keys, or all if there are few.
void add_notable_keys(const core::KeysSummary& keys, const GroupSummary& facts, DrawnNode& node) {
  const bool few = keys.newest.size() == keys.count;
  for (const auto& item : keys.newest) {
    const auto most = facts.writes.find(item.key);
    const bool older = most != facts.writes.end() && item.writes < most->second;
    const auto state = item.values.size() > 1 ? DrawnKey::State::siblings
                       : older                ? DrawnKey::State::older
                                              : DrawnKey::State::newest;
    if (few || state != DrawnKey::State::newest)
      node.keys.push_back({item.key, state, item.values.size()});
  }
  std::sort(node.keys.begin(), node.keys.end(), [](const DrawnKey& a, const DrawnKey& b) {
    return std::tie(b.state, a.name) < std::tie(a.state, b.name);
  });
  if (!few)
    node.words = strings::format_count(keys.count, "key") +
                 (keys.hottest.empty() ? "" : " \u00b7 top: " + keys.hottest);
}

std::vector<DrawnTimerRing> timer_rings(const RunView& view, const NameCache& names,
                                        const timeline::NodeSnapshot& moment) {
  std::vector<DrawnTimerRing> rings;
  for (const auto& ring : moment.rings) {
    const Duration whole = ring.due - ring.set, left = ring.due - view.at;
    if (whole <= Duration{} || left < Duration{}) continue;
    const auto part =
        static_cast<float>(static_cast<double>(left.count()) / static_cast<double>(whole.count()));
    rings.push_back({names.at(ring.timer).text, std::clamp(part, 0.0f, 1.0f), left, whole});
  }
  // The longest timer goes outermost. A node with a timer per peer shows the three longest.
  std::sort(rings.begin(), rings.end(),
            [](const DrawnTimerRing& a, const DrawnTimerRing& b) { return a.whole > b.whole; });
  if (rings.size() > 3) rings.resize(3);
  return rings;
}

void add_last_note(const RunView& view, const timeline::NodeSnapshot& moment, DrawnNode& node) {
  if (moment.said >= view.run.size()) return;
  const auto row = view.run.at(moment.said);
  const double stays = static_cast<double>(fade_duration(view).count()) * 2.5;
  const double age = static_cast<double>((view.at - row.event.at).count());
  if (age < 0 || age > stays) return;
  node.said_bad = row.event.kind != record::EventKind::note;
  node.said = number_to_setting(row.body);
  if (row.event.kind == record::EventKind::crash && node.said.empty()) node.said = "crashed";
  node.said_strength = static_cast<float>(std::min(1.0, 2 * (1 - age / stays)));
}

// The number of sessions that a client node represents.
std::string sessions_per_client(const RunView& view, const std::string& group) {
  for (const auto& item : view.lab.system.groups)
    if (item.name == group)
      for (const auto& [name, value] : item.settings)
        if (name == "sessions") return " \u00d7" + value;
  return "";
}

// Where whole sides of a cut suspect each other, labels would single out no node and only repeat the cut.
void drop_suspicions_across_cuts(const timeline::ClusterSnapshot& moment,
                                 std::vector<Ids>& doubted) {
  constexpr std::ptrdiff_t kMaxSuspects = 2;
  if (std::ranges::count_if(doubted, [](const Ids& by) { return !by.empty(); }) <= kMaxSuspects)
    return;
  for (const timeline::LinkState& link : moment.links)
    if (link.faults.cut && link.from - 1 < doubted.size())
      std::erase(doubted[link.from - 1], link.to);
}

struct NodeBuilder {
  const RunView& view;
  const Selection& selection;
  const ClusterLayout& places;
  const NameCache& names;
  const Viewport& lens;
  InsidesCache own{};
  std::vector<NodeDetails> seen{};    // Indexed by node ID - 1.
  std::vector<GroupSummary> facts{};  // By the first node of a group or shard.
  std::vector<Ids> doubted{};         // By node ID - 1: the nodes that consider it dead.
  std::set<core::NodeId> mild{};      // Nodes whose problem is not worth showing
  std::set<std::size_t> worse{};      // in groups with worse problems.

  InsidesCache& insides_cache() { return lens.insides != nullptr ? *lens.insides : own; }

  void collect_node_details(int detail) {
    static const core::Picture kNothing;
    facts.resize(view.moment.nodes.size() + 1);
    doubted.resize(view.moment.nodes.size());
    seen.reserve(view.moment.nodes.size());
    const std::size_t detail_count =
        lens.tip_for < places.sites.size() ? places.sites[lens.tip_for].node : core::kNobody;
    for (const auto& info : view.run.header().nodes) {
      const auto& spell = view.moment.nodes[info.id - 1].spell;
      const std::string& role = names.at(spell.role).text;
      const bool looked_at = detail == 2 || places.sites.size() <= kFew || places.is_system() ||
                             info.id == detail_count || is_leader_role(info.kind, role);
      seen.push_back({looked_at ? &insides_cache().picture(view, info) : &kNothing, role});
      const core::Picture& picture = *seen.back().picture;
      if (places.group_of(info.id).name != info.group) continue;  // Folded into another's frame.
      GroupSummary& group = facts[view.line.first_peer(info.id)];
      ++group.nodes;
      group.epoch = std::max(group.epoch, spell.epoch);
      if (picture.log) group.last = std::max(group.last, picture.log->last);
      if (!spell.up) continue;
      ++group.roles[spell.role];
      if (picture.keys)
        for (const auto& item : picture.keys->newest) {
          std::uint64_t& most = group.writes[item.key];
          most = std::max(most, item.writes);
        }
      for (const auto& peer : picture.members)
        if (peer.node - 1 < doubted.size()) doubted[peer.node - 1].push_back(info.id);
    }
    // An isolated node suspects everyone, so only the most suspected nodes count.
    const std::vector<Ids> suspects = doubted;
    for (auto& doubters : doubted) {
      const std::size_t count = doubters.size();
      std::erase_if(doubters, [&](core::NodeId id) { return suspects[id - 1].size() > count; });
    }
    drop_suspicions_across_cuts(view.moment, doubted);
  }

  void build_single_node(const NodeSite& site, DrawnNode& node) {
    const auto& info = view.run.header().nodes[site.node - 1];
    const auto& moment = view.moment.nodes[site.node - 1];
    const auto& spell = moment.spell;
    const auto& role = seen[site.node - 1].role;
    const core::Picture& picture = *seen[site.node - 1].picture;
    const GroupSummary& group = facts[view.line.first_peer(site.node)];
    node.name = info.name;
    node.selected = selection.node == site.node;
    node.picked = lens.picked != nullptr && lens.picked->count(site.node) != 0;
    node.paused = spell.paused;
    using Way = DrawnNode::Appearance;
    const auto* const own_kind = catalog::find_kind(info.kind);
    const std::string epoch(own_kind != nullptr ? own_kind->epoch_word : "epoch");
    const bool leading = own_kind != nullptr && !role.empty() && role == own_kind->leading_role,
               stale = leading && spell.epoch < group.epoch;
    // The majority role in a group is treated as normal, whatever its name. The exception is a
    // group that should have a leader: if all nodes are candidates, show that, unless there are so
    // many that the labels would overlap.
    const auto alike = group.roles.find(spell.role);
    const bool one_leads = own_kind != nullptr && !own_kind->leading_role.empty();
    const bool usual = role.empty() ||
                       (own_kind != nullptr && role == own_kind->descriptor.usual_role) ||
                       ((!one_leads || places.groups[site.group].nodes.size() > kFew) &&
                        alike != group.roles.end() && alike->second * 2 > group.nodes);
    node.look = !spell.up                       ? Way::down
                : stale                         ? Way::stale
                : leading                       ? Way::lead
                : usual || site.is_client_box() ? Way::ordinary
                                                : Way::busy;
    node.title = !spell.up                       ? "down"
                 : stale                         ? role + " of a past " + epoch
                 : usual || site.is_client_box() ? ""
                                                 : role;
    if (spell.paused) node.title += node.title.empty() ? "paused" : " \u00b7 paused";
    if (spell.epoch > 0 && spell.up) node.second = epoch + " " + strings::format_count(spell.epoch);
    node.has_fault = has_fault(moment.around);
    if (spell.up && picture.version) node.versions = {picture.version->running};
    if (spell.up) node.rings = timer_rings(view, names, moment);
    if (spell.up && picture.log) node.squares = log_squares(*picture.log, group, stale);
    if (spell.up && picture.keys) add_notable_keys(*picture.keys, group, node);
    if (spell.up && picture.clock)
      node.clock =
          DrawnClockSkew{moment.around.skew + picture.clock->correction, picture.clock->error};
    if (spell.up) {
      node.strips = picture.strips;
      node.windows = picture.windows;
    }
    // Working out a ring takes a while, and in a crowd there is no room for it.
    if (spell.up && !site.is_client_box() && places.sites.size() <= kMaxSaid)
      node.badges = make_badges(site.node, picture, insides_cache().ring_shares(view, info));
    // Beside a circle, its share and its number of keys take one line.
    if (!site.box && !node.words.empty() && !node.badges.empty())
      node.badges.back().words += " \u00b7 " + std::exchange(node.words, "");
    const bool drawn = !node.squares.empty() || picture.keys || picture.clock ||
                       !node.strips.empty() || node.windows || !node.badges.empty();
    const bool has_tooltip =
        lens.tip_for < places.sites.size() && &places.sites[lens.tip_for] == &site;
    if (!drawn && !site.box && node.detail == 2 && !places.is_system())
      node.words = make_node_label(insides_cache().text(view, info),
                                   own_kind != nullptr ? own_kind->epoch_word : "");
    if (!node.squares.empty() && group.last >= picture.log->last + kSquares)
      node.words =
          strings::format_count(static_cast<double>(group.last - picture.log->last)) + " behind";
    if (view.run.header().nodes.size() <= kMaxSaid) add_last_note(view, moment, node);
    if (spell.up) {
      NodeProblem trouble = worst_problem(view, names, info, picture, doubted[site.node - 1]);
      const outcome::Requests* const requests = own_requests(view, places.groups[site.group]);
      if (requests != nullptr) trouble = failed_requests_problem(*requests);
      if (trouble.words.empty() && places.groups[site.group].clients)
        trouble = unanswered_requests_problem(view, names, info, insides_cache().text(view, info));
      node.trouble = trouble.words;
      node.grave = trouble.grave;
      if (trouble.mild) mild.insert(site.node);
      else if (!trouble.words.empty()) worse.insert(site.group);
    }
    if (has_tooltip) node.tip = node_tooltip(view, node, picture);
    node.zone = moment.location.zone;
    node.switches = picture.switches;
    node.gates = picture.gates;
    if (!site.box || !places.groups[site.group].clients) return;
    node.kin = info.group + sessions_per_client(view, info.group);
    if (const auto* kind = catalog::find_kind(info.kind); kind != nullptr && spell.up)
      node.second = client_summary(view, names, places.groups[site.group], {site.node}, *kind);
  }

  void build_collapsed_group(const NodeSite& site, DrawnNode& node) const {
    const GroupLayout& group = places.groups[site.group];
    std::map<std::string, std::size_t> roles;
    std::size_t down = 0;
    for (const auto id : site.nodes) {
      const auto& moment = view.moment.nodes[id - 1];
      if (moment.spell.up) ++roles[seen[id - 1].role];
      else ++down;
      node.selected = node.selected || selection.node == id;
    }
    node.name = group.name + " \u00d7" + std::to_string(site.nodes.size());
    for (const auto& [role, count] : roles)
      if (!role.empty() && roles.size() + (down > 0 ? 1 : 0) <= 3)
        node.words += (node.words.empty() ? "" : " \u00b7 ") + std::to_string(count) + " " + role;
    if (down > 0) node.title = std::to_string(down) + " down";
    node.tip = group_tooltip(group, site.nodes.size(), down);
    if (const auto* kind = catalog::find_kind(group.kind); kind != nullptr && group.clients)
      node.second = client_summary(view, names, group, site.nodes, *kind);
    if (places.is_system()) summarize_nodes(site, down, node);
  }

  // For a closed frame or a companion: what its nodes guard, and the worst of their problems.
  void summarize_nodes(const NodeSite& site, std::size_t down, DrawnNode& node) const {
    node.name = places.groups[site.group].name;
    if (down == site.nodes.size()) node.look = DrawnNode::Appearance::down;
    for (const auto id : site.nodes) {
      if (!view.moment.nodes[id - 1].spell.up) continue;
      const core::Picture& picture = *seen[id - 1].picture;
      if (picture.version) node.versions.push_back(picture.version->running);
      node.switches.insert(node.switches.end(), picture.switches.begin(), picture.switches.end());
      if (node.gates.empty()) node.gates = picture.gates;
      const NodeProblem problem = worst_problem(view, names, *view.run.node(id), picture, {});
      if (problem.words.empty() || problem.mild || node.grave ||
          (!node.trouble.empty() && !problem.grave))
        continue;
      node.trouble = problem.words;
      node.grave = problem.grave;
    }
  }
};

}  // namespace

void add_nodes(const RunView& view, const Selection& selection, const ClusterLayout& places,
               const NameCache& names, const Viewport& lens, Drawing& out) {
  NodeBuilder builder{view, selection, places, names, lens};
  const float radius = node_radius_in_pixels(lens);
  const bool few = places.sites.size() <= kFew;
  const int detail = radius >= 21 * lens.scale ? 2 : few || radius >= 10.5f * lens.scale ? 1 : 0;
  builder.collect_node_details(detail);
  // Neighbors' labels and squares must not overlap, so on a tight ring only the most important
  // nodes get them.
  std::vector<char> roomy;
  for (const auto& group : places.groups) {
    const float around = 6.2832f * group.radius / static_cast<float>(group.nodes.size());
    roomy.push_back(group.collapsed || group.nodes.size() < 4 ||
                    (group.nodes.size() <= 30 ? around : 92.0f) * lens.camera.zoom >=
                        112 * lens.scale);
  }
  out.nodes.reserve(places.sites.size());
  for (const NodeSite& site : places.sites) {
    DrawnNode& node = out.nodes.emplace_back();
    node.node = site.node;
    node.group = site.group;
    node.box = site.box;
    node.at = lens.camera.to_screen(site.at);
    node.radius = radius;
    node.half = box_half_size(site, lens);
    node.detail = site.box ? 2 : detail;
    node.shape = site.shape;
    node.label_room = lens.camera.on_screen(site.label);
    const GroupLayout& group = places.groups[site.group];
    // A lone node that calls others has its links on the right.
    node.outer_left =
        site.at.x < group.center.x - 1 || (group.nodes.size() == 1 && !group.to.empty());
    node.low = site.at.y > group.center.y + 1;
    node.top = group.nodes.size() > 3 && !node.low && std::abs(site.at.x - group.center.x) <= 1;
    if (site.node != core::kNobody) builder.build_single_node(site, node);
    else {
      node.radius *= 1.5f;
      node.detail = 2;
      builder.build_collapsed_group(site, node);
    }
    node.is_crowded = !few;
    node.beside = few && fits_beside(node, lens.window);
    using Way = DrawnNode::Appearance;
    node.sides = !places.is_system() && (roomy[site.group] || node.look == Way::lead ||
                                         node.look == Way::stale || node.selected || node.picked);
  }
  // If a node is silent, siblings across the cluster would hide which one it is.
  for (DrawnNode& node : out.nodes)
    if (builder.mild.count(node.node) != 0 && builder.worse.count(node.group) != 0)
      node.trouble.clear();
}

}  // namespace window
