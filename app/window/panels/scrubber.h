// The whole run in one strip: activity, commands, the visible range and the current time. Click or drag to seek. The frame marks
// the range shown by the plots and the diagram, and can be moved and resized. Branches appear below as forking lines.
#pragma once
#include "app/window/panels/scrubber_strip.h"
#include "app/window/shell/view.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/plot/paint.h"

namespace window {

struct Scrubber {
  void draw(const View& view, Selection& selection, ActionQueue& actions);
  // The extra height needed for one line per branch.
  static float branches_height(const View& view);

 private:
  void handle_input(const View& view, Selection& selection, ActionQueue& actions, const TimeAxis& time, const Area& strip);
  void drag(const View& view, Selection& selection, ActionQueue& actions, const TimeAxis& time);
  void draw_bars(const View& view, const TimeAxis& time, const Area& strip);
  void draw_gaps(const View& view, const TimeAxis& time, const Area& strip);
  void draw_marks(const View& view, const TimeAxis& time, const Area& strip);
  void draw_flags(const View& view, const TimeAxis& time, const Area& strip);
  void draw_branches(const View& view, const TimeAxis& time, const Area& strip, ActionQueue& actions);
  void draw_frame(const View& view, const Selection& selection, const TimeAxis& time, const Area& strip);

  Activity activity_;
  Faults faults_;
  Grip grip_ = Grip::none;
  bool moved_ = false;
  float pressed_x_ = 0;
  Stretch pressed_on_;                     // The visible range at the press.
  TimeAxis pressed_time_;                  // The strip's axis at the press; it must not grow mid-drag.
  core::Time sought_ = core::Time::min();  // The last seek target.
  bool hovered_ = false;
  std::size_t flag_ = static_cast<std::size_t>(-1);  // The bookmark under the mouse.
};

}  // namespace window
