// Mouse input for all time-based areas: zoom, pan, seek and mark a range.
#include <algorithm>
#include <cmath>

#include "app/window/panels/plots/plots.h"
#include "app/window/widgets/plot/wheel.h"
#include "app/window/widgets/widgets.h"

namespace window {
namespace {

constexpr float kClick = 3;  // Pixels the mouse may move during a click.

}  // namespace

void PlotsPanel::handle_input(FrameContext& frame, const char* id, const Area& area,
                              std::size_t plot) {
  const ImGuiIO& io = ImGui::GetIO();
  Selection& selection = frame.selection;
  ImGui::SetCursorScreenPos({area.left, area.top});
  invisible_button(id, {area.right - area.left, area.bottom - area.top},
                   ImGuiButtonFlags_MouseButtonLeft | ImGuiButtonFlags_MouseButtonRight);
  const bool hovered = ImGui::IsItemHovered(), active = ImGui::IsItemActive();
  const core::Time under = frame.time.time_at(io.MousePos.x);
  if (hovered || (active && drag_ != Drag::none)) {
    over_area_ = true;
    under_mouse_ = under;
  }
  if (ImGui::IsItemActivated() && ImGui::IsMouseClicked(0)) {
    drag_ = io.KeyCtrl ? Drag::range : Drag::press;
    pressed_x_ = io.MousePos.x;
    pressed_on_ = frame.time.shown;
    pressed_at_ = under;
    // Dragging over the plots pans, so the current time is dragged by its label instead.
    if (plot == kNoPlot && !io.KeyCtrl &&
        std::abs(io.MousePos.x - frame.time.x(frame.view.at)) <= px(kClick + 1))
      drag_ = Drag::moment;
  }
  if (hovered && ImGui::IsMouseDoubleClicked(0)) {
    const TimeRange whole_run = full_range(frame.view.end);
    selection.from = whole_run.from;
    selection.to = whole_run.to;
    selection.follow = false;
    drag_ = Drag::none;
    swallow_ = true;
  }
  if (hovered && ImGui::IsMouseReleased(1) && plot != kNoPlot) {
    open_menu_ = true;
    menu_plot_ = plot;
    menu_at_ = under;
  }
  if (active && ImGui::IsMouseDown(0)) {
    const float moved = io.MousePos.x - pressed_x_;
    if (drag_ == Drag::press && std::abs(moved) > px(kClick)) drag_ = Drag::pan;
    if (drag_ == Drag::pan) {
      const TimeRange now = panned(pressed_on_, -frame.time.duration_of(moved), frame.view.end);
      selection.from = now.from;
      selection.to = now.to;
      selection.follow = false;
      ImGui::SetMouseCursor(ImGuiMouseCursor_ResizeEW);
    }
    if (drag_ == Drag::moment && std::abs(moved) > px(kClick))
      frame.actions.enqueue(
          Seek{std::clamp(under, core::kStart, std::max(core::kStart, frame.view.end))});
    if (drag_ == Drag::range && std::abs(moved) > px(kClick))
      selection.range = {std::max(core::kStart, std::min(pressed_at_, under)),
                         std::max(pressed_at_, under)};
  }
  if (ImGui::IsItemDeactivated()) {
    const bool clicked = drag_ == Drag::press && !std::exchange(swallow_, false);
    if (clicked && hovered)
      frame.actions.enqueue(
          Seek{std::clamp(under, core::kStart, std::max(core::kStart, frame.view.end))});
    if (drag_ == Drag::range && std::abs(io.MousePos.x - pressed_x_) <= px(kClick))
      selection.range.reset();
    drag_ = Drag::none;
    swallow_ = false;
  }
}

void PlotsPanel::handle_wheel(FrameContext& frame) {
  const ImGuiIO& io = ImGui::GetIO();
  if ((io.MouseWheel == 0 && io.MouseWheelH == 0) ||
      !ImGui::IsWindowHovered(ImGuiHoveredFlags_ChildWindows))
    return;
  if (over_area_) scroll_ += handle_time_wheel(frame.view, frame.selection, under_mouse_, true);
  else scroll_ -= io.MouseWheel * px(48);
}

}  // namespace window
