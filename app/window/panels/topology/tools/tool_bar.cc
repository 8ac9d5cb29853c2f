#include "app/window/panels/topology/tools/tool_bar.h"

#include "app/window/panels/topology/paint/paint.h"
#include "app/window/platform/input_queue.h"
#include "app/window/widgets/painter.h"
#include "app/window/widgets/widgets.h"
#include "labs/output/charts/icons.h"

namespace window {
namespace {

struct ToolInfo {
  std::string_view name;
  char32_t icon;
  Key key;
  std::string_view hint;
};

// In the order of `Tool`.
constexpr std::array<ToolInfo, 8> kTools{{
    {"Select", charts::icons::kPointer, kV,
     "Click for settings, right-click for more faults, or drag across links to cut them."},
    {"Partition", charts::icons::kScissors, kX,
     "Drag across links, or click a node, a group or a line to cut it off."},
    {"Crash", charts::icons::kPower, kC, "Click a node, a shard or a group to crash it."},
    {"Slow", charts::icons::kHourglass, kL, "Click a node, a group or a line to slow it down."},
    {"Skew", charts::icons::kClock, kT, "Click a node or a group to set its clock ahead."},
    {"Overload", charts::icons::kFlame, kO,
     "Click a node, a shard or a group to send it more requests than it can serve."},
    {"Heal", charts::icons::kFirstAid, kH,
     "Click what you have broken, or the background to heal everything."},
    {"Add", charts::icons::kPlus, kE, "Add, connect and edit the boxes of this system."},
}};

constexpr float kBarMargin = 8, kHighestTool = 54, kLowestLabeledTool = 38;

float tool_height(float stage_height) {
  return std::floor(
      std::min(px(kHighestTool), (stage_height - px(2 * kBarMargin + 8)) / kTools.size()));
}

void paint_tool(ImDrawList& list, const ToolInfo& tool, const Box& box, bool is_picked) {
  const Theme& t = theme();
  if (is_picked || ImGui::IsItemHovered())
    list.AddRectFilled(to_imvec(box.least), to_imvec(box.greatest),
                       is_picked ? faded(t.accent, 0.14f) : t.raised, px(7));
  const bool has_label = box.width() > px(kLowestLabeledTool);
  const Point center = box.center();
  DrawListPainter(list).icon({center.x, center.y - (has_label ? px(9) : 0)}, tool.icon,
                             is_picked ? t.accent : t.text);
  if (has_label)
    draw_text(list, {center.x, center.y + px(2)}, tool.name, is_picked ? t.text : t.muted,
              ui().fonts.small, 0.5f);
}

}  // namespace

float ToolBar::width(const RunView& view, Point stage) {
  constexpr float kNarrowestWithLabels = 560;
  if (view.is_open_incident()) return 0;
  const bool has_labels =
      tool_height(stage.y) >= px(kLowestLabeledTool) && stage.x >= px(kNarrowestWithLabels);
  return px(kBarMargin + (has_labels ? 68 : 36));
}

std::string_view ToolBar::hint() const { return kTools[static_cast<std::size_t>(tool_)].hint; }

void ToolBar::draw(const Box& place, ActionQueue& actions) {
  if (place.width() <= 0) return put_down();
  if (!ImGui::IsMouseDown(0) && !ImGui::IsMouseReleased(0)) is_carried_ = false;
  handle_keys(actions);
  const float height = std::min(tool_height(place.height()), place.width() - px(12)),
              padding = px(4);
  const Point corner = place.least + Point{px(kBarMargin), px(kBarMargin)};
  const ImVec2 end{place.greatest.x, corner.y + height * kTools.size() + 2 * padding};
  ImDrawList& list = *ImGui::GetWindowDrawList();
  list.AddRectFilled(to_imvec(corner), end, theme().ground, px(9));
  list.AddRect(to_imvec(corner), end, theme().line, px(9));
  for (std::size_t i = 0; i < kTools.size(); ++i) {
    const ToolInfo& tool = kTools[i];
    const Point least = corner + Point{padding, padding + height * static_cast<float>(i)};
    const Box box{least, {end.x - padding, least.y + height}};
    const std::string name(tool.name);
    ImGui::SetCursorScreenPos(to_imvec(box.least));
    invisible_button(name.c_str(), {box.width(), box.height()});
    if (ImGui::IsItemActivated()) {
      pick(static_cast<Tool>(i), actions);
      is_carried_ = true;
    }
    if (!is_carried_)
      tooltip(name + "  " + static_cast<char>(tool.key) + "\n" + std::string(tool.hint));
    paint_tool(list, tool, box, tool_ == static_cast<Tool>(i));
    add_test_probe("tool:" + name, to_imvec(box.least), to_imvec(box.greatest));
  }
}

void ToolBar::handle_keys(ActionQueue& actions) {
  const ImGuiIO& io = ImGui::GetIO();
  if (key_pressed(kEscape, false)) put_down();
  if (io.WantTextInput || io.KeyCtrl || io.KeyAlt || io.KeyShift ||
      ImGui::IsPopupOpen("", ImGuiPopupFlags_AnyPopup))
    return;
  for (std::size_t i = 0; i < kTools.size(); ++i)
    if (key_pressed(kTools[i].key, false)) pick(static_cast<Tool>(i), actions);
}

void ToolBar::pick(Tool tool, ActionQueue& actions) {
  if (tool == Tool::add) actions.enqueue(OpenDialog{"edit"});
  tool_ = tool == Tool::add ? Tool::select : tool;
}

}  // namespace window
