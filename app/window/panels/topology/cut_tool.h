// Network cuts on the stage: drawing, moving and healing them with the mouse, and painting them.
// cuts.h has the geometry.
//
// Dragging on the background cuts the links that the line crosses; with Shift, it separates the
// enclosed nodes from the rest. Dragging a cut moves it to other links, a click opens its menu, and
// its button heals it.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "app/window/panels/topology/cuts.h"
#include "app/window/panels/topology/paint/paint.h"
#include "app/window/panels/topology/topology_menu.h"

namespace window {

struct DrawnCut {  // In screen pixels.
  std::vector<Point> curve;
  std::string words;   // "cut since 2.40 s"
  Box label, heal;     // `heal`: the button at the label's right end.
  bool quiet = false;  // One of many: its label is shown only on hover.
};

// The panel calls the functions in the order in which they are declared, once per frame.
class CutTool {
 public:
  // Finds the cuts at the current time and returns their curves. The arguments must outlive the
  // frame.
  std::vector<std::vector<Point>> update(const RunView& view, const ClusterLayout& places,
                                         const Viewport& lens);
  // Returns the space that the labels take.
  std::vector<Box> place_labels(const Drawing& drawing);
  // `free`: the mouse is over the stage and no other gesture is under way. `under`: what else is
  // under it. Returns true if the mouse belongs to this tool now.
  bool handle_mouse(bool free, HitResult under, TopologyMenu& menu, ActionQueue& actions);
  void paint_curves(ImDrawList& list) const;  // Below the messages and nodes.
  void paint_overlay(ImDrawList& list, bool can_undo);
  std::string tooltip_text() const;  // Empty unless the mouse is over a cut.

  bool is_drawing() const { return is_dragging() && drag_.moved; }
  bool is_dragging() const { return drag_.what != Drag::Kind::none; }
  const std::vector<Cut>& all() const { return cuts_; }
  const std::vector<DrawnCut>& drawn_cuts() const { return drawn_; }  // In the same order.

 private:
  struct Hover {
    std::size_t cut = timeline::kNone;
    bool heal = false;
  };
  struct Drag {
    enum class Kind : unsigned char { none, line, band, cut, heal } what = Kind::none;
    bool moved = false;       // Otherwise it is still a click.
    Point pressed;            // On the screen.
    std::vector<Point> line;  // On the plane.
    Cut cut;                  // A copy, because the cuts may change during the drag.
  };
  Hover find(Point mouse, HitResult under) const;
  bool on_press(HitResult under, TopologyMenu& menu, ActionQueue& actions);
  void on_release(TopologyMenu& menu, ActionQueue& actions);
  Point drag_offset() const;
  std::vector<Point> drawn_line() const;
  std::vector<std::string> pending_drag_commands() const;  // Those that releasing now would run.
  std::vector<std::string> move_cut_commands() const;
  void paint_preview(ImDrawList& list) const;
  void paint_undo_prompt(ImDrawList& list);

  const Nodes* nodes_ = nullptr;
  const ClusterLayout* places_ = nullptr;
  const Viewport* lens_ = nullptr;
  std::vector<Cut> cuts_;
  std::vector<DrawnCut> drawn_;
  Hover hover_;
  Drag drag_;
  // The last drag's commands, shown for a while with a way to undo them.
  std::string done_;
  double done_at_ = 0;
  Box undo_;
};

}  // namespace window
