// One lane per node, with time running to the right: messages as arrows, drops as crosses, and causality.
#pragma once
#include <optional>
#include <set>
#include <string>

#include "app/window/panels/events/filter.h"
#include "app/window/shell/view.h"
#include "app/window/widgets/charts.h"
#include "imgui.h"
#include "labs/output/charts/insides_bands.h"

namespace window {

struct SpaceTime {
  void draw(const View& view, Selection& selection, ActionQueue& actions);
  // The selectable shapes, identified by their row in the recording.
  const SpaceTimeShapes& shapes() const { return shapes_; }

 private:
  // Layout in screen pixels.
  struct Places {
    ImVec2 least, greatest;  // The panel's.
    float names = 0;         // The right edge of the lane names.
    float label_y = 0, top = 0, bottom = 0;
  };
  // Chooses the visible range: see stretch.cc.
  enum class Zoom : std::uint8_t { automatic, shared, close };
  void follow_subject(const View& view, Selection& selection);
  Stretch choose_stretch(const View& view, Selection& selection, float width);
  Stretch stretch_of_subject(const View& view) const;
  bool holds_too_much(const View& view, const Stretch& stretch, float width) const;
  std::optional<core::Time> centre_of(const View& view, const Selection& selection);
  float draw_stretch(const View& view, Selection& selection, float x, float y, float right);
  bool chip(const std::string& words, const std::string& tip, float& x, float y, float right) const;

  Places places() const;
  void fold(const View& view, const Selection& selection, const Places& at);
  void light_causes(const View& view, const Selection& selection);
  void draw_head(const View& view, Selection& selection, const Places& at);
  void draw_legend(const View& view, float left, float right, float y);
  void draw_names(const View& view, Selection& selection, const Places& at);
  void hands(const View& view, Selection& selection, ActionQueue& actions, const Places& at);
  void wheel(const View& view, Selection& selection, const Places& at);
  void drag(const View& view, Selection& selection, ActionQueue& actions);
  void take_stretch(Selection& selection, const Stretch& next);
  void click(const View& view, Selection& selection, ActionQueue& actions);
  void toggle_lane(core::NodeId node);  // Collapses or expands the lane.
  bool collapse_button(const Lane& lane, const Places& at, float half, bool lane_hovered);
  void tip(const View& view, const Places& at, const std::vector<const charts::InsidesSlice*>& insides);
  std::string words_at(const View& view, ImVec2 mouse, const Places& at) const;
  void draw_menu(const View& view, Selection& selection, ActionQueue& actions);

  Zoom zoom_ = Zoom::automatic;
  std::string close_text_;                      // The close-up's subject; empty: the shared range is shown.
  std::optional<DecisiveMoment> close_moment_;  // Set if the subject is such a moment.
  bool was_close_ = false;                      // In the previous frame.
  DecisiveMoments decisive_;
  std::optional<requests::SubjectRows> only_;
  std::uint64_t only_line_ = 0;  // The timeline it belongs to.
  TrafficBands traffic_;
  charts::InsidesBands insides_;

  CollapsedLanes folded_;
  std::set<record::NameId> hidden_;  // Hidden message types.
  FilterBox filter_;
  Faults faults_;
  Lanes lanes_;
  TimeAxis time_;
  SpaceTimeShapes shapes_;
  timeline::Cone cone_;
  std::uint64_t cone_line_ = 0;  // The cone's timeline; rows differ between branches.
  std::size_t cone_rows_ = 0;    // The run's length when the cone was computed.
  double cone_found_ = 0;        // When it was computed, in UI clock time.
  float scroll_ = 0;             // Vertical scroll when the lanes do not fit.
  enum class Hold : std::uint8_t { nothing, pan, moment, range } hold_ = Hold::nothing;
  bool moved_ = false;    // The mouse has moved since the press.
  core::Time held_at_{};  // The time under the press.
  std::uint32_t hovered_ = kNoRow;
  bool hovers_ = false;              // This panel set hovered_row.
  std::uint32_t menu_row_ = kNoRow;  // The open menu's subject.
  core::NodeId menu_node_ = core::kNobody;
  core::Time menu_at_{};
};

}  // namespace window
