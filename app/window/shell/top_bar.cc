#include "app/window/shell/top_bar.h"

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <span>
#include <utility>

#include "app/window/platform/input_queue.h"
#include "app/window/shell/recording_indicator.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace window {
namespace {

using session::Session;

constexpr float kTop = 8;         // The top offset of the bar's content.
constexpr float kRoomy = 1400;    // From this width, the recording has a text label.
constexpr float kTiny = 820;      // Below this width, the name is hidden.
constexpr double kFastest = 128;  // The slider's end; above 100 means as fast as possible.

std::string speed_text(double speed) {
  if (speed == 0) return "max";
  return strings::format_general(speed, speed < 1 ? 2 : 3) + "\u00d7";
}

// They appear with the first command, in room that is kept for them.
void draw_undo_buttons(const RunView& view, ActionQueue& actions) {
  if (!view.can_undo && !view.can_redo) return;
  if (icon_button(Icon::undo, "Undo", {.enabled = view.can_undo}, "Undo your last command  Ctrl+Z"))
    actions.enqueue(Undo{});
  ImGui::SameLine(0, px(2));
  if (view.can_redo && icon_button(Icon::redo, "Redo", {}, "Redo  Ctrl+Shift+Z"))
    actions.enqueue(Redo{});
}

void draw_step_buttons(const RunView& view, ActionQueue& actions) {
  if (icon_button(Icon::step_back, "Step back", {}, "Previous event  ,"))
    actions.enqueue(StepBack{Session::StepUnit::event});
  ImGui::SameLine(0, px(4));
  if (icon_button(view.playing ? Icon::pause : Icon::play, view.playing ? "Pause" : "Play",
                  {.primary = true, .width = px(38)},
                  view.playing ? "Pause  Space" : "Play  Space"))
    actions.enqueue(Play{!view.playing});
  ImGui::SameLine(0, px(4));
  if (icon_button(Icon::step_forward, "Step", {}, "Next event  ."))
    actions.enqueue(StepForward{Session::StepUnit::event});
  ImGui::SameLine(0, px(2));
  if (icon_button(Icon::message_forward, "Step message", {}, "Next message  Shift+."))
    actions.enqueue(StepForward{Session::StepUnit::message});
}

// A logarithmic slider from 0.1x to as fast as possible.
void draw_speed_slider(const RunView& view, ActionQueue& actions) {
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const float label = px(44), width = px(76), y = at.y + ImGui::GetFrameHeight() / 2;
  ImDrawList& list = *ImGui::GetWindowDrawList();
  draw_text(list, {at.x + label - px(8), at.y + ImGui::GetStyle().FramePadding.y},
            speed_text(view.speed), theme().text, ui().fonts.mono, 1);
  ImGui::SetCursorScreenPos({at.x + label, at.y});
  invisible_button("speed", {width, ImGui::GetFrameHeight()});
  const bool active = ImGui::IsItemActive(), hovered = ImGui::IsItemHovered();
  const double low = std::log(0.1), high = std::log(kFastest);
  if (active) {
    const double part = std::clamp(
        static_cast<double>((ImGui::GetIO().MousePos.x - at.x - label) / width), 0.0, 1.0);
    double speed = std::exp(low + part * (high - low));
    if (speed > 100) speed = 0;
    else if (std::abs(std::log(speed)) < 0.18) speed = 1;  // Snap to real time.
    else
      speed = speed < 1    ? std::round(speed * 20) / 20
              : speed < 10 ? std::round(speed * 2) / 2
                           : std::round(speed);
    if (speed != view.speed) actions.enqueue(SetSpeed{speed});
  }
  const double now = view.speed == 0 ? 1 : (std::log(view.speed) - low) / (high - low);
  const float x = at.x + label + width * static_cast<float>(std::clamp(now, 0.0, 1.0));
  list.AddRectFilled({at.x + label, y - px(1.5f)}, {at.x + label + width, y + px(1.5f)},
                     theme().raised, px(2));
  list.AddCircleFilled({x, y}, px(6), active || hovered ? theme().accent : theme().text);
  add_test_probe("slider:speed", {at.x + label, at.y},
                 {at.x + label + width, at.y + ImGui::GetFrameHeight()});
  std::string text = "Speed: 0.1 to 100 times real time; at the right end, as fast as possible";
  if (view.status.speed > 0)
    text += ". Now " + strings::format_general(view.status.speed, 3) + " times, " +
            strings::format_count(view.status.events_per_second) + " events/s";
  tooltip(text);
}

void draw_branch_menu(const RunView& view, ActionQueue& actions) {
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(16, 12));
  if (ImGui::BeginPopup("branches")) {
    section_heading("branches");
    for (std::size_t i = 0; i < view.branches.size(); ++i) {
      ImGui::PushID(static_cast<int>(i));
      if (radio(view.branches[i].name, i == view.branch)) actions.enqueue(SwitchBranch{i});
      if (i != view.branch) {
        bool over = view.branches[i].laid_over;
        ImGui::SameLine(px(190));
        if (check_box("compare", over, "Shows it in the plots, dashed"))
          actions.enqueue(OverlayBranch{i, over});
        ImGui::SameLine(px(310));
        if (icon_button(Icon::close, "Close " + view.branches[i].name))
          actions.enqueue(CloseBranch{i});
      }
      ImGui::PopID();
    }
    ImGui::EndPopup();
  }
  ImGui::PopStyleVar();
}

