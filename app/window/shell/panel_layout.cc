#include "app/window/shell/panel_layout.h"

#include <algorithm>
#include <array>
#include <cmath>

#include "app/window/platform/input_queue.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/widgets.h"

namespace window {
namespace {

struct PanelName {
  const char *key, *label;
};
// In the order of `Panel`.
constexpr std::array<PanelName, 5> kPanelNames{{{"guide", "Guide"},
                                                {"stage", "Stage"},
                                                {"plots", "Plots"},
                                                {"inspector", "Settings and details"},
                                                {"tabs", "Diagram and lists"}}};

const char* panel_key(Panel panel) { return kPanelNames[static_cast<std::size_t>(panel)].key; }

void reset_layout(library::Preferences& preferences) {
  using library::Preferences;
  const Preferences defaults;
  for (const auto share :
       {&Preferences::left, &Preferences::right, &Preferences::bottom, &Preferences::lesson_plots,
        &Preferences::plot_strip, &Preferences::details})
    preferences.*share = defaults.*share;
  preferences.step_plots = defaults.step_plots;
  preferences.hidden_panels.clear();
  preferences.enlarged_panel.clear();
}

void draw_panel_row(library::Preferences& preferences, const PanelName& name) {
  ImGui::PushID(name.key);
  bool shown = std::ranges::count(preferences.hidden_panels, name.key) == 0;
  if (check_box(name.label, shown)) {
    preferences.enlarged_panel.clear();
    if (shown) std::erase(preferences.hidden_panels, name.key);
    else preferences.hidden_panels.emplace_back(name.key);
  }
  ImGui::SameLine(px(200));
  if (flat_button("Enlarge")) {
    preferences.enlarged_panel = name.key;
    ImGui::CloseCurrentPopup();
  }
  add_test_probe(std::string("enlarge:") + name.label, ImGui::GetItemRectMin(),
                 ImGui::GetItemRectMax());
  ImGui::PopID();
}

}  // namespace

Region Region::cut(Edge edge, float length) {
  if (edge == Edge::bottom) {
    size.y -= length;
    return {{at.x, at.y + size.y}, {size.x, length}};
  }
  size.x -= length;
  if (edge == Edge::right) return {{at.x + size.x, at.y}, {length, size.y}};
  at.x += length;
  return {{at.x - length, at.y}, {length, size.y}};
}

bool begin_region(const char* id, ImVec2 at, ImVec2 size, Color ground, ImVec2 padding,
                  bool scrolls) {
  ImGui::SetCursorScreenPos(at);
  ImGui::PushStyleColor(ImGuiCol_ChildBg, ground);
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, padding);
  const bool visible = ImGui::BeginChild(
      id, size, false,
      ImGuiWindowFlags_AlwaysUseWindowPadding |
          (scrolls ? 0 : ImGuiWindowFlags_NoScrollbar | ImGuiWindowFlags_NoScrollWithMouse));
  ImGui::PopStyleVar();
  ImGui::PopStyleColor();
  return visible;
}

Region Borders::split(Region& region, const Split& how) {
  const float room = how.edge == Edge::bottom ? region.size.y : region.size.x;
  const float shortest = std::min(px(how.min_strip), room / 2);
  const float longest = std::max(shortest, room - px(how.min_rest));
  const Region strip =
      region.cut(how.edge, std::round(std::clamp(*how.share * how.whole, shortest, longest)));
  borders_.push_back({how, strip, shortest, longest});
  return strip;
}

void Borders::draw() {
  for (const Border& border : borders_) draw_border(border);
  borders_.clear();
}

void Borders::draw_border(const Border& border) {
  const Edge edge = border.split.edge;
  const bool upright = edge != Edge::bottom;
  const ImVec2 start = border.strip.at, size = border.strip.size, mouse = ImGui::GetIO().MousePos;
  const float reach = std::ceil(px(3));
  const ImVec2 line{edge == Edge::left ? start.x + size.x : start.x, start.y};
  const Region grip = upright ? Region{{line.x - reach, line.y}, {2 * reach, size.y}}
                              : Region{{line.x, line.y - reach}, {size.x, 2 * reach}};
  // In a window of its own, because the panels' windows take the mouse from their parent.
  if (begin_region(border.split.name, grip.at, grip.size, 0, {0, 0})) {
    invisible_button("grip", grip.size);
    add_test_probe(border.split.name, ImGui::GetItemRectMin(), ImGui::GetItemRectMax());
    const bool lit = ImGui::IsItemActive() || ImGui::IsItemHovered();
    if (lit) ImGui::SetMouseCursor(upright ? ImGuiMouseCursor_ResizeEW : ImGuiMouseCursor_ResizeNS);
    if (ImGui::IsItemActive() && ImGui::IsMouseDragging(0, 1) && border.split.whole > 0) {
      const float length = edge == Edge::left    ? mouse.x - start.x
                           : edge == Edge::right ? start.x + size.x - mouse.x
                                                 : start.y + size.y - mouse.y;
      *border.split.share =
          std::clamp(length, border.shortest, border.longest) / border.split.whole;
    }
    const float width = lit ? px(2) : 1;
    ImGui::GetWindowDrawList()->AddRectFilled(
        line, {line.x + (upright ? width : size.x), line.y + (upright ? size.y : width)},
        lit ? theme().accent : theme().line);
  }
  ImGui::EndChild();
}

bool is_enlarged(const library::Preferences& preferences, Panel panel) {
  return preferences.enlarged_panel == panel_key(panel);
}

bool is_shown(const library::Preferences& preferences, Panel panel) {
  if (!preferences.enlarged_panel.empty()) return is_enlarged(preferences, panel);
  return std::ranges::count(preferences.hidden_panels, panel_key(panel)) == 0;
}

void reveal_panel(library::Preferences& preferences, Panel panel) {
  if (!is_enlarged(preferences, panel)) preferences.enlarged_panel.clear();
  std::erase(preferences.hidden_panels, panel_key(panel));
}

void draw_panels_menu(library::Preferences& preferences) {
  if (!preferences.enlarged_panel.empty()) {
    if (flat_button("Restore", "Show the other panels again  Esc") ||
        (key_pressed(kEscape, false) && !ImGui::IsPopupOpen("", ImGuiPopupFlags_AnyPopup)))
      preferences.enlarged_panel.clear();
    ImGui::SameLine(0, px(14));
  }
  if (flat_button("Panels", "Show all panels, or hide or enlarge one"))
    ImGui::OpenPopup("panels menu");
  ImGui::SetNextWindowPos({ImGui::GetItemRectMax().x, ImGui::GetWindowPos().y}, ImGuiCond_Always,
                          {1, 1});
  ImGui::SetNextWindowSize({px(264), 0});
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(16, 14));
  if (ImGui::BeginPopup("panels menu")) {
    if (check_box("Show all panels (P)", preferences.all_panels) || key_pressed(kEscape))
      ImGui::CloseCurrentPopup();
    divider();
    for (const PanelName& name : kPanelNames) draw_panel_row(preferences, name);
    divider();
    if (flat_button("Reset the layout")) {
      reset_layout(preferences);
      ImGui::CloseCurrentPopup();
    }
    ImGui::EndPopup();
  }
  ImGui::PopStyleVar();
}

}  // namespace window
