#include "app/window/panels/help.h"

#include <algorithm>
#include <cmath>

#include "app/window/platform/input_queue.h"
#include "app/window/widgets/widgets.h"

namespace window {
namespace {

struct ShortcutRow {
  std::string words, keys;
};
struct ShortcutGroup {
  std::string title;
  std::vector<ShortcutRow> lines;
};

std::vector<ShortcutGroup> shortcut_groups() {
  std::vector<ShortcutGroup> groups;
  for (const auto& action : all_actions()) {
    if (action.keys.empty()) continue;
    if (groups.empty() || groups.back().title != action.group) groups.push_back({action.group, {}});
    std::string keys;
    for (const auto& chord : action.keys) keys += (keys.empty() ? "" : "  ") + chord_text(chord);
    groups.back().lines.push_back({action.name, keys});
  }
  groups.push_back({"Lists",
                    {{"Next page, previous page", "PageDown  PageUp"},
                     {"Open the selected run", "Enter"},
                     {"Rename it", "F2"},
                     {"Delete it", "Delete"},
                     {"Undo a deletion", "Ctrl+Z"}}});
  groups.push_back({"Mouse",
                    {{"Select, Partition, Crash, Slow", "V, X, C, L"},
                     {"Skew, Overload, Heal, Add", "T, O, H, E"},
                     {"Cut links: draw a line across them", "drag on the stage"},
                     {"Split nodes off: draw a frame around them", "Shift+drag"},
                     {"Move a node", "drag a node"},
                     {"All faults of a node or link", "right-click"},
                     {"Scroll; scroll in time", "wheel; Shift+wheel"},
                     {"Zoom at the pointer", "Ctrl+wheel"},
                     {"Go to a point in time", "click a time axis"},
                     {"Measure a time span", "Ctrl+drag"}}});
  return groups;
}

float group_height(const ShortcutGroup& group) {
  return px(34) + px(26) * static_cast<float>(group.lines.size()) + px(14);
}

}  // namespace

void HelpDialog::draw() {
  if (!open) return;
  const auto groups = shortcut_groups();
  const ImVec2 screen = ImGui::GetIO().DisplaySize;
  const float column = px(390);
  const bool two = screen.x > column * 2 + px(120);
  float whole = 0;
  for (const auto& group : groups) whole += group_height(group);
  const float tall = std::min(screen.y - px(80), (two ? whole / 2 + px(60) : whole) + px(110));
  const ImVec2 size{two ? column * 2 + px(72) : column + px(48), tall};
  ImGui::SetNextWindowPos(
      {std::floor((screen.x - size.x) / 2), std::floor((screen.y - size.y) / 2)});
  ImGui::SetNextWindowSize(size);
  ImGui::SetNextWindowFocus();
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(24, 20));
  ImGui::PushStyleColor(ImGuiCol_Border, theme().strong_line);
  ImGui::Begin("help", nullptr,
               ImGuiWindowFlags_NoTitleBar | ImGuiWindowFlags_NoResize | ImGuiWindowFlags_NoMove |
                   ImGuiWindowFlags_NoSavedSettings);
  ImGui::PopStyleColor();
  ImGui::PopStyleVar();
  text("Keys and mouse", theme().text, ui().fonts.title);
  gap(14);
  const ImVec2 top = ImGui::GetCursorPos();
  ImVec2 at = top;
  bool second = false;
  float lowest = 0;
  for (const auto& group : groups) {
    if (two && !second && at.y - top.y + group_height(group) / 2 > whole / 2) {
      second = true;
      at = {top.x + column + px(24), top.y};
    }
    ImGui::SetCursorPos(at);
    section_heading(group.title);
    float y = at.y + px(26);
    for (const auto& line : group.lines) {
      ImGui::SetCursorPos({at.x, y});
      text(line.words, theme().muted);
      ImGui::SetCursorPos({at.x + column - text_size(line.keys, ui().fonts.mono).x, y});
      text(line.keys, theme().text, ui().fonts.mono);
      y += px(26);
    }
    at.y += group_height(group);
    lowest = std::max(lowest, at.y);
  }
  ImGui::SetCursorPos({top.x, lowest});
  ImGui::Dummy({0, 0});
  const bool elsewhere = ImGui::IsMouseClicked(0) && !ImGui::IsWindowHovered();
  if (key_pressed(kEscape, false) || elsewhere) open = false;
  ImGui::End();
}

}  // namespace window
