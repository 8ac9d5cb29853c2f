// The whole run in one strip: activity, what was done, the visible range and the current time. Click or
// drag to seek. The frame marks the range shown by the plots and the diagram, and can be moved and
// resized. Branches appear below as forking lines.
#pragma once
#include "app/window/panels/scrubber_strip.h"
#include "app/window/shell/view.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/plot/paint.h"

namespace window {

struct Scrubber {
  void draw(const RunView& view, Selection& selection, ActionQueue& actions);
  // The extra height needed for one line per branch.
  static float branches_height(const RunView& view);

  Area area_without_text{};  // The strip, where it was last drawn.

 private:
  void handle_input(const RunView& view, Selection& selection, ActionQueue& actions,
                    const TimeAxis& time, const Area& strip);
  void on_drag(const RunView& view, Selection& selection, ActionQueue& actions,
               const TimeAxis& time);
  void draw_activity_bars(const RunView& view, const TimeAxis& time, const Area& strip);
  void draw_recording_gaps(const RunView& view, const TimeAxis& time, const Area& strip);
  void draw_marks(const RunView& view, const TimeAxis& time, const Area& strip);
  void draw_actions(const RunView& view, const TimeAxis& time, const Area& strip);
  void draw_bookmarks(const RunView& view, const TimeAxis& time, const Area& strip);
  void draw_branches(const RunView& view, const TimeAxis& time, const Area& strip,
                     ActionQueue& actions);
  void draw_visible_range(const RunView& view, const Selection& selection, const TimeAxis& time,
                          const Area& strip);

  ActivityHistogram activity_;
  FaultTracker faults_;
  charts::ActionLog log_;
  std::vector<charts::ActionMark> marks_;  // In this frame.
  DragHandle grip_ = DragHandle::none;
  bool moved_ = false;
  float pressed_x_ = 0;
  TimeRange pressed_on_;   // The visible range at the press.
  TimeAxis pressed_time_;  // The strip's axis at the press; it must not grow mid-drag.
  core::Time sought_ = core::Time::min();  // The last seek target.
  bool hovered_ = false;
  std::size_t flag_ = static_cast<std::size_t>(-1);  // The bookmark under the mouse.
};

}  // namespace window
