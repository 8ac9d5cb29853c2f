// The canvas's drawing area: a box for each group, and a line from each caller to its callee.
//
// Dragging a box moves it, dragging the background pans, and the wheel zooms.
// Dragging from a box's port draws a line; dropping it on empty space offers groups to connect.
// A click selects, and a right click opens a menu.
//
// A system that runs is edited on its stage instead, whose frames and lines then are the boxes and lines.
#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "app/window/pages/canvas/diagnostics.h"
#include "app/window/pages/canvas/region_map.h"
#include "app/window/shell/view.h"
#include "app/window/widgets/ui_context.h"
#include "labs/engine/outcome/outcome.h"

namespace window {

class Topology;

class Diagram {
 public:
  struct SelectedItem {
    std::size_t box = kNoGroup;
    std::size_t to = kNoGroup;  // Selects the line from `box` to this group.
    friend bool operator==(const SelectedItem&, const SelectedItem&) = default;
  };
  struct BoxSummary {  // A short summary shown in a group's box.
    std::string words;
    outcome::Health health{};
  };

  // Fills the current region, allowing for the height that is covered at the bottom.
  void draw(Draft& draft, const std::vector<Diagnostic>& troubles,
            const std::vector<BoxSummary>& facts, float covered);
  struct RunningStage {
    Topology& stage;
    const RunView& run;
    Selection& selection;
    ActionQueue& actions;
  };
  // Fills the current region with the stage, and shows on it how the draft differs from the run.
  void draw_on(const RunningStage& running, Draft& draft, const std::vector<Diagnostic>& troubles,
               const std::vector<BoxSummary>& facts);
  // On the screen, as of the last frame. By group.
  const std::vector<Box>& boxes() const { return boxes_; }
  void request_fit() { fits_ = true; }
  // Call when switching to another draft.
  void clear_state() {
    chosen = {};
    gesture_ = {};
    map_ = {};
    fits_ = true;
    touched_ = false;
  }
  void draw_regions_menu(Draft& draft);  // With its button, at the layout cursor.
  bool remove_selected(Draft& draft);
  bool contains(ImVec2 on_screen) const;
  BoxPosition screen_to_diagram(ImVec2 on_screen) const;
  BoxPosition view_center() const {
    return screen_to_diagram({(top_left_.x + greatest_.x) / 2, (top_left_.y + greatest_.y) / 2});
  }
  ImVec2 to_screen(BoxPosition spot) const;                     // In screen coordinates.
  float pixels_per_unit() const { return ui().scale * zoom_; }  // Pixels per sheet unit.

  SelectedItem chosen;

 private:
  struct HitTarget {
    enum class Kind : unsigned char { ground, box, out, in, line, chip } what = Kind::ground;
    std::size_t box = kNoGroup, to = kNoGroup;
    core::Location place{};  // Of a chip, or of the frame on the ground.
  };
  struct Gesture {
    int button = -1;  // -1: none is held.
    HitTarget on;
    ImVec2 pressed{};
    BoxPosition grabbed;  // The box's original position.
    bool moved = false;
  };

  struct Connection {
    std::size_t from = 0, to = 0;
    Route route;              // On the screen.
    bool is_running = false;  // The stage has drawn it.
  };

  void fit_to_view(const Draft& draft, float covered);
  void drop_stale_state(const Draft& draft);
  void update_routes(const Draft& draft);

  // On the stage (diagram_on_stage.cc).
  void follow_stage(const Topology& stage, const Draft& draft);
  bool handle_stage_mouse(Draft& draft, bool is_free);
  void paint_removals(ImDrawList& list, const RunningStage& running, const Draft& draft) const;

  // Mouse input (diagram_input.cc).
  void handle_mouse(Draft& draft);
  HitTarget hit_test(const Draft& draft, ImVec2 mouse) const;
  void on_press(const Draft& draft, ImVec2 mouse);
  void on_drag(Draft& draft, ImVec2 mouse);
  void on_release(Draft& draft, ImVec2 mouse);
  void zoom_at(ImVec2 mouse, float factor);
  bool is_dragging_line() const;  // A line is being dragged.
  void draw_menu(Draft& draft);
  void draw_connect_suggestions(Draft& draft);

  // Regions (diagram_regions.cc).
  core::Location drop_target(const Gesture& gesture) const;
  void drop_into_frame(Draft& draft, const Gesture& done) const;
  void paint_regions(ImDrawList& list) const;
  void paint_chip(ImDrawList& list, const Draft& draft, const RegionMap::Chip& chip) const;

  // Painting (diagram_paint.cc).
  void paint_background(ImDrawList& list) const;
  void paint_coverage(ImDrawList& list, const Draft& draft) const;
  void paint_connections(ImDrawList& list, const Draft& draft,
                         const std::vector<Diagnostic>& troubles) const;
  void paint_boxes(ImDrawList& list, const Draft& draft, const std::vector<Diagnostic>& troubles,
                   const std::vector<BoxSummary>& facts) const;
  void paint_box(ImDrawList& list, const Draft& draft, std::size_t which, bool trouble,
                 const BoxSummary& fact) const;
  void paint_ports(ImDrawList& list, const world::Group& group, std::size_t which) const;
  void paint_dragged_line(ImDrawList& list, const Draft& draft) const;
  void paint_label(ImDrawList& list, ImVec2 at, std::string_view text, Color ink, ImFont* font,
                   float room, float align = 0) const;
  Camera camera() const {
    return {pixels_per_unit(), {top_left_.x + shift_.x, top_left_.y + shift_.y}};
  }
  ImVec2 port_position(std::size_t which, bool out) const;

  ImVec2 top_left_{}, greatest_{};  // The region's bounds.
  ImVec2 shift_{};                  // The sheet's origin within the region.
  float zoom_ = 1;
  bool fits_ = true, touched_ = false;
  // The lines, and what they were routed for.
  std::vector<std::vector<std::size_t>> routed_callees_;
  std::vector<BoxPosition> routed_spots_;
  diagram::Arrangement arrangement_;
  std::vector<Route> routes_;  // By edge of the arrangement.
  std::vector<Box> boxes_;
  std::vector<bool> is_running_;  // By group: the stage has drawn it.
  std::vector<Connection> connections_;
  bool is_on_stage_ = false;
  RegionMap map_;
  HitTarget under_;
  Gesture gesture_;
  struct {  // A line dropped on empty space.
    std::size_t box = kNoGroup;
    bool out = true;
    BoxPosition spot;
  } open_end_;
};

}  // namespace window
