// Metrics over time. The time axis is shared with the scrubber and the space-time diagram, and
// the plots are a list, or stand side by side in a wide and low region. The wheel zooms at the cursor, a drag pans, a click seeks, and
// Ctrl+drag marks a range.
#pragma once
#include <map>
#include <set>
#include <string>
#include <vector>

#include "app/window/shell/view.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/plot/paint.h"
#include "labs/output/charts/dashboard/dashboard.h"
#include "labs/output/overview/overview.h"

namespace window {

// Keeps the current time in the visible range while following. Shared by all panels that show the
// range.
void follow_playhead(const RunView& view, Selection& selection);

struct PlotsPanel {
  void draw(const RunView& view, Selection& selection, ActionQueue& actions);

  // Only this plot, under this title, as large as the region.
  void draw_one(const PlotSpec& spec, const std::string& title, const RunView& view,
                Selection& selection, ActionQueue& actions);

  // The visible plots, one line each (charts/spec.h), or "none" if the user removed them all. Empty
  // while the lab's defaults apply.
  std::vector<std::string> plot_spec_lines() const;
  void set_plot_spec_lines(const std::vector<std::string>& lines);
  void add_plot(const std::string& metric);  // Appends the plot if it is new, and scrolls to it.

  // Everything below is UI state only.
  struct PlotState {
    PlotSpec spec;
    std::vector<std::string> hidden{};  // Hidden lines.
    float height = 0;                   // As last drawn; 0: not drawn yet.
    Area area{};                        // Screen areas of the lines and of the whole plot.
    Area whole{};
    PlotData folded{};                             // As last drawn, for menus.
    std::vector<charts::LeaderHistory> leaders{};  // For each run.
  };
  std::vector<PlotState> plots;
  // One hue per run, current run first; nodes are then distinguished by markers. If empty, hues
  // identify nodes and dashes identify runs.
  std::vector<std::size_t> hues;
  // Metrics whose plots would give away the answer to an open prediction.
  std::set<std::string> veiled;

