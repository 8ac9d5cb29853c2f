// One lane per node, with time running to the right: messages as arrows, drops as crosses, and
// causality.
#pragma once
#include <optional>
#include <set>
#include <string>

#include "app/window/panels/events/filter_box.h"
#include "app/window/shell/view.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/message_filter.h"
#include "imgui.h"
#include "labs/output/charts/state_bands.h"

namespace window {

struct SpaceTimePanel {
  void draw(const RunView& view, Selection& selection, ActionQueue& actions);
  // The selectable shapes, identified by their row in the recording.
  const SpaceTimeShapes& shapes() const { return shapes_; }

  MessageFilter messages;

 private:
  // Layout in screen pixels.
  struct PanelLayout {
    ImVec2 least, greatest;  // The panel's.
    float names = 0;         // The right edge of the lane names.
    float label_y = 0, top = 0, bottom = 0;
  };
  // Chooses the visible range: see stretch.cc.
  enum class ZoomMode : std::uint8_t { automatic, shared, close };
  void follow_subject(const RunView& view, Selection& selection);
  TimeRange choose_time_range(const RunView& view, Selection& selection, float width);
  TimeRange subject_time_range(const RunView& view) const;
  bool is_too_dense(const RunView& view, const TimeRange& stretch, float width) const;
  std::optional<core::Time> center_time(const RunView& view, const Selection& selection);
  float draw_range_chips(const RunView& view, Selection& selection, float x, float y, float right);
  bool draw_chip(const std::string& label, const std::string& tip, float& x, float y,
                 float right) const;

  PanelLayout compute_layout() const;
  void build_shapes(const RunView& view, const Selection& selection, const PanelLayout& at);
  void highlight_causes(const RunView& view, const Selection& selection);
  void draw_header(const RunView& view, Selection& selection, const PanelLayout& at);
  void draw_legend(const RunView& view, float left, float right, float y);
  void draw_lane_names(const RunView& view, Selection& selection, const PanelLayout& at);
  void handle_mouse(const RunView& view, Selection& selection, ActionQueue& actions,
                    const PanelLayout& at);
  void handle_wheel(const RunView& view, Selection& selection, const PanelLayout& at);
  void on_drag(const RunView& view, Selection& selection, ActionQueue& actions);
  void set_time_range(Selection& selection, const TimeRange& next);
  void on_click(const RunView& view, Selection& selection, ActionQueue& actions);
  void toggle_lane_collapsed(core::NodeId node);  // Collapses or expands the lane.
  bool collapse_button(const Lane& lane, const PanelLayout& at, float half, bool lane_hovered);
  void draw_tooltip(const RunView& view, const PanelLayout& at,
                    const std::vector<const charts::StateSlice*>& insides);
  std::string tooltip_at(const RunView& view, ImVec2 mouse, const PanelLayout& at) const;
  void draw_menu(const RunView& view, Selection& selection, ActionQueue& actions);

  ZoomMode zoom_ = ZoomMode::automatic;
  std::string close_text_;  // The close-up's subject; empty: the shared range is shown.
  std::optional<TurningPoint> close_moment_;  // Set if the subject is such a moment.
  bool was_close_ = false;                    // In the previous frame.
  TurningPoints decisive_;
  std::optional<requests::FocusRows> only_;
  std::uint64_t only_line_ = 0;  // The timeline it belongs to.
  TrafficBands traffic_;
  charts::StateBands insides_;

  CollapsedLanes folded_;
  std::set<record::NameId> hidden_;  // Hidden message types.
  FilterBox filter_;
  FaultTracker faults_;
  Lanes lanes_;
  TimeAxis time_;
  SpaceTimeShapes shapes_;
  timeline::CausalCone cone_;
  std::uint64_t cone_line_ = 0;  // The cone's timeline; rows differ between branches.
  std::size_t cone_rows_ = 0;    // The run's length when the cone was computed.
  double cone_found_ = 0;        // When it was computed, in UI clock time.
  float scroll_ = 0;             // Vertical scroll when the lanes do not fit.
  enum class DragMode : std::uint8_t { nothing, pan, moment, range } hold_ = DragMode::nothing;
  bool moved_ = false;       // The mouse has moved since the press.
  core::Time drag_start_{};  // The time under the press.
  std::uint32_t hovered_ = kNoRow;
  bool hovers_ = false;              // This panel set hovered_row.
  std::uint32_t menu_row_ = kNoRow;  // The open menu's subject.
  core::NodeId menu_node_ = core::kNobody;
  core::Time menu_at_{};
};

}  // namespace window
