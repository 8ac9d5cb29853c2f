#include "app/window/pages/setting_picker.h"

#include <algorithm>

#include "app/window/panels/settings/values.h"
#include "app/window/widgets/widgets.h"
#include "mechanisms/core/text.h"

namespace window {
namespace {

// At scale 1. The rest of the dialog takes at most kElseTall; a short screen gets fewer rows.
constexpr float kRowTall = 26, kRowsTall = 230, kFewestRows = 3, kElseTall = 400;

// A link or disk setting, named as in a lab file's `system` block and in `--set`.
core::SettingInfo duration_setting_info(const char* name, const std::string& value,
                                        const char* help) {
  core::SettingInfo info;
  info.name = name;
  info.type = core::SettingInfo::Type::duration;
  info.low = "0";
  info.high = "1h";
  info.help = help;
  info.initial = value;
  return info;
}

core::SettingInfo node_count_setting_info(const world::Group& group) {
  core::SettingInfo info;
  info.name = "count";
  info.type = core::SettingInfo::Type::count;
  info.unit = "nodes";
  info.initial = std::to_string(group.count);
  info.low = "1";
  // For the slider; more can be typed.
  info.high = std::to_string(std::max<std::size_t>(20, 2 * group.count));
  info.help = "The number of nodes in this group.";
  return info;
}

std::string format_setting_value(const core::SettingInfo& info, const std::string& value) {
  if (info.type != core::SettingInfo::Type::toggle) return display_value(info, value);
  return value == "true" || value == "on" ? "on" : "off";
}

}  // namespace

std::size_t single_choice_list(
    const char* id, std::size_t count, std::size_t chosen,
    const std::function<void(std::size_t number, ImVec2 at, float width)>& draw) {
  std::size_t pressed = 0;
  const float room = std::clamp(ImGui::GetIO().DisplaySize.y * 0.94f - px(kElseTall),
                                px(kRowTall * kFewestRows), px(kRowsTall));
  ImGui::BeginChild(id, {0, std::min(room, px(kRowTall) * static_cast<float>(count))});
  ImGui::PushStyleVar(ImGuiStyleVar_ItemSpacing, ImVec2(0, 0));
  ImGuiListClipper clipper;
  clipper.Begin(static_cast<int>(count), px(kRowTall));
  while (clipper.Step())
    for (int i = clipper.DisplayStart; i < clipper.DisplayEnd; ++i) {
      const auto number = static_cast<std::size_t>(i) + 1;
      const ImVec2 at = ImGui::GetCursorScreenPos(),
                   size{ImGui::GetContentRegionAvail().x, px(kRowTall)};
      ImGui::PushID(i);
      if (invisible_button("row", size)) pressed = number;
      if (number == chosen || ImGui::IsItemHovered())
        ImGui::GetWindowDrawList()->AddRectFilled(
            at, {at.x + size.x, at.y + size.y}, number == chosen ? theme().raised : theme().hovered,
            px(4));
      draw(number, {at.x + px(8), at.y + px(5)}, size.x - px(16));
      ImGui::PopID();
    }
  ImGui::PopStyleVar();
  ImGui::EndChild();
  return pressed;
}

SettingPicker::SettingPicker(const RunView& view) : system_(view.lab.system) {
  for (const auto& setting : view.run.header().settings) try {
      guide::apply_settings(system_, {setting});
    } catch (const guide::BadLab&) {
      // A recorded run of an older lab: use only what its file contains.
    }
  for (const auto& group : system_.groups) {
    settings_.push_back(
        {group.name + ".count", node_count_setting_info(group), std::to_string(group.count)});
    for (const auto& info : group.kind->settings) {
      std::string value = info.initial;
      for (const auto& [name, its] : group.settings)
        if (name == info.name) value = its;
      settings_.push_back({group.name + "." + info.name, info, value});
    }
  }
  const auto& link = system_.link;
  const auto add = [&](const char* part, const char* name, const std::string& value,
                       const char* help) {
    settings_.push_back(
        {std::string(part) + "." + name, duration_setting_info(name, value, help), value});
  };
  add("link", "delay", world::delay_text(link.delay, link.distribution),
      "How long every message takes: a time, or a distribution such as pareto(1ms,2.5).");
  add("link", "jitter", core::text(link.jitter), "Adds a random delay up to this value.");
  add("machine", "sync", system_.machine.sync.text(),
      "How long a disk write takes to become durable.");
}

bool SettingPicker::draw() {
  text_field("find a setting", search_, "Find a setting, component or known bug",
             ImGui::GetContentRegionAvail().x);
  gap(6);
  std::vector<std::size_t> shown;
  for (std::size_t i = 0; i < settings_.size(); ++i)
    if (matches_setting_search(settings_[i].name, search_) ||
        matches_setting_search(settings_[i].info.help, search_) ||
        (settings_[i].info.flaw && matches_setting_search("known bugs", search_)))
      shown.push_back(i + 1);
  if (shown.empty()) {
    muted_text("No setting matches.");
    return false;
  }
  const auto chosen_row =
      static_cast<std::size_t>(std::find(shown.begin(), shown.end(), setting_) - shown.begin()) + 1;
  const std::size_t pressed = single_choice_list(
      "settings", shown.size(), chosen_row, [&](std::size_t row, ImVec2 at, float width) {
        const Setting& setting = settings_[shown[row - 1] - 1];
        const std::string part = setting.info.flaw ? "known bug"
                                                   : setting_section_label(setting.info.name),
                          group = setting.name.substr(0, setting.name.find('.'));
        ImDrawList& list = *ImGui::GetWindowDrawList();
        add_test_probe("setting:" + setting.name, at, {at.x + width, at.y + px(16)});
        tooltip(setting.name + "\n" + setting.info.help);
        draw_text(list, at, ellipsize_to_width(setting_label(setting.info.name), width * 0.45f),
                  theme().text);
        draw_text(list, {at.x + width * 0.48f, at.y + px(1)},
                  ellipsize_to_width(group + (part.empty() ? "" : " \u00b7 " + part), width * 0.26f,
                                     ui().fonts.small),
                  setting.info.flaw ? theme().warn : theme().muted, ui().fonts.small);
        draw_text(list, {at.x + width, at.y},
                  ellipsize_to_width(format_setting_value(setting.info, setting.value),
                                     width * 0.24f, ui().fonts.mono),
                  theme().text, ui().fonts.mono, 1);
      });
  if (pressed > 0) setting_ = shown[pressed - 1];
  return pressed > 0;
}

}  // namespace window
