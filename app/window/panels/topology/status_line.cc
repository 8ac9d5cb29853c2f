#include "app/window/panels/topology/status_line.h"

#include <algorithm>
#include <map>

#include "app/window/panels/topology/node_health.h"
#include "app/window/panels/topology/regions/region_state.h"
#include "app/window/panels/topology/tools/link_faults.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/event_text.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/timeline/overloads.h"
#include "labs/output/charts/metric_alerts.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace window {
namespace {

using core::Time;

constexpr std::size_t kMaxNamed = 3;
constexpr core::Duration kViolationShown = std::chrono::seconds(1);

// A problem shared by several nodes is listed once, with its earliest start time.
void add_status_item(std::vector<StatusItem>& items, StatusItem status_item) {
  const auto same = std::find_if(items.begin(), items.end(),
                                 [&](const StatusItem& w) { return w.what == status_item.what; });
  if (same == items.end()) return items.push_back(std::move(status_item));
  same->since = std::min(same->since, status_item.since);
  if (same->who == status_item.who) return;
  same->nodes += status_item.nodes;
  same->who = same->nodes > kMaxNamed ? std::to_string(same->nodes) + " nodes"
                                      : same->who + ", " + status_item.who;
}

void add_node_problems(const RunView& view, const NameCache& names, InsidesCache& insides,
                       const Drawing& drawing, std::vector<StatusItem>& items) {
  for (const auto& info : view.run.header().nodes) {
    const auto& spell = view.moment.nodes[info.id - 1].spell;
    if (!spell.up) add_status_item(items, {info.name, "down", spell.since, true});
    else if (spell.paused) add_status_item(items, {info.name, "paused", spell.since, true});
    if (drawing.frames.empty()) continue;  // On a ring, their chips are plain to see.
    const timeline::NodeFaults& faults = view.moment.nodes[info.id - 1].around;
    if (faults.slow != core::Duration{})
      add_status_item(items, {info.name, "slow", Time::min(), false});
    if (faults.cpu_divisor != 1)
      add_status_item(items, {info.name, "short of CPU", Time::min(), false});
    if (faults.skew != core::Duration{})
      add_status_item(items, {info.name, "clock skewed", Time::min(), false});
  }
  std::vector<std::pair<std::string, NodeProblem>> troubles;
  std::map<std::string, std::size_t> having;
  // In a system, the line has only the causes, and the frames show the effects.
  if (!drawing.frames.empty()) return;
  for (const DrawnNode& node : drawing.nodes) {
    const auto* const info = node.trouble.empty() ? nullptr : view.run.node(node.node);
    if (info == nullptr) continue;
    // The headline tells how the users fare.
    const world::Kind* const kind = catalog::find_kind(info->kind);
    const bool is_user = kind != nullptr && kind->descriptor.generates_load();
    NodeProblem trouble = is_user ? NodeProblem{} : worst_problem(view, names, *info, {}, {});
    if (trouble.words.empty())
      trouble = unanswered_requests_problem(view, names, *info, insides.text(view, *info));
    if (trouble.kind.empty()) continue;
    ++having[trouble.kind];
    troubles.emplace_back(info->name, std::move(trouble));
  }
  // A problem on only one node includes its amount.
  for (const auto& [name, trouble] : troubles) {
    const bool alone = having[trouble.kind] == 1 && trouble.words.find(trouble.kind) != 0;
    add_status_item(items,
                    {name, alone ? trouble.words : trouble.kind, trouble.since, trouble.grave});
  }
}

// `S1 breaker open`: anything with states that is not in its normal state.
void add_abnormal_states(const RunView& view, const NameCache& names,
                         std::vector<StatusItem>& items) {
  for (const auto& info : view.run.header().nodes) {
    const auto* const kind = catalog::find_kind(info.kind);
    if (kind == nullptr || !view.moment.nodes[info.id - 1].spell.up) continue;
    for (const core::Metric* metric : kind->metrics) {
      if (metric->states.empty() || !metric->trouble.empty()) continue;
      const auto* const series = view.line.find(info.id, names.find(metric->name));
      double state = 0;
      if (series == nullptr || !series->samples.value_at(view.at, state) || !(state >= 1)) continue;
      // A run file may hold any value.
      const auto number = static_cast<std::size_t>(std::min(state, 255.0));
      add_status_item(items, {info.name, charts::state_text(*metric, number),
                              charts::alert_start_time(series->samples, *metric, view.at), false});
    }
  }
}

void add_overloaded_targets(const RunView& view, const Drawing& drawing,
                            std::vector<StatusItem>& items) {
  for (const timeline::Overload& overload : timeline::overloads_at(view.line, view.at)) {
    std::string who = strings::join(overload.targets, ", ");
    if (const auto frame = std::ranges::find(drawing.frames, who, &DrawnFrame::name);
        frame != drawing.frames.end())
      for (const DrawnShard& shard : frame->shards)
        if (shard.id == overload.shard) who = shard.name + " of " + frame->name;
    if (!who.empty()) add_status_item(items, {who, "overloaded", Time::min(), true});
  }
}

// A whole group goes by its name.
std::string name_of_side(const RunView& view, const ClusterLayout& places, const Ids& side) {
  const GroupLayout& group = places.group_of(side.front());
  if (places.is_system() && side == group.nodes) return group.name;
  return format_node_list(view.run.header().nodes, side);
}

void add_cut_problems(const RunView& view, const ClusterLayout& places,
                      const std::vector<Cut>& cuts, std::vector<StatusItem>& items) {
  for (const Cut& cut : cuts) {
    const bool one_way = cut.a_to_b != cut.b_to_a;
    if (!cut.sides) {
      const char* const between = !one_way     ? (places.is_system() ? " \u2194 " : "\u2013")
                                  : cut.a_to_b ? " \u2192 "
                                               : " \u2190 ";
      add_status_item(
          items, {name_of_side(view, places, cut.a) + between + name_of_side(view, places, cut.b),
                  one_way ? "cut one way" : "cut", cut.since, true, 2});
      continue;
    }
    // A node cut from both clients and its own group is reported as cut off; the clients are not.
    const auto weight = [&](const Ids& side) {
      return side.size() + (places.group_of(side.front()).clients ? 1000 : 0);
    };
    if (cut.a.empty() || cut.b.empty()) continue;
    const Ids& smaller = weight(cut.b) < weight(cut.a) ? cut.b : cut.a;
    const PlaceFrame* const frame = frame_holding(places, cut.a);
    add_status_item(items, {frame != nullptr ? location_title(frame->place)
                                             : name_of_side(view, places, smaller),
                            one_way ? "cut off one way" : "cut off", cut.since, true,
                            frame != nullptr ? 1 : smaller.size()});
  }
}

void add_link_problems(const RunView& view, const ClusterLayout& places,
                       std::vector<StatusItem>& items) {
  for (const LinkFault& fault : find_link_faults(view.moment, places)) {
    std::string who = name_of_side(view, places, fault.near);
    if (fault.near == fault.far)
      who = fault.near.size() == places.site_of.size()
                ? "all links"
                : "links of " + strings::format_count(fault.near.size(), "node");
    else if (!fault.is_of_nodes)
      who += (places.is_system() ? " \u2194 " : "\u2013") + name_of_side(view, places, fault.far);
    const bool is_slow = fault.is_of_nodes && fault.faults.delay != core::Duration{};
    add_status_item(items, {who, (is_slow ? "slow: " : "") + fault.text, fault.since, false});
  }
}

// When the last leader stopped leading; kStart if there never was one.
Time last_leader_time(const RunView& view, const NameCache& names, const GroupLayout& group,
                      const Ids& peers) {
  constexpr std::size_t kMax = 2000;  // Bounds the spells scanned; endless elections create many.
  Time last{};
  for (const core::NodeId id : peers) {
    const auto& spells = view.line.state_intervals(id);
    std::size_t i = spells.size(), looked = 0;
    while (i > 0 && spells[i - 1].since > view.at) --i;
    for (; i > 0 && looked < kMax; --i, ++looked)
      if (spells[i - 1].up && is_leader_role(group.kind, names.at(spells[i - 1].role).text)) {
        if (i < spells.size()) last = std::max(last, spells[i].since);
        break;
      }
  }
  return last;
}

void add_leader_problems(const RunView& view, const ClusterLayout& places, const NameCache& names,
                         const Drawing& drawing, std::vector<StatusItem>& items) {
  std::map<core::NodeId, Ids> shards;
  for (const GroupLayout& group : places.groups)
    for (const core::NodeId id : group.nodes) shards[view.line.first_peer(id)].push_back(id);
  for (const auto& [first, peers] : shards) {
    const GroupLayout& group = places.group_of(first);
    Time newest{};
    bool led = false;
    for (const core::NodeId id : peers) {
      const auto& spell = view.moment.nodes[id - 1].spell;
      if (!spell.up || !is_leader_role(group.kind, names.at(spell.role).text)) continue;
      led = true;
      newest = std::max(newest, spell.since);
    }
    if (led) {
      for (const DrawnNode& node : drawing.nodes)
        if (node.look == DrawnNode::Appearance::stale && view.line.first_peer(node.node) == first)
          add_status_item(items, {node.name, node.title, newest, false});
      continue;
    }
    if (const Time since = last_leader_time(view, names, group, peers); since > core::kStart)
      add_status_item(items,
                      {peers == group.nodes ? "" : format_node_list(view.run.header().nodes, peers),
                       peers == group.nodes ? "no leader" : "have no leader", since, true});
  }
}

}  // namespace

