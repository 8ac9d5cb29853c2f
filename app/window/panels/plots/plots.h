// Metrics over time. The time axis is shared with the scrubber and the space-time diagram, and command marks span all plots. The
// wheel zooms at the cursor, a drag pans, a click seeks, and Ctrl+drag marks a range.
#pragma once
#include <set>
#include <string>
#include <vector>

#include "app/window/shell/view.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/plot/paint.h"

namespace window {

// Keeps the current time in the visible range while following. Shared by all panels that show the range.
void go_along(const View& view, Selection& selection);

struct Plots {
  void draw(const View& view, Selection& selection, ActionQueue& actions);

  // The visible plots, one line each (charts/spec.h), or "none" if the user removed them all. Empty while the lab's defaults apply.
  std::vector<std::string> layout() const;
  void set_layout(const std::vector<std::string>& lines);
  void add(const std::string& metric);  // Appends the plot if it is new, and scrolls to it.

  // Everything below is UI state only.
  struct One {
    PlotSpec spec;
    std::vector<std::string> hidden;  // Hidden lines.
    float height = 0;                 // As last drawn; 0: not drawn yet.
    Area area;                        // Screen areas of the lines and of the whole plot.
    Area whole;
    PlotData folded;  // As last drawn, for menus.
  };
  std::vector<One> plots;
  // One hue per run, current run first; nodes are then distinguished by markers. If empty, hues identify nodes and dashes
  // identify runs.
  std::vector<std::size_t> hues;
  std::set<std::string> veiled;  // Metrics whose plots would give away the answer to an open prediction.

 private:
  // State shared by all plots in a frame.
  struct Frame {
    const View& view;
    Selection& selection;
    ActionQueue& actions;
    std::vector<PlotSource> sources;
    TimeAxis time;
    Area area;  // The area of everything drawn along the time axis.
    std::vector<Band> bands;
    std::vector<MarkGlyph> marks;
    core::Time at{};  // The time the legends show: under the cursor, or the current time.
  };
  void choose_plots(const View& view);
  Frame begin_frame(const View& view, Selection& selection, ActionQueue& actions);
  void draw_head(Frame& frame);
  void draw_lane(Frame& frame);
  void draw_list(Frame& frame);
  void draw_over(Frame& frame);                 // Draws the marks that span all plots.
  void draw_plot(Frame& frame, std::size_t i);  // Defined in one.cc
  void draw_title(Frame& frame, std::size_t i, const std::string& title, const std::string& unit, const std::string& tip);
  void draw_veiled(Frame& frame, std::size_t i);
  void draw_metric(Frame& frame, std::size_t i, const Area& area);
  void draw_legend(Frame& frame, One& one);
  void draw_strips(Frame& frame, std::size_t i, float top, const MetricInfo* info);
  struct Entry {                   // A legend entry.
    std::string key, name, value;  // `key` identifies it for hiding.
    Colour colour = 0;
    std::size_t source = 0;  // The source whose dash pattern it uses.
    std::size_t marker = kNoMarker;
  };
  bool legend_entry(Frame& frame, One& one, const Entry& entry, ImVec2& at);
  std::vector<Entry> legend_of(const Frame& frame, const One& one);
  void handle_input(Frame& frame, const char* id, const Area& area, std::size_t plot);  // input.cc
  void use_wheel(Frame& frame);
  void draw_add(Frame& frame);  // Defined in menus.cc
  void draw_menu(Frame& frame);
  bool is_changed_by_hand() { return by_hand_ = true; }

  static constexpr std::size_t kNoPlot = static_cast<std::size_t>(-1), kNoMarker = kNoPlot;
  bool by_hand_ = false;                                  // The user chose the plots, so defaults do not apply.
  std::uint64_t line_ = 0;                                // The timeline that the defaults and metrics came from.
  std::size_t chosen_at_ = static_cast<std::size_t>(-1);  // The number of series known then.
  int chosen_seconds_ = -1;                               // and seconds.
  std::vector<MetricInfo> metrics_;
  Columns columns_;
  Faults faults_;
  float scroll_ = 0;  // Wheel scrolling to apply in the next frame.

  enum class Drag : std::uint8_t { none, press, pan, moment, range } drag_ = Drag::none;
  float pressed_x_ = 0;
  Stretch pressed_on_;  // The visible range at the press.
  core::Time pressed_at_{};
  bool swallow_ = false;    // The second click of a double click does not seek.
  bool hovers_ = false;     // The cursor was over a time-based area in the previous frame,
  core::Time hovered_{};    // at this time.
  bool over_area_ = false;  // In this frame.

  std::string search_;  // Search text for the metric list.
  PlotSpec adding_;     // The spec of the plot being added.
  bool open_add_ = false, open_menu_ = false;
  std::size_t menu_plot_ = kNoPlot;
  core::Time menu_at_{};
};

}  // namespace window
