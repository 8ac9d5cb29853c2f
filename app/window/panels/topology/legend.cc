#include "app/window/panels/topology/legend.h"

#include <algorithm>
#include <numbers>
#include <set>

#include "app/window/panels/topology/paint/paint.h"
#include "app/window/panels/topology/system/frame_layout.h"
#include "app/window/panels/topology/tools/tool_bar.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/widgets.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/text/strings.h"

namespace window {

// paint_node.cc
void paint_node(ImDrawList& list, const DrawnNode& node, bool hovered, const Box& title);
void paint_square(ImDrawList& list, Point at, LogEntryState square);

namespace {

using LegendSample = LegendRow::Symbol;
using NodeStyle = DrawnNode::Appearance;

constexpr float kSampleRoom = 44, kLegendWidth = 330;

// The roles seen in this run, for groups drawn as circles.
LegendGroup node_legend(const RunView& view) {
  LegendGroup group{"Nodes", {}};
  std::set<std::string> groups, leading, usual, other;
  bool cards = false;
  std::string epoch;
  for (const auto& node : view.run.header().nodes) {
    const world::Kind* const kind = catalog::find_kind(node.kind);
    if (kind == nullptr || kind->takes_operations || !groups.insert(node.group).second) continue;
    cards = cards || kind->works;
    if (!kind->leading_role.empty()) {
      leading.emplace(kind->leading_role);
      epoch = kind->epoch_word;
    }
    for (const RoleRow& row :
         role_rows(view.line, node.group, {full_range(view.end), 0, 400}, view.end))
      for (const RoleBar& bar : row.bars) {
        if (bar.kind == RoleBar::Kind::usual && !kind->works && !bar.role.empty())
          usual.insert(bar.role);
        if (bar.kind == RoleBar::Kind::other) other.insert(bar.role);
      }
  }
  if (!leading.empty()) {
    group.rows.push_back({LegendSample::node, strings::join(leading, ", "), NodeStyle::lead, {}});
    group.rows.push_back(
        {LegendSample::node,
         strings::join(leading, ", ") + " of a past " + epoch + ": another one has taken over",
         NodeStyle::stale,
         {}});
  }
  if (!other.empty())
    group.rows.push_back({LegendSample::node, strings::join(other, ", "), NodeStyle::busy, {}});
  if (!usual.empty())
    group.rows.push_back({LegendSample::node, strings::join(usual, ", "), NodeStyle::ordinary, {}});
  if (cards)
    group.rows.push_back({LegendSample::card, "requests fail here; the frame shows why", {}, {}});
  group.rows.push_back({LegendSample::node, "down", NodeStyle::down, {}});
  group.rows.push_back({LegendSample::paused, "paused", {}, {}});
  return group;
}

// The picture elements that any node uses.
LegendGroup insides_legend(const RunView& view) {
  LegendGroup group{"Inside a node", {}};
  bool timers = false, log = false, works = false;
  for (const auto& node : view.run.header().nodes) {
    const world::Kind* const kind = catalog::find_kind(node.kind);
    if (kind == nullptr || node.id > view.moment.nodes.size()) continue;
    works = works || kind->works;
    timers = timers || (!kind->works && !kind->timers.empty());
    const std::size_t shown = view.moment.nodes[node.id - 1].spell.shown;
    if (shown >= view.run.size()) continue;
    const core::Picture picture = kind->picture(view.run.at(shown).body, false);
    log = log || picture.log.has_value();
  }
  if (timers) group.rows.push_back({LegendSample::timer, "time left until a timer fires", {}, {}});
  if (log) {
    group.rows.push_back(
        {LegendSample::entry, "log entry, committed", {}, LogEntryState::committed});
    group.rows.push_back(
        {LegendSample::entry, "log entry, not committed yet", {}, LogEntryState::appended});
    group.rows.push_back(
        {LegendSample::entry, "log entry that will be replaced", {}, LogEntryState::outdated});
    group.rows.push_back(
        {LegendSample::entry, "missing: others have it", {}, LogEntryState::missing});
  }
  if (works) group.rows.push_back({LegendSample::worker, "workers: busy, free", {}, {}});
  return group;
}

void paint_sample_node(ImDrawList& list, Point at, NodeStyle look, bool paused) {
  DrawnNode node;
  node.node = 1;
  node.at = at;
  node.radius = px(8);
  node.detail = 1;
  node.look = look;
  node.paused = paused;
  paint_node(list, node, false, {});
}

void paint_symbol(ImDrawList& list, const LegendRow& row, Point c) {
  const Theme& t = theme();
  const Point wide{px(14), 0}, half{px(4.5f), px(4.5f)};
  switch (row.sign) {
    case LegendSample::node:
      return paint_sample_node(list, c, row.look, false);
    case LegendSample::paused:
      return paint_sample_node(list, c, NodeStyle::ordinary, true);
    case LegendSample::card:
      list.AddRectFilled(to_imvec(c - Point{px(14), px(8)}), to_imvec(c + Point{px(14), px(8)}),
                         faded(t.bad, 0.12f), px(4));
      return list.AddRect(to_imvec(c - Point{px(14), px(8)}), to_imvec(c + Point{px(14), px(8)}),
                          t.bad, px(4), 0, px(2));
    case LegendSample::timer:
      list.PathArcTo(to_imvec(c), px(8), -std::numbers::pi_v<float> / 2,
                     std::numbers::pi_v<float> * 0.7f, 24);
      return list.PathStroke(t.muted, 0, px(1.8f));
    case LegendSample::entry:
      return paint_square(list, c - half, row.entry);
    case LegendSample::worker:
      list.AddRectFilled(to_imvec(c - half - Point{px(6), 0}), to_imvec(c + half - Point{px(6), 0}),
                         t.accent, px(2));
      return list.AddRect(to_imvec(c - half + Point{px(6), 0}),
                          to_imvec(c + half + Point{px(6), 0}), t.strong_line, px(2));
    case LegendSample::cut:
      return paint_dashed(list, c - wide, c + wide, t.bad, px(1.6f));
    case LegendSample::fault:
      return list.AddLine(to_imvec(c - wide), to_imvec(c + wide), t.warn, px(1.6f));
    case LegendSample::retries:
      return paint_dashed(list, c - wide, c + wide, color_of_retries(), px(3), 3);
    case LegendSample::failures:
      return list.AddLine(to_imvec(c - wide), to_imvec(c + wide), t.bad, px(3));
    case LegendSample::lost:
      return draw_icon(list, Icon::cross, to_imvec(c), px(12), t.bad);
  }
}

void draw_rows(const LegendGroup& group) {
  section_heading(group.title);
  for (const LegendRow& row : group.rows) {
    const ImVec2 at = ImGui::GetCursorScreenPos();
    ImGui::Indent(px(kSampleRoom));
    paragraph(row.words, theme().text);
    ImGui::Unindent(px(kSampleRoom));
    paint_symbol(*ImGui::GetWindowDrawList(), row,
                 {at.x + px(16), at.y + ui().fonts.body->FontSize / 2});
    add_test_probe("meaning:" + row.words, at, ImGui::GetItemRectMax());
  }
  gap(12);
}

}  // namespace

std::vector<LegendGroup> build_legend(const RunView& view) {
  std::vector<LegendGroup> groups{node_legend(view), insides_legend(view)};
  groups.push_back({"Links",
                    {{LegendSample::cut, "cut: nothing gets through", {}, {}},
                     {LegendSample::fault, "slow or lossy: see the link's label", {}, {}},
                     {LegendSample::retries, "retried requests", {}, {}},
                     {LegendSample::failures, "failed requests", {}, {}},
                     {LegendSample::lost, "messages were lost here", {}, {}}}});
  std::erase_if(groups, [](const LegendGroup& group) { return group.rows.empty(); });
  return groups;
}

void StageLegend::draw(const RunView& view, ImVec2 stage, ImVec2 size) {
  constexpr float kLowest = 260;  // The shortest stage with room for the button.
  if (size.y < px(kLowest) && !wanted_ && groups_.empty()) return;
  const float left = stage.x + ToolBar::width(view, to_point(size));
  if (is_system(view.run.header().nodes, view.lab.system))
    ImGui::SetCursorScreenPos({left + px(13), stage.y + size.y - px(26)});
  else ImGui::SetCursorScreenPos({left + px(19), stage.y + px(32)});
  ImGui::BeginChild("legend", {text_size("Legend", ui().fonts.small).x + px(4), px(24)}, false,
                    ImGuiWindowFlags_NoScrollbar | ImGuiWindowFlags_NoScrollWithMouse |
                        ImGuiWindowFlags_NoBackground);
  const bool pressed = flat_button("Legend", "What the shapes and colors mean");
  if (pressed || wanted_) {
    groups_ = build_legend(view);
    ImGui::OpenPopup("meanings");
  }
  wanted_ = false;
  ImGui::SetNextWindowSize({px(kLegendWidth), 0});
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(18, 16));
  if (ImGui::BeginPopup("meanings")) {
    for (const LegendGroup& group : groups_) draw_rows(group);
    paragraph("The colors of messages are listed on the stage. Click one to hide or show it.",
              theme().muted);
    ImGui::EndPopup();
  } else {
    groups_.clear();
  }
  ImGui::PopStyleVar();
  ImGui::EndChild();
}

}  // namespace window