void draw_world_menu(const RunView& view, ActionQueue& actions) {
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(16, 12));
  if (ImGui::BeginPopup("worlds")) {
    if (key_pressed(kEscape)) ImGui::CloseCurrentPopup();
    section_heading("Start again in");
    for (const bool loopback : {false, true}) {
      if (radio(loopback ? "Loopback: real sockets" : "Simulation: repeatable",
                view.status.live && loopback == view.loopback)) {
        actions.enqueue(RestartLab{loopback});
        ImGui::CloseCurrentPopup();
      }
    }
    text("The code is the same. This run stays under Runs.", theme().muted, ui().fonts.small);
    ImGui::EndPopup();
  }
  ImGui::PopStyleVar();
}

// A button that opens a menu, or else runs an action.
struct RunButton {
  std::string label, tip;
  const char* menu = nullptr;
  UiAction action{};
  bool enabled = true;
  bool has_arrow = menu != nullptr;
  float width() const { return text_size(label).x + px(has_arrow ? 44 : 20); }
};

std::vector<RunButton> run_buttons(const RunView& view) {
  std::vector<RunButton> buttons;
  if (view.branches.size() > 1)
    buttons.push_back({strings::format_integer(view.branches.size()) + " branches",
                       "You are in: " + view.branches[view.branch].name, "branches"});
  if (view.run.is_restored())
    buttons.push_back({"Run it again",
                       strings::capitalize(record::kOnlyTables) +
                           ": plots and outcomes by the second, but no messages and no "
                           "states. A new run with the same lab, seed and commands has everything.",
                       nullptr, RunAgain{}, !view.loopback});
  buttons.push_back({view.run.is_restored() ? "Tables only"
                     : !view.status.live    ? "Recorded"
                     : view.loopback        ? "Loopback"
                                            : "Simulated",
                     "Seed " + std::to_string(view.seed) + ". Click to switch the world.",
                     "worlds"});
  buttons.push_back({"What if", "Repeat this run with one change, and compare", nullptr,
                     OpenDialog{"what if"}, !view.loopback});
  buttons.push_back({"Compare", "With the other branch, or with the previous run of this lab",
                     nullptr, CompareRuns{}});
  buttons.push_back(
      {"Export", "Export this run or a part of it  Ctrl+E", nullptr, OpenDialog{"export"}});
  return buttons;
}

// At the end of the last button.
void paint_menu_arrow() {
  const ImVec2 tip{ImGui::GetItemRectMax().x - px(12),
                   (ImGui::GetItemRectMin().y + ImGui::GetItemRectMax().y) / 2 + px(3)};
  ImGui::GetWindowDrawList()->AddTriangleFilled({tip.x - px(4), tip.y - px(5)},
                                                {tip.x + px(4), tip.y - px(5)}, tip, theme().muted);
}

