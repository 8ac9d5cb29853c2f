#include "app/window/panels/topology/menu/menu_rows.h"

#include "app/window/widgets/widgets.h"
#include "mechanisms/core/text.h"

namespace window {

std::string command_help(std::string_view command) {
  const auto verb = command.substr(0, command.find(' '));
  for (const auto& form : world::command_syntaxes())
    if (form.verb == verb) return std::string(form.help);
  return {};
}

bool command_row(const std::string& label, const std::string& command, bool enabled) {
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const float width = ImGui::GetContentRegionAvail().x, tall = px(26);
  ImGui::PushID(label.data(), label.data() + label.size());
  const bool pressed = invisible_button("row", {width, tall}) && enabled;
  const bool hovered = ImGui::IsItemHovered();
  ImGui::PopID();
  ImDrawList& list = *ImGui::GetWindowDrawList();
  if (hovered && enabled)
    list.AddRectFilled(at, {at.x + width, at.y + tall}, theme().hovered, px(4));
  ImFont* const mono = ui().fonts.small_mono;
  const float label_width = text_size(label).x;
  draw_text(list, {at.x + px(8), at.y + px(5)}, label, enabled ? theme().text : theme().faint);
  const std::string shown = ellipsize_to_width(command, width - label_width - px(36), mono);
  draw_text(list, {at.x + width - px(8), at.y + px(7)}, shown,
            hovered && enabled ? theme().muted : theme().faint, mono, 1);
  add_test_probe("menu:" + label, at, {at.x + width, at.y + tall});
  const std::string help = command_help(command);
  tooltip(command + (help.empty() ? "" : "\n" + help));
  return pressed;
}

bool issue_command_row(const std::string& label, const std::string& command, ActionQueue& actions,
                       bool enabled) {
  if (!command_row(label, command, enabled)) return false;
  actions.issue_command(command);
  ImGui::CloseCurrentPopup();
  return true;
}

void draw_attack_row(const std::string& links, world::LinkAttack current, ActionQueue& actions) {
  ImGui::PushID("attack");
  ImGui::SetCursorPosX(ImGui::GetCursorPosX() + px(8));
  ImGui::AlignTextToFramePadding();
  text("Attack", theme().text);
  for (const std::string name : {"listen", "replay", "alter", "off"}) {
    const std::string command = "attack " + links + " " + name;
    ImGui::SameLine(0, px(6));
    if (button(name, {.enabled = name != core::name_of(current)}, command)) {
      actions.issue_command(command);
      ImGui::CloseCurrentPopup();
    }
    add_test_probe("attack:" + name, ImGui::GetItemRectMin(), ImGui::GetItemRectMax());
  }
  ImGui::PopID();
}

void draw_theft_rows(const std::string& nodes, const world::Kind* kind, ActionQueue& actions) {
  const auto row = [&](const std::string& what) {
    issue_command_row("Steal: " + what, "steal " + nodes + " " + what, actions);
  };
  row(std::string(world::kStealDisk));
  if (kind == nullptr) return;
  for (const core::AdminCommand& command : kind->admin_commands)
    if (const auto words = core::split_words(command.form);
        words.size() == 2 && words[0] == "steal")
      row(words[1]);
}

}  // namespace window
