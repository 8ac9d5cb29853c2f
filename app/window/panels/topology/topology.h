// The cluster at the current time (nodes, links, messages in flight, cuts), and the gestures that inject faults.
//
// Dragging a node only moves it. Every other drag with the left button belongs to the cut tool.
// The wheel zooms, a middle or right drag pans, and a double-click fits the view.
// A click selects, Shift-click adds to the selection, and a right click opens a menu.
// Double-clicking a node shows its insides; with two selected, both are shown side by side.
#pragma once
#include <map>
#include <set>
#include <string>
#include <vector>

#include "app/window/panels/topology/cut_tool.h"
#include "app/window/panels/topology/menu.h"
#include "app/window/panels/topology/paint/paint.h"
#include "app/window/shell/view.h"

namespace window {

class Topology {
 public:
  void draw(const View& view, Selection& selection, ActionQueue& actions);
  void fit() { fitted_ = true; }
  const Drawing& drawing() const { return drawing_; }  // From the last frame, for tests.
  const CutTool& cuts() const { return cuts_; }
  const Places& places() const { return places_; }
  const Camera& camera() const { return lens_.camera; }

  bool veiled = false;  // A prediction is open: see guided.h.

 private:
  // The state of a mouse gesture, from press to release.
  struct Gesture {
    enum class What : unsigned char { none, press, node, pan } what = What::none;
    int button = 0;
    Point pressed;  // In screen coordinates.
    Hit on;
    Point grabbed;  // A dragged node's original position on the plane.
    // The press target, stored by identity because the drawing keeps changing during the gesture.
    std::size_t row = timeline::kNone;
    core::NodeId from = core::kNobody, to = core::kNobody;
    bool add = false;  // Extend the selection: Shift or Ctrl is held.
  };

  void put_places(const View& view);
  void look_through_lens(const View& view);
  bool busy() const { return gesture_.what != Gesture::What::none || cuts_.busy(); }  // A mouse button is held.
  bool hover();
  void handle(bool hovered, Selection& selection);
  void press(int button);
  void drag();
  bool is_there(Hit what) const;  // Whether it is still in the drawing.
  void click(Selection& selection);
  void click_node(std::size_t site, bool add, Selection& selection);
  void open_menu(Selection& selection);
  void move_site(std::size_t site, Point to);
  void toggle_group(std::size_t group);
  void paint_hint() const;
  void say_under(const View& view, Selection& selection);
  std::string words_under(const View& view) const;
  // inside.cc
  void look_inside(Ids nodes);
  Box place_of_inside() const;
  void draw_inside(const View& view, Selection& selection, ActionQueue& actions);
  void draw_inside_head(const View& view);
  void draw_inside_body(const View& view, Selection& selection, ActionQueue& actions);
  void draw_beliefs(const View& view);

  KnownNames names_;
  Places places_;
  std::map<std::pair<std::size_t, core::NodeId>, Point> moved_;  // By group and node (kNobody: the collapsed group).
  std::set<std::string> opened_;                                 // Groups shown node by node.
  std::set<std::string> hidden_;                                 // Message kinds.
  std::set<core::NodeId> picked_;                                // Selected with Shift-click; acted on together.
  KnownInsides small_, large_{true};
  Ids inside_;              // The zero, one or two nodes whose insides are shown.
  std::string part_;        // The part of them that is shown large.
  float inside_tall_ = 60;  // From the previous frame.
  Lens lens_;
  Drawing drawing_;
  Layout layout_;
  Hit under_;
  Gesture gesture_;
  TopologyMenu menu_;
  CutTool cuts_;
  bool fitted_ = true, placed_ = false, first_ = true;
  core::NodeId said_node_ = core::kNobody;  // The hovered node that this panel reported to the others.
  std::size_t said_row_ = timeline::kNone;
};

}  // namespace window