// Ends at `right`. Those that do not fit after `left` go into a menu.
void draw_run_buttons(const RunView& view, ActionQueue& actions, float left, float right) {
  std::vector<RunButton> buttons = run_buttons(view);
  const float space = px(4), more = ImGui::GetFrameHeight();
  std::size_t shown = buttons.size();
  const auto total_width = [&] {
    float sum = 0;
    for (const RunButton& item : buttons) sum += item.width() + space;
    return sum;
  };
  // The arrows give way before any button does.
  if (total_width() > right - left)
    for (RunButton& item : buttons) item.has_arrow = false;
  float width = total_width();
  if (width > right - left) width += more + space;
  while (shown > 0 && width > right - left) width -= buttons[--shown].width() + space;
  const char* menu = nullptr;
  const auto draw = [&](const RunButton& item, float wide) {
    const bool is_pressed = button(item.label, {.enabled = item.enabled, .width = wide}, item.tip);
    if (item.has_arrow) paint_menu_arrow();
    if (!is_pressed) return false;
    menu = item.menu;
    if (menu == nullptr) actions.enqueue(item.action);
    return true;
  };
  float x = right - width;
  for (const RunButton& item : std::span(buttons).first(shown)) {
    ImGui::SetCursorPos({x, px(kTop)});
    draw(item, item.width());
    x += item.width() + space;
  }
  ImGui::SetCursorPos({x, px(kTop)});
  if (shown < buttons.size() && x >= left && icon_button(Icon::more, "More for this run"))
    ImGui::OpenPopup("more");
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(8, 8));
  if (ImGui::BeginPopup("more")) {
    for (const RunButton& item : std::span(buttons).subspan(shown))
      if (draw(item, px(120))) ImGui::CloseCurrentPopup();
    ImGui::EndPopup();
  }
  ImGui::PopStyleVar();
  if (menu != nullptr) ImGui::OpenPopup(menu);
  draw_branch_menu(view, actions);
  draw_world_menu(view, actions);
}

// A button with an icon that `draw` draws around its center.
template <class Draw>
bool glyph_button(const std::string& name, const std::string& tip, const Draw& draw) {
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const float side = ImGui::GetFrameHeight();
  const bool pressed = invisible_button(name.c_str(), {side, side});
  const bool hovered = ImGui::IsItemHovered();
  ImDrawList& list = *ImGui::GetWindowDrawList();
  if (hovered)
    list.AddRectFilled(at, {at.x + side, at.y + side}, theme().hovered,
                       ImGui::GetStyle().FrameRounding);
  draw(list, ImVec2(at.x + side / 2, at.y + side / 2), hovered ? theme().text : theme().muted);
  add_test_probe("button:" + name, at, {at.x + side, at.y + side});
  tooltip(tip);
  return pressed;
}

// Three sliders.
void draw_sliders_icon(ImDrawList& list, ImVec2 c, Color color) {
  for (const auto& [y, knob] :
       {std::pair{-5.0f, 3.0f}, std::pair{0.0f, -3.0f}, std::pair{5.0f, 1.0f}}) {
    list.AddLine({c.x - px(7), c.y + px(y)}, {c.x + px(7), c.y + px(y)}, color, px(1.3f));
    list.AddCircleFilled({c.x + px(knob), c.y + px(y)}, px(2.4f), color, 10);
  }
}

// Of help and preferences, at the right end.
float corner_buttons_width() {
  return ImGui::GetWindowWidth() < px(kTiny) ? px(16)
                                             : 2 * ImGui::GetFrameHeight() + px(2 + 6 + 12);
}

}  // namespace

float search_and_buttons_width() { return corner_buttons_width() + ImGui::GetFrameHeight(); }

