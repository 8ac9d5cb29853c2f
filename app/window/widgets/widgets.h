// Widgets shared by all panels: buttons, labels, sliders, tooltips. Each registers a test probe.
#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "app/window/widgets/charts.h"
#include "app/window/widgets/ui_context.h"

namespace window {

// --- Text. Never treated as a format string, because names and notes come from untrusted files.
void text(std::string_view label);  // In the current font and the `text` color.
void text(std::string_view label, Color color, ImFont* font = nullptr);
void muted_text(std::string_view label);       // Explains.
void section_heading(std::string_view label);  // A heading in SMALL CAPITALS.
// Wraps at the region's edge.
void paragraph(std::string_view text, Color color = 0, ImFont* font = nullptr);
// Truncates with an ellipsis to fit `width`; the tooltip shows the full text.
void fitted_text(std::string_view label, float width, Color color = 0, ImFont* font = nullptr);
// The truncated text, for draw lists.
std::string ellipsize_to_width(std::string_view text, float width, ImFont* font = nullptr);
// A panel's empty-state message, centered and muted.
void empty(std::string_view text);
ImVec2 text_size(std::string_view text, ImFont* font = nullptr);
// Draws text directly into a draw list, bypassing layout. `align` 0: starts at `at`, 0.5: centered
// on it, 1: ends at it.
void draw_text(ImDrawList& list, ImVec2 at, std::string_view text, Color color,
               ImFont* font = nullptr, float align = 0);

// --- Buttons. They return true when pressed.
struct ButtonStyle {
  bool primary = false;   // The main next action.
  bool selected = false;  // Selected in a row of choices.
  bool enabled = true;
  bool danger = false;
  float width = 0;  // 0: fit the label.
};
bool button(std::string_view label, const ButtonStyle& how = {}, std::string_view tooltip = {});
enum class Icon {
  play,
  pause,
  step_back,
  step_forward,
  message_forward,
  live,
  close,
  check,
  cross,
  menu,
  search,
  undo,
  redo,
  plus,
  more,
  fork
};
// Wraps ImGui's InvisibleButton, which rejects a size of zero. That can occur when the window is
// too small.
bool invisible_button(const char* id, ImVec2 size, ImGuiButtonFlags flags = 0);
bool icon_button(Icon icon, std::string_view name, const ButtonStyle& how = {},
                 std::string_view tooltip = {});
void draw_icon(ImDrawList& list, Icon icon, ImVec2 center, float size, Color color);
// A row of options with one selected, such as tabs. Returns true when the selection changes.
bool segmented_control(std::string_view id, const std::vector<std::string>& labels,
                       std::size_t& chosen);
bool check_box(std::string_view label, bool& on, std::string_view tooltip = {});
bool radio(std::string_view label, bool on, bool enabled = true);

// --- Sliders and fields.
// A thin full-width bar with one or two knobs. `parts`: the knob positions from 0 to 1, updated by
// dragging. Returns true while a knob is held.
bool slider_track(std::string_view label, float (&parts)[2], int knobs,
                  std::string_view tooltip = {});
// A label on the left, the value in monospace on the right, and a one-knob track below. Returns
// true while dragged; sets `released` on release after a change.
bool slider(std::string_view label, double& value, double least, double greatest,
            std::string_view shown, bool logarithmic, bool& released,
            std::string_view tooltip = {});
bool text_field(std::string_view id, std::string& value, std::string_view hint, float width = 0,
                bool wrong = false);

// --- Small widgets.
void chip(std::string_view label, Color color);  // Text in a rounded frame.
void progress_bar(double part, float width, Color color = 0);
// Truncates text to what a tooltip can hold; overflowing a draw list aborts the program.
std::string truncate_for_tooltip(std::string_view text);
void tooltip(std::string_view full_text);  // Shown when the last item is hovered.
void divider();
void gap(float height = 8);
// The current region's bounds in screen pixels.
ImVec2 region_min();
ImVec2 region_max();

}  // namespace window
