// The stage: a cluster or a system at the current time, and the gestures that inject faults.
//
// A fault tool from the bar gets the mouse while it is picked. Otherwise, dragging a node only moves
// it, or its frame, or in a system with regions takes it to another zone. Every other drag with the
// left button belongs to the cut tool. The wheel zooms, a middle or right drag pans, and a
// double-click fits the view. A click selects, Shift-click adds to the selection, and a right click
// opens a menu. Double-clicking a frame opens or closes it. Double-clicking a node shows its insides;
// with two selected, both are shown side by side.
#pragma once
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "app/window/panels/insides/search_field.h"
#include "app/window/panels/topology/cut_tool.h"
#include "app/window/panels/topology/paint/paint.h"
#include "app/window/panels/topology/status_line.h"
#include "app/window/panels/topology/system/frame_layout.h"
#include "app/window/panels/topology/tools/chips.h"
#include "app/window/panels/topology/tools/fault_tool.h"
#include "app/window/panels/topology/topology_menu.h"
#include "app/window/shell/view.h"
#include "app/window/widgets/message_filter.h"

namespace window {

// An editor that works on the running stage. The stage leaves room for what it has added.
struct StageEditor {
  Additions additions;
  bool is_dragging = false;  // It then has the mouse before all else.
  // Comes after the tools and chips. `is_free`: the mouse is over the stage, and no other gesture is
  // under way. Returns true if the mouse belongs to the editor now.
  std::function<bool(bool is_free)> handle_mouse;
  std::function<void(ImDrawList&)> paint;
};

class Topology {
 public:
  void draw(const RunView& view, Selection& selection, ActionQueue& actions,
            const StageEditor* editor = nullptr);
  // Escape would put down a tool, cancel a gesture or close something.
  bool wants_escape() const {
    return tools_.tool() != Tool::select || gesture_in_progress() || menu_.is_open() ||
           !insides_nodes_.empty();
  }
  void request_fit() { fitted_ = true; }
  const Drawing& drawing() const { return drawing_; }  // From the last frame, for tests.
  const CutTool& cuts() const { return cuts_; }
  const ClusterLayout& cluster_layout() const { return places_; }
  const Camera& camera() const { return lens_.camera; }

  bool veiled = false;        // A prediction is open: see guide_overlay.h.
  bool clicked = false;       // Set by a left click, and cleared by the workbench.
  bool shows_insides = true;  // Small, beside each node. Not while a board shows them large.
  MessageFilter messages;

 private:
  // The state of a mouse gesture, from press to release.
  struct Gesture {
    enum class Kind : unsigned char { none, press, node, pan } what = Kind::none;
    int button = 0;
    Point pressed;  // In screen coordinates.
    HitResult on;
    Point grabbed;  // A dragged node's original position on the plane, or a frame's offset.
    // The press target, stored by identity because the drawing keeps changing during the gesture.
    std::size_t row = timeline::kNone;
    core::NodeId from = core::kNobody, to = core::kNobody;
    bool add = false;  // Extend the selection: Shift or Ctrl is held.
  };

  void update_positions(const RunView& view, const Selection& selection);
  void update_frames(const RunView& view, const Selection& selection);
  void update_viewport(const RunView& view);
  // A mouse button is held.
  bool gesture_in_progress() const {
    return gesture_.what != Gesture::Kind::none || cuts_.is_dragging();
  }
  bool update_hover();
  void dispatch_mouse(bool hovered, const RunView& view, Selection& selection, ActionQueue& actions,
                      const StageEditor* editor);
  void apply_tool(bool hovered, const RunView& view, ActionQueue& actions);
  void handle_mouse(bool hovered, Selection& selection);
  void on_double_click();
  void on_press(int button);
  void on_drag();
  bool still_exists(HitResult hit) const;  // Whether it is still in the drawing.
  void on_click(Selection& selection);
  void click_node(std::size_t site, bool add, Selection& selection);
  void open_menu(Selection& selection);
  std::optional<std::size_t> frame_of(HitResult hit) const;
  // The frame itself, or the container that it is in.
  const GroupFrame& outer_frame(std::size_t frame) const {
    return places_.group_frames[places_.group_frames[frame].parent.value_or(frame)];
  }
  Ids carried_nodes() const;  // Those that are being dragged to another zone.
  void move_grabbed(Point to);
  core::Location place_under_mouse() const;
  void drop_into_frame(const RunView& view, ActionQueue& actions);
  void toggle_group(std::size_t group);
  void paint_stage(ImDrawList& list, const RunView& view, const StageEditor* editor);
  void paint_carried_nodes(ImDrawList& list, const RunView& view) const;
  void paint_hint() const;
  void publish_hover(const RunView& view, Selection& selection);
  std::string hover_tooltip(const RunView& view) const;
  // inside.cc
  void open_insides(Ids nodes);
  Box insides_popup_bounds() const;
  void draw_insides_popup(const RunView& view, Selection& selection, ActionQueue& actions);
  void draw_insides_header(const RunView& view);
  void draw_insides_body(const RunView& view, Selection& selection, ActionQueue& actions);
  void draw_group_membership(const RunView& view);

  NameCache names_;
  ClusterLayout places_;
  // By group and node (kNobody: the collapsed group).
  std::map<std::pair<std::size_t, core::NodeId>, Point> moved_;
  Point room_;  // For which the frames were arranged.
  FrameChoices frame_choices_;
  std::set<std::string> opened_;   // Groups shown node by node.
  std::set<std::string> hidden_;   // Message kinds.
  std::set<core::NodeId> picked_;  // Selected with Shift-click; acted on together.
  InsidesCache small_, large_{true};
  SearchField search_;
  SettingsTracker settings_;
  Ids insides_nodes_;       // The zero, one or two nodes whose insides are shown.
  std::string part_;        // The part of them that is shown large.
  float inside_tall_ = 60;  // From the previous frame.
  Viewport lens_;
  Drawing drawing_;
  LabelLayout layout_;
  HitResult under_;
  Gesture gesture_;
  TopologyMenu menu_;
  CutTool cuts_;
  ToolBar tools_;
  FaultTool fault_tool_;
  std::vector<ActiveFault> faults_;
  Chips chips_;
  bool fitted_ = true, placed_ = false, first_ = true;
  // The hovered node that this panel reported to the others.
  core::NodeId published_node_ = core::kNobody;
  std::size_t published_row_ = timeline::kNone;
};

}  // namespace window