void draw_help_and_preferences_buttons(ActionQueue& actions) {
  const float width = ImGui::GetWindowWidth();
  if (width < px(kTiny)) return;
  ImGui::SetCursorPos({width - corner_buttons_width() + px(6), px(kTop)});
  const auto question_mark = [](ImDrawList& list, ImVec2 c, Color color) {
    list.AddCircle(c, px(8.5f), color, 0, px(1.3f));
    draw_text(list, {c.x + px(0.5f), c.y - ui().fonts.small->FontSize / 2}, "?", color,
              ui().fonts.small, 0.5f);
  };
  if (glyph_button("Help", "Help: keys and mouse  ?", question_mark))
    actions.enqueue(OpenDialog{"help"});
  ImGui::SameLine(0, px(2));
  if (glyph_button("Preferences", "Preferences  Ctrl+,", draw_sliders_icon))
    actions.enqueue(OpenDialog{"preferences"});
}

void draw_program_name() {
  const bool tiny = ImGui::GetWindowWidth() < px(kTiny);
  if (!tiny)
    draw_text(*ImGui::GetWindowDrawList(), {px(20), px(14)}, "Faultline", theme().text,
              ui().fonts.strong);
  ImGui::SetCursorPos(px(tiny ? 12 : 96, kTop));
}

void draw_search_button(ActionQueue& actions) {
  ImGui::SetCursorPos({ImGui::GetWindowWidth() - search_and_buttons_width(), px(kTop)});
  if (icon_button(Icon::search, "Find", {},
                  "Find labs, commands, nodes, metrics and settings  Ctrl+K"))
    actions.enqueue(OpenDialog{"palette"});
}

void draw_playback_controls(const RunView& view, const Selection&, ActionQueue& actions) {
  const float width = ImGui::GetWindowWidth();
  const bool roomy = width >= px(kRoomy), narrow = width < px(1080);
  ImGui::SameLine(0, px(8));  // Right after the place tabs.
  // In a wide window, the controls of time stand in the middle.
  const float undo_at = std::max(ImGui::GetCursorPosX(), roomy ? width / 2 - px(310) : 0);
  ImGui::SetCursorPos({undo_at, px(kTop)});
  draw_undo_buttons(view, actions);
  ImGui::SetCursorPos({undo_at + 2 * ImGui::GetFrameHeight() + px(16), px(kTop)});
  draw_step_buttons(view, actions);
  if (!narrow) {
    ImGui::SameLine(0, px(8));
    ImGui::SetCursorPosY(px(kTop));
    draw_speed_slider(view, actions);
    ImGui::SameLine(0, px(18));
  } else {
    ImGui::SameLine(0, px(12));
  }
  // The time keeps its position whatever its digits are.
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const float y = at.y + ImGui::GetStyle().FramePadding.y;
  draw_text(list, {at.x, y}, strings::format_time(view.at), view.live ? theme().text : theme().warn,
            ui().fonts.mono);
  const float time_width = text_size("00:00.000", ui().fonts.mono).x;
  ImGui::Dummy({time_width, ImGui::GetFrameHeight()});
  tooltip(view.live
              ? "The current time of the run"
              : "You are looking at the past. The run is at " + strings::format_time(view.end));
  ImGui::SameLine(0, px(4));
  const float left = ImGui::GetCursorPosX() + ImGui::GetFrameHeight() + px(6);
  if (!view.live && icon_button(Icon::live, "Back to now", {}, "Back to now  End"))
    actions.enqueue(GoLive{});
  // From the right: search, recording status, fork, and the other buttons.
  float right = width - search_and_buttons_width() - px(4);
  if (const RecordingIndicator sign = recording_indicator(view.status); !sign.label.empty()) {
    right -= recording_indicator_width(!roomy);
    ImGui::SetCursorPos({right, px(kTop)});
    draw_recording_indicator(sign, !roomy);
    right -= px(8);
  }
  right -= ImGui::GetFrameHeight();
  ImGui::SetCursorPos({right, px(kTop)});
  if (icon_button(Icon::fork, "Fork here",
                  {.enabled = !view.loopback, .width = ImGui::GetFrameHeight()},
                  "Fork here: starts a branch at " + strings::format_time(view.at) +
                      ". The plots show both.  Ctrl+Shift+F"))
    actions.enqueue(Fork{view.at});
  draw_run_buttons(view, actions, left, right);
}

}  // namespace window