void add_headline(std::vector<StatusItem>& items, const RunView& view) {
  const auto headline = view.line.recent_outcome(view.at).headline();
  if (!headline) return;
  const bool has_fault =
      !view.moment.links.empty() || std::ranges::any_of(view.moment.nodes, [](const auto& node) {
        return !node.spell.up || node.spell.paused;
      });
  items.insert(has_fault ? std::ranges::partition_point(items, &StatusItem::grave) : items.begin(),
               {.who = "",
                .what = headline->text,
                .since = Time::min(),
                .grave = headline->health == Health::failing});
}

std::vector<StatusItem> build_status_line(const RunView& view, const ClusterLayout& places,
                                          const NameCache& names, InsidesCache& insides,
                                          const Drawing& drawing, const std::vector<Cut>& cuts) {
  std::vector<StatusItem> items;
  add_cut_problems(view, places, cuts, items);
  add_link_problems(view, places, items);
  add_node_problems(view, names, insides, drawing, items);
  add_overloaded_targets(view, drawing, items);
  if (!places.is_system()) add_abnormal_states(view, names, items);
  add_leader_problems(view, places, names, drawing, items);
  // Among problems that began together, injected faults come first.
  std::stable_sort(items.begin(), items.end(), [](const StatusItem& a, const StatusItem& b) {
    return a.grave != b.grave ? a.grave : a.since < b.since;
  });
  if (const auto& violated = view.status.violated;
      violated && view.at >= *violated && view.at < *violated + kViolationShown)
    items.insert(items.begin(),
                 {.who = "",
                  .what = "Violated: " + strings::replace_all(view.status.violation, "`", ""),
                  .since = Time::min()});
  return items;
}

}  // namespace window
