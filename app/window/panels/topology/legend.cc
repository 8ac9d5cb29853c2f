#include "app/window/panels/topology/legend.h"

#include <algorithm>
#include <numbers>
#include <set>

#include "app/window/panels/topology/paint/paint.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/widgets.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/text/strings.h"

namespace window {

// paint_node.cc
void paint_node(ImDrawList& list, const DrawnNode& node, bool hovered, const Box& window, const Box& title, float room);
void paint_square(ImDrawList& list, Point at, Square square);

namespace {

using Sample = LegendRow::Sign;
using NodeLook = DrawnNode::Look;

constexpr float kSampleRoom = 44, kLegendWidth = 330;

// The roles seen in this run, for groups drawn as circles.
LegendGroup nodes_of(const View& view) {
  LegendGroup group{"Nodes", {}};
  std::set<std::string> groups, leading, usual, other;
  bool cards = false;
  std::string epoch;
  for (const auto& node : view.run.header().nodes) {
    const world::Kind* const kind = catalog::find_kind(node.kind);
    if (kind == nullptr || kind->takes_operations || !groups.insert(node.group).second) continue;
    cards = cards || kind->works;
    if (!kind->leading_role.empty()) leading.emplace(kind->leading_role), epoch = kind->epoch_word;
    for (const RoleRow& row : role_rows(view.line, node.group, {whole(view.end), 0, 400}, view.end))
      for (const RoleBar& bar : row.bars) {
        if (bar.kind == RoleBar::Kind::usual && !kind->works && !bar.role.empty()) usual.insert(bar.role);
        if (bar.kind == RoleBar::Kind::other) other.insert(bar.role);
      }
  }
  if (!leading.empty()) {
    group.rows.push_back({Sample::node, strings::join(leading, ", "), NodeLook::lead, {}});
    group.rows.push_back({Sample::node,
                          strings::join(leading, ", ") + " of a past " + epoch + ": another one has taken over",
                          NodeLook::stale,
                          {}});
  }
  if (!other.empty()) group.rows.push_back({Sample::node, strings::join(other, ", "), NodeLook::busy, {}});
  if (!usual.empty()) group.rows.push_back({Sample::node, strings::join(usual, ", "), NodeLook::ordinary, {}});
  if (cards) group.rows.push_back({Sample::card, "requests fail here; the card shows why", {}, {}});
  group.rows.push_back({Sample::node, "down", NodeLook::down, {}});
  group.rows.push_back({Sample::paused, "paused", {}, {}});
  return group;
}

// The picture elements that any node uses.
LegendGroup insides_of(const View& view) {
  LegendGroup group{"Inside a node", {}};
  bool timers = false, log = false, works = false, breakers = false;
  for (const auto& node : view.run.header().nodes) {
    const world::Kind* const kind = catalog::find_kind(node.kind);
    if (kind == nullptr || node.id > view.moment.nodes.size()) continue;
    works = works || kind->works, timers = timers || (!kind->works && !kind->timers.empty());
    const std::size_t shown = view.moment.nodes[node.id - 1].spell.shown;
    if (shown >= view.run.size()) continue;
    const core::Picture picture = kind->picture(view.run.at(shown).body, false);
    log = log || picture.log.has_value(), breakers = breakers || !picture.switches.empty();
  }
  if (timers) group.rows.push_back({Sample::timer, "time left until a timer fires", {}, {}});
  if (log) {
    group.rows.push_back({Sample::entry, "log entry, committed", {}, Square::committed});
    group.rows.push_back({Sample::entry, "log entry, not committed yet", {}, Square::appended});
    group.rows.push_back({Sample::entry, "log entry that will be replaced", {}, Square::outdated});
    group.rows.push_back({Sample::entry, "missing: others have it", {}, Square::missing});
  }
  if (works) {
    group.rows.push_back({Sample::worker, "workers: busy, free", {}, {}});
    group.rows.push_back({Sample::queue, "requests waiting for a worker", {}, {}});
  }
  if (breakers) group.rows.push_back({Sample::breaker, "circuit breaker, open: requests fail at once", {}, {}});
  return group;
}

void paint_circle(ImDrawList& list, Point at, NodeLook look, bool paused) {
  DrawnNode node;
  node.node = 1, node.at = at, node.radius = px(8), node.detail = 1, node.look = look, node.paused = paused;
  paint_node(list, node, false, {}, {}, 0);
}

void paint_sign(ImDrawList& list, const LegendRow& row, Point c) {
  const Theme& t = theme();
  const Point wide{px(14), 0}, half{px(4.5f), px(4.5f)};
  switch (row.sign) {
    case Sample::node:
      return paint_circle(list, c, row.look, false);
    case Sample::paused:
      return paint_circle(list, c, NodeLook::ordinary, true);
    case Sample::card:
      list.AddRectFilled(im(c - Point{px(14), px(8)}), im(c + Point{px(14), px(8)}), faded(t.bad, 0.12f), px(4));
      return list.AddRect(im(c - Point{px(14), px(8)}), im(c + Point{px(14), px(8)}), t.bad, px(4), 0, px(2));
    case Sample::timer:
      list.PathArcTo(im(c), px(8), -std::numbers::pi_v<float> / 2, std::numbers::pi_v<float> * 0.7f, 24);
      return list.PathStroke(t.muted, 0, px(1.8f));
    case Sample::entry:
      return paint_square(list, c - half, row.entry);
    case Sample::worker:
      list.AddRectFilled(im(c - half - Point{px(6), 0}), im(c + half - Point{px(6), 0}), t.accent, px(2));
      return list.AddRect(im(c - half + Point{px(6), 0}), im(c + half + Point{px(6), 0}), t.strong_line, px(2));
    case Sample::queue:
      list.AddRectFilled(im(c - Point{px(14), px(3)}), im(c + Point{px(14), px(3)}), faded(t.strong_line, 0.3f), px(2));
      return list.AddRectFilled(im(c - Point{px(14), px(3)}), im(c + Point{px(2), px(3)}), t.accent, px(2));
    case Sample::breaker:
      return paint_switch(list, {c, 0, 0, core::SwitchState::open});
    case Sample::cut:
      return paint_dashed(list, c - wide, c + wide, t.bad, px(1.6f));
    case Sample::fault:
      return list.AddLine(im(c - wide), im(c + wide), t.warn, px(1.6f));
    case Sample::retries:
      return paint_dashed(list, c - wide, c + wide, colour_of_retries(), px(3), 3);
    case Sample::failures:
      return list.AddLine(im(c - wide), im(c + wide), t.bad, px(3));
    case Sample::lost:
      return draw_icon(list, Icon::cross, im(c), px(12), t.bad);
  }
}

void draw_rows(const LegendGroup& group) {
  section(group.title);
  for (const LegendRow& row : group.rows) {
    const ImVec2 at = ImGui::GetCursorScreenPos();
    ImGui::Indent(px(kSampleRoom));
    paragraph(row.words, theme().text);
    ImGui::Unindent(px(kSampleRoom));
    paint_sign(*ImGui::GetWindowDrawList(), row, {at.x + px(16), at.y + look().fonts.body->FontSize / 2});
    probe("meaning:" + row.words, at, ImGui::GetItemRectMax());
  }
  gap(12);
}

}  // namespace

std::vector<LegendGroup> legend_of(const View& view) {
  std::vector<LegendGroup> groups{nodes_of(view), insides_of(view)};
  groups.push_back({"Links",
                    {{Sample::cut, "cut: nothing gets through", {}, {}},
                     {Sample::fault, "slow or lossy: see the link's label", {}, {}},
                     {Sample::retries, "retried requests", {}, {}},
                     {Sample::failures, "failed requests", {}, {}},
                     {Sample::lost, "messages were lost here", {}, {}}}});
  std::erase_if(groups, [](const LegendGroup& group) { return group.rows.empty(); });
  return groups;
}

void StageLegend::draw(const View& view, ImVec2 stage, ImVec2 size) {
  constexpr float kLowest = 260;  // The shortest stage with room for the button.
  if (size.y < px(kLowest) && !wanted_ && groups_.empty()) return;
  ImGui::SetCursorScreenPos({stage.x + px(19), stage.y + px(32)});
  ImGui::BeginChild("legend", {text_size("Legend", look().fonts.small).x + px(4), px(24)}, false,
                    ImGuiWindowFlags_NoScrollbar | ImGuiWindowFlags_NoScrollWithMouse | ImGuiWindowFlags_NoBackground);
  const bool pressed = quiet_button("Legend", "What the shapes and colours mean");
  if (pressed || wanted_) groups_ = legend_of(view), ImGui::OpenPopup("meanings");
  wanted_ = false;
  ImGui::SetNextWindowSize({px(kLegendWidth), 0});
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(18, 16));
  if (ImGui::BeginPopup("meanings")) {
    for (const LegendGroup& group : groups_) draw_rows(group);
    paragraph("Message colours are listed at the top right. Click one to hide or show it.", theme().muted);
    ImGui::EndPopup();
  } else {
    groups_.clear();
  }
  ImGui::PopStyleVar();
  ImGui::EndChild();
}

}  // namespace window
