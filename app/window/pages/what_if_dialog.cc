#include "app/window/pages/what_if_dialog.h"

#include <algorithm>
#include <functional>

#include "app/window/panels/settings/values.h"
#include "app/window/platform/input_queue.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/widgets.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/text/format.h"
#include "mechanisms/core/text.h"

namespace window {
namespace {

// At scale 1. The rest of the dialog takes at most kElseTall; a short screen gets fewer rows.
constexpr float kRowTall = 26, kRowsTall = 230, kFewestRows = 3, kElseTall = 400;
constexpr DialogStyle kDialog{.width = 640, .at = 0.06f};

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

// A single-choice list. `draw` fills one row of the given width. Returns the pressed row, 1-based,
// or 0.
std::size_t single_choice_list(
    const char* id, std::size_t count, std::size_t chosen,
    const std::function<void(std::size_t number, ImVec2 at, float width)>& draw) {
  std::size_t pressed = 0;
  const float room = std::clamp(ImGui::GetIO().DisplaySize.y * (1 - kDialog.at) - px(kElseTall),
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

std::string format_setting_value(const core::SettingInfo& info, const std::string& value) {
  if (info.type != core::SettingInfo::Type::toggle) return display_value(info, value);
  return value == "true" || value == "on" ? "on" : "off";
}

// Rounds off the nanoseconds.
std::string format_command_time(core::Time at) {
  return core::text(std::chrono::floor<std::chrono::milliseconds>(at.time_since_epoch()));
}

}  // namespace

void WhatIfDialog::open(const RunView& view) {
  close();
  open_ = true;
  given_ = session::commands_of(view.run);
  at_ = format_command_time(view.at);
  system_ = view.lab.system;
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
  add("disk", "sync", core::text(system_.disk.sync),
      "How long a disk write takes to become durable.");
}

void WhatIfDialog::draw(const RunView& view, ActionQueue& actions) {
  if (!open_) return;
  const Dialog dialog("what if", kDialog);
  text("What if \u2026", theme().text, ui().fonts.title);
  paragraph(
      "Repeats the run with the same lab, seed and commands but one change, then compares both "
      "from where they diverge.",
      theme().muted);
  gap(10);
  auto way = static_cast<std::size_t>(change_kind_);
  if (segmented_control(
          "what if",
          {"Another setting", "Without a command", "Another command", "One more command"}, way)) {
    change_kind_ = static_cast<ChangeKind>(way);
    holding_ = {};
  }
  gap(12);
  if (change_kind_ == ChangeKind::setting) draw_settings();
  if (change_kind_ == ChangeKind::leave_out || change_kind_ == ChangeKind::replace)
    draw_command_list();
  if (change_kind_ == ChangeKind::replace || change_kind_ == ChangeKind::add)
    draw_command_editor(view);
  const auto what_if = build_request(view);
  if (!error_.empty()) {
    gap(6);
    paragraph(error_, theme().bad);
  }
  gap(10);
  ButtonStyle how;
  how.primary = true;
  how.enabled = what_if.has_value();
  if (button("Run it", how, what_if ? "Saved as a new run" : "First choose what to change")) {
    actions.enqueue(RunWhatIf{*what_if});
    return close();
  }
  ImGui::SameLine(0, px(8));
  const bool escape = key_pressed(kEscape, false) && !ImGui::GetIO().WantTextInput;
  if (button("Close", {}, "Esc") || escape) close();
}

void WhatIfDialog::select_setting(std::size_t setting) {
  setting_ = setting;
  value_ = settings_[setting - 1].value;
  holding_ = {};
}

void WhatIfDialog::draw_settings() {
  text_field("find a setting", search_, "Find a setting, component or known bug",
             ImGui::GetContentRegionAvail().x);
  gap(6);
  draw_setting_rows();
  if (setting_ == 0) return;
  gap(10);
  const Setting& chosen = settings_[setting_ - 1];
  const auto refuse = [](const void* who, std::string_view, std::string_view value) {
    return static_cast<const WhatIfDialog*>(who)->validation_error(std::string(value));
  };
  const Card card;
  const ControlOptions how{chosen.name, value_, false, value_ != chosen.value, refuse, this};
  if (const auto value = setting_control(chosen.info, how, holding_)) value_ = *value;
  gap(4);
  paragraph(chosen.info.help, theme().muted);
}

void WhatIfDialog::draw_setting_rows() {
  std::vector<std::size_t> shown;
  for (std::size_t i = 0; i < settings_.size(); ++i)
    if (matches_setting_search(settings_[i].name, search_) ||
        matches_setting_search(settings_[i].info.help, search_))
      shown.push_back(i + 1);
  if (shown.empty()) return muted_text("No setting matches.");
  const auto chosen =
      static_cast<std::size_t>(std::find(shown.begin(), shown.end(), setting_) - shown.begin()) + 1;
  const std::size_t pressed = single_choice_list(
      "settings", shown.size(), chosen, [&](std::size_t row, ImVec2 at, float width) {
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
  if (pressed > 0) select_setting(shown[pressed - 1]);
}

void WhatIfDialog::draw_command_list() {
  if (given_.empty()) return muted_text("This run has no commands.");
  const float time = text_size("00:00.000", ui().fonts.mono).x + px(16);
  const std::size_t pressed = single_choice_list(
      "given", given_.size(), which_, [&](std::size_t number, ImVec2 at, float width) {
        const session::TimedCommand& timed_command = given_[number - 1];
        ImDrawList& list = *ImGui::GetWindowDrawList();
        add_test_probe("given:" + std::to_string(number), at, {at.x + width, at.y + px(16)});
        draw_text(list, at, strings::format_time(timed_command.at), theme().muted, ui().fonts.mono);
        draw_text(list, {at.x + time, at.y},
                  ellipsize_to_width(world::command_text(timed_command.command), width - time,
                                     ui().fonts.mono),
                  theme().text, ui().fonts.mono);
      });
  if (pressed > 0) {
    which_ = pressed;
    command_ = world::command_text(given_[pressed - 1].command);
  }
}

void WhatIfDialog::draw_command_editor(const RunView& view) {
  if (change_kind_ == ChangeKind::replace && which_ == 0) return;
  gap(8);
  if (change_kind_ == ChangeKind::add) {
    text_field("time", at_, "2s", px(120));
    tooltip("When to run it: from 0s to " + format_command_time(view.end));
    ImGui::SameLine(0, px(8));
  }
  text_field("command", command_, "crash leader", ImGui::GetContentRegionAvail().x);
}

std::string WhatIfDialog::validation_error(const std::string& value) const {
  try {
    world::System system = system_;
    guide::apply_settings(system, {settings_[setting_ - 1].name + "=" + value});
  } catch (const guide::BadLab& bad) {
    return bad.what();
  }
  return "";
}

std::optional<compare::WhatIf> WhatIfDialog::build_request(const RunView& view) {
  error_.clear();
  compare::WhatIf what_if;
  if (change_kind_ == ChangeKind::setting) {
    if (setting_ == 0 || value_ == settings_[setting_ - 1].value || !holding_.key.empty())
      return std::nullopt;
    if (error_ = validation_error(value_); !error_.empty()) return std::nullopt;
    what_if.setting = settings_[setting_ - 1].name + "=" + value_;
    return what_if;
  }
  if (change_kind_ != ChangeKind::add && which_ == 0) return std::nullopt;
  if (change_kind_ != ChangeKind::add) what_if.without = which_;
  if (change_kind_ == ChangeKind::leave_out) return what_if;
  if (command_.empty() || (change_kind_ == ChangeKind::replace &&
                           command_ == world::command_text(given_[which_ - 1].command)))
    return std::nullopt;
  try {
    world::parse_command(command_);
  } catch (const world::BadCommand& bad) {
    error_ = bad.what();
  }
  what_if.command = command_;
  if (change_kind_ == ChangeKind::add) {
    core::Duration at{};
    if (!core::parse(at_, at)) error_ = "expected a time such as 2s or 1500ms";
    else if (at < core::Duration{} || core::kStart + at > view.end)
      error_ = "this run goes from 0s to " + format_command_time(view.end);
    what_if.at = core::kStart + at;
  }
  return error_.empty() ? std::optional(what_if) : std::nullopt;
}

}  // namespace window
