#include "app/window/widgets/plot/wheel.h"

#include <cmath>

#include "app/window/widgets/charts.h"
#include "app/window/widgets/ui_context.h"

namespace window {

float handle_time_wheel(const RunView& view, Selection& selection, core::Time under, bool scrolls) {
  const ImGuiIO& io = ImGui::GetIO();
  constexpr double kNotch = 0.12;  // As a fraction of the visible range.
  const TimeRange shown{selection.from, selection.to};
  TimeRange next = shown;
  const bool up_and_down = scrolls && !io.KeyShift && !io.KeyCtrl;
  if (io.KeyCtrl && io.MouseWheel != 0) {
    next = zoomed(shown, under, std::pow(0.8, static_cast<double>(io.MouseWheel)), view.end);
  } else {
    const double notches = static_cast<double>(io.MouseWheelH + (up_and_down ? 0 : io.MouseWheel));
    if (notches != 0)
      next = panned(shown,
                    core::Duration(std::llround(-notches * kNotch *
                                                static_cast<double>(shown.length().count()))),
                    view.end);
  }
  if (next != shown) {
    selection.from = next.from;
    selection.to = next.to;
    // If following would immediately move the range from under the mouse, stop following.
    if (selection.follow && scrolled_to_follow(next, view.at) != next) selection.follow = false;
  }
  return up_and_down ? -io.MouseWheel * px(48) : 0;
}

}  // namespace window
