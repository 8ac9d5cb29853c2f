#include "app/window/pages/what_if_dialog.h"

#include "app/window/platform/input_queue.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/widgets.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/text/format.h"
#include "mechanisms/core/text.h"

namespace window {
namespace {

constexpr DialogStyle kDialog{.width = 640, .at = 0.06f};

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
  picker_ = SettingPicker(view);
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
  if (button("Many runs \u2026", {}, "Sweep settings over many seeds, or search for bugs")) {
    actions.enqueue(OpenDialog{"sweep"});
    return close();
  }
  ImGui::SameLine(0, px(8));
  const bool escape = key_pressed(kEscape, false) && !ImGui::GetIO().WantTextInput;
  if (button("Close", {}, "Esc") || escape) close();
}

void WhatIfDialog::draw_settings() {
  if (picker_.draw()) {
    value_ = picker_.chosen()->value;
    holding_ = {};
  }
  if (picker_.chosen() == nullptr) return;
  gap(10);
  const SettingPicker::Setting& chosen = *picker_.chosen();
  const auto refuse = [](const void* who, std::string_view, std::string_view value) {
    return static_cast<const WhatIfDialog*>(who)->validation_error(std::string(value));
  };
  const Card card;
  const ControlOptions how{chosen.name, value_, false, value_ != chosen.value, refuse, this};
  if (const auto value = setting_control(chosen.info, how, holding_)) value_ = *value;
  gap(4);
  paragraph(chosen.info.help, theme().muted);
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
    world::System system = picker_.system();
    guide::apply_settings(system, {picker_.chosen()->name + "=" + value});
  } catch (const guide::BadLab& bad) {
    return bad.what();
  }
  return "";
}

std::optional<compare::WhatIf> WhatIfDialog::build_request(const RunView& view) {
  error_.clear();
  compare::WhatIf what_if;
  if (change_kind_ == ChangeKind::setting) {
    if (picker_.chosen() == nullptr || value_ == picker_.chosen()->value || !holding_.key.empty())
      return std::nullopt;
    if (error_ = validation_error(value_); !error_.empty()) return std::nullopt;
    what_if.setting = picker_.chosen()->name + "=" + value_;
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