 private:
  // State shared by all plots in a frame.
  struct FrameContext {
    const RunView& view;
    Selection& selection;
    ActionQueue& actions;
    std::vector<PlotSource> sources;
    TimeAxis time;
    Area area;  // The area of everything drawn along the time axis.
    std::vector<FaultBand> bands;
    std::vector<MarkGlyph> marks;
    std::vector<charts::ActionMark> action_marks{};
    core::Time at{};  // The time the legends show: under the cursor, or the current time.
  };
  void choose_default_plots(const RunView& view);
  FrameContext begin_frame(const RunView& view, Selection& selection, ActionQueue& actions);
  void set_time_area(FrameContext& frame, const Area& area);
  void draw_header(FrameContext& frame);
  void draw_time_axis(FrameContext& frame);
  void draw_lanes_of_runs(FrameContext& frame, float top);
  void draw_lane_marks(FrameContext& frame, const Area& lane, bool hovered);
  void draw_list(FrameContext& frame);
  void draw_time_markers(FrameContext& frame);  // Draws the marks that span all plots.
  float time_label_top(const Area& area) const;
  void draw_plot(FrameContext& frame, std::size_t i);  // Defined in single_plot.cc
  void draw_title(FrameContext& frame, std::size_t i, const std::string& title,
                  const std::string& unit, const std::string& tip, Color value_color = 0);
  std::string written_title(const RunView& view, const PlotSpec& spec,
                            const std::string& usual) const;
  bool is_veiled(const RunView& view, const PlotSpec& spec) const;
  void draw_spoiler_placeholder(FrameContext& frame, std::size_t i, float bottom);
  void fold(FrameContext& frame, PlotState& plot_state);
  void draw_curves(FrameContext& frame, std::size_t i, Color color);
  void draw_metric(FrameContext& frame, std::size_t i, const Area& area);
  // lesson_plot.cc
  static void simplify_for_lesson(PlotData& data);
  void draw_below_axis(FrameContext& frame, const Area& area);
  void show_values_tooltip(const FrameContext& frame, const PlotState& plot_state);
  // For the title's line: the value with its unit. Empty if the plot needs a legend instead.
  std::string headline_value(const FrameContext& frame, const PlotState& plot_state);
  void draw_legend(FrameContext& frame, PlotState& plot_state);
  // strips.cc
  void draw_role_strips(FrameContext& frame, std::size_t i, float bottom);
  void draw_strip_title(FrameContext& frame, std::size_t i, const std::vector<RoleRow>& rows);
  // side_by_side.cc
  void draw_side_by_side(FrameContext& frame);
  void draw_page_buttons(FrameContext& frame, std::size_t per_page);
  void draw_compact_plot(FrameContext& frame, std::size_t i, const Area& cell);
  void draw_compact_metric(FrameContext& frame, std::size_t i, const Area& cell);
  void draw_compact_legend(FrameContext& frame, PlotState& plot_state, ImVec2 at);
  struct LegendItem {              // A legend entry.
    std::string key, name, value;  // `key` identifies it for hiding.
    Color color = 0;
    std::size_t source = 0;  // The source whose dash pattern it uses.
    std::size_t marker = kNoMarker;
  };
  static float legend_item_width(const LegendItem& entry, bool is_tight);
  bool draw_legend_item(FrameContext& frame, PlotState& plot_state, const LegendItem& entry,
                        ImVec2& at);
  std::vector<LegendItem> legend_items(const FrameContext& frame, const PlotState& plot_state);
  static void toggle_line(PlotState& plot_state, const std::vector<LegendItem>& entries,
                          const std::string& pressed);
  // input.cc
  void handle_input(FrameContext& frame, const char* id, const Area& area, std::size_t plot);
  void handle_wheel(FrameContext& frame);
  void draw_add_menu(FrameContext& frame);  // Defined in menus.cc
  void draw_menu(FrameContext& frame);
  float lane_labels_height() const;
  bool is_single() const { return !single_title_.empty(); }
  std::string empty_list_text() const;
  bool is_customized() { return by_hand_ = true; }

  static constexpr std::size_t kNoPlot = static_cast<std::size_t>(-1), kNoMarker = kNoPlot;
  std::string single_title_;         // Set by draw_one(),
  float legend_height_ = 0;          // whose plot leaves this much for its legend.
  bool by_hand_ = false;             // The user chose the plots, so defaults do not apply.
  std::uint64_t line_ = 0;           // The timeline that the defaults and metrics came from.
  std::size_t chosen_at_ = kNoPlot;  // How much there was to plot then.
  bool is_compact_ = false;          // The region is low, so the plots have only the essentials.
  std::size_t first_shown_ = 0;      // Of plots that stand side by side.
  std::vector<MetricInfo> metrics_;
  ColumnCache columns_;
  FaultTracker faults_;
  charts::ActionLog log_;
  std::map<std::uint64_t, overview::RunLane>
      lanes_;         // In a comparison, by the ID of each run's timeline.
  float scroll_ = 0;  // Wheel scrolling to apply in the next frame.

  enum class Drag : std::uint8_t { none, press, pan, moment, range } drag_ = Drag::none;
  float pressed_x_ = 0;
  TimeRange pressed_on_;  // The visible range at the press.
  core::Time pressed_at_{};
  bool swallow_ = false;      // The second click of a double click does not seek.
  bool hovers_ = false;       // The cursor was over a time-based area in the previous frame,
  core::Time hovered_{};      // at this time.
  bool over_area_ = false;    // In this frame,
  core::Time under_mouse_{};  // at this time.

  std::string search_;  // Search text for the metric list.
  PlotSpec adding_;     // The spec of the plot being added.
  bool open_add_ = false, open_menu_ = false;
  std::size_t menu_plot_ = kNoPlot;
  core::Time menu_at_{};
};

Color health_color(outcome::Health health);

}  // namespace window
