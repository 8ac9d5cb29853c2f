#include "app/window/panels/topology/build_drawing.h"

#include <map>
#include <utility>

#include "app/window/panels/settings/values.h"
#include "app/window/widgets/charts.h"
#include "labs/text/format.h"
#include "labs/text/singular.h"

namespace window {
namespace {

using core::Duration;

constexpr std::size_t kMaxLines = 500;  // Maximum idle links drawn.

}  // namespace

std::string describe_link_faults(const world::LinkFaults& f) {
  std::string text;
  const auto say = [&](const std::string& label) {
    text += (text.empty() ? "" : " \u00b7 ") + label;
  };
  // Build text only for active faults: most links are only cut, and there may be thousands.
  if (f.attack != world::LinkAttack::off)
    say("attacker " + std::string(core::name_of(f.attack)) + "s");
  if (f.clogged) say("clogged");
  if (f.delay != Duration{}) say("+" + strings::format_duration(f.delay));
  constexpr std::size_t kLongestFormula = 24;
  if (!f.distribution.empty())
    say(f.distribution.size() > kLongestFormula ? "random delay" : "+" + f.distribution);
  if (f.jitter != Duration{}) say("jitter " + strings::format_duration(f.jitter));
  if (f.loss > 0) say("loss " + strings::format_percent(f.loss));
  if (f.duplicate > 0) say("twice " + strings::format_percent(f.duplicate));
  if (f.reorder > 0) say("reorder " + strings::format_percent(f.reorder));
  if (f.corrupt > 0) say("corrupt " + strings::format_percent(f.corrupt));
  if (f.bandwidth > 0) say(strings::format_bytes(static_cast<double>(f.bandwidth)) + "/s");
  return text;
}

void add_links(const RunView& view, const Selection& selection, const ClusterLayout& places,
               const Viewport& lens, Drawing& out) {
  struct BothWays {
    const timeline::LinkState *there = nullptr, *back = nullptr;
  };
  // Keyed by the two site indices, in the order the links are built.
  std::vector<std::pair<std::pair<std::size_t, std::size_t>, BothWays>> wrong;
  for (const auto& link : view.moment.links) {
    if (link.from < 1 || link.to < 1 || link.from > places.site_of.size() ||
        link.to > places.site_of.size())
      continue;
    const std::size_t a = places.site_of[link.from - 1], b = places.site_of[link.to - 1];
    if (a < b) wrong.push_back({{a, b}, {&link, nullptr}});
    else wrong.push_back({{b, a}, {nullptr, &link}});
  }
  std::stable_sort(wrong.begin(), wrong.end(),
                   [](const auto& x, const auto& y) { return x.first < y.first; });
  auto next_wrong = wrong.cbegin();
  const auto wrong_of = [&](std::size_t i, std::size_t j) {
    BothWays both;
    for (; next_wrong != wrong.cend() && next_wrong->first <= std::pair{i, j}; ++next_wrong) {
      if (next_wrong->first < std::pair{i, j}) continue;
      if (next_wrong->second.there != nullptr) both.there = next_wrong->second.there;
      if (next_wrong->second.back != nullptr) both.back = next_wrong->second.back;
    }
    return both;
  };
  std::size_t total = 0;
  for (const auto& group : places.groups)
    if (!group.clients && !group.collapsed)
      total += group.nodes.size() * (group.nodes.size() - 1) / 2;
  const bool quiet = total > kMaxLines;
  std::set<std::pair<std::size_t, std::size_t>> asked;  // Client links with recent traffic.
  if (std::any_of(places.groups.begin(), places.groups.end(),
                  [](const GroupLayout& g) { return g.clients; }))
    for (const auto& flow :
         view.line.traffic_between(std::max(core::kStart, view.at - std::chrono::milliseconds(300)),
                                   view.at + Duration(1)))
      if (std::max(flow.from, flow.to) <= places.site_of.size() &&
          std::min(flow.from, flow.to) > 0 &&
          (places.group_of(flow.from).clients || places.group_of(flow.to).clients))
        asked.insert(std::minmax({places.site_of[flow.from - 1], places.site_of[flow.to - 1]}));
  if (quiet && wrong.empty() && asked.empty() && selection.node == core::kNobody &&
      selection.link_from == core::kNobody)
    return;
  for (std::size_t i = 0; i < places.sites.size(); ++i)
    for (std::size_t j = i + 1; j < places.sites.size(); ++j) {
      const NodeSite &a = places.sites[i], &b = places.sites[j];
      const core::NodeId x = a.nodes.front(), y = b.nodes.front();
      const auto [there, back] = wrong_of(i, j);
      const bool well = there == nullptr && back == nullptr;
      const bool selected = (selection.link_from == x && selection.link_to == y) ||
                            (selection.link_from == y && selection.link_to == x);
      const bool of_selected =
          quiet && selection.node != core::kNobody && (selection.node == x || selection.node == y);
      if (well && !selected && !of_selected && quiet && asked.count({i, j}) == 0) continue;
      if (!places.shows_link(a, b)) continue;
      // Large groups of callers rarely talk to each other, and their links would form a grey mesh.
      const GroupLayout& group_layout = places.groups[a.group];
      if (well && !selected && a.group == b.group && !group_layout.to.empty() &&
          group_layout.nodes.size() > kFew)
        continue;
      const Box span = box_around(lens.camera.to_screen(a.at), lens.camera.to_screen(b.at));
      if (!overlap(span, lens.window)) continue;
      DrawnLink link{link_route(places, a, b, lens), x, y};
      link.selected = selected;
      link.idle = (a.box || b.box) && asked.count({i, j}) == 0;
      if (!well) {
        const std::string forth = there != nullptr ? describe_link_faults(there->faults) : "",
                          hither = back != nullptr ? describe_link_faults(back->faults) : "";
        link.cut_there = there != nullptr && there->faults.cut;
        link.cut_back = back != nullptr && back->faults.cut;
        link.words = forth == hither  ? forth
                     : forth.empty()  ? "\u2190 " + hither
                     : hither.empty() ? "\u2192 " + forth
                                      : "\u2192 " + forth + "  \u2190 " + hither;
        link.faulty = !link.words.empty();
        // Arrows in labels follow the screen direction, not the node order.
        if (forth != hither && link.b.x < link.a.x) {
          const std::string forward_text = forth.empty() ? "" : "\u2190 " + forth,
                            two = hither.empty() ? "" : "\u2192 " + hither;
          link.words = forward_text + (forward_text.empty() || two.empty() ? "" : "  ") + two;
        }
      }
      out.links.push_back(std::move(link));
    }
}

// A system has too many types of messages to list them all. Those beyond the first few on the stage
// lose their color, so that the legend explains every color.
static void add_legend_of_dots(const NameCache& names, const Viewport& lens, Drawing& out) {
  constexpr std::size_t kMaxColors = 3;
  std::set<record::NameId> types;
  if (lens.hidden != nullptr)
    for (const std::string& name : *lens.hidden) types.insert(names.find(name));
  for (DrawnMessage& dot : out.dots) {
    if (types.size() < kMaxColors) types.insert(dot.type);
    if (!types.contains(dot.type)) dot.type = 0;
  }
  for (const record::NameId type : types) {
    const std::string& name = names.at(type).text;
    out.legend.push_back({type, name, lens.hidden != nullptr && lens.hidden->contains(name)});
  }
}

void build_drawing(const RunView& view, const Selection& selection, const ClusterLayout& places,
                   const NameCache& names, const Viewport& lens, Drawing& out) {
  out.frames.clear();
  out.connections.clear();
  out.links.clear();
  out.flows.clear();
  out.crosses.clear();
  out.nodes.clear();
  out.legend.clear();
  out.title.clear();
  add_nodes(view, selection, places, names, lens, out);
  add_links(view, selection, places, lens, out);
  if (places.is_system()) {
    add_connections(view, selection, places, lens, out);
    add_frames(view, selection, places, lens, out);
  }
  out.barriers = lens.barriers;
  add_traffic(view, places, names, lens, out);
  add_request_path(selection, places, lens, out);
  if (places.is_system()) return add_legend_of_dots(names, lens, out);
  for (std::size_t id = 1; id < names.size(); ++id) {
    const NameEntry& name = names.at(static_cast<record::NameId>(id));
    if (name.message && name.sent && (lens.messages == nullptr || lens.messages->shows(name.text)))
      out.legend.push_back({static_cast<record::NameId>(id), name.text,
                            lens.hidden != nullptr && lens.hidden->count(name.text) != 0});
  }
  for (const auto& group : places.groups) {
    if (group.clients) continue;
    const std::string text = group.nodes.size() == 1     ? strings::singular(group.name)
                             : group.name.ends_with('s') ? group.name
                                                         : group.name + " nodes";
    out.title +=
        (out.title.empty() ? "" : " \u00b7 ") + std::to_string(group.nodes.size()) + " " + text;
    if (group.kind != strings::singular(group.name)) out.title += " (" + group.kind + ")";
  }
}

}  // namespace window
