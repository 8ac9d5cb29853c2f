// Chips: small labels on what they are about. An active fault is one, which a click adjusts and its
// cross removes. So is what a system's lines and nodes do about it, such as an open breaker.
#pragma once
#include <map>

#include "app/window/panels/topology/paint/paint.h"
#include "app/window/panels/topology/tools/active_faults.h"
#include "app/window/panels/topology/topology_menu.h"

namespace window {

class Chips {
 public:
  // It finds room around all text so far, so it comes late.
  void paint(ImDrawList& list, const RunView& view, const ClusterLayout& places,
             const Drawing& drawing, const std::vector<ActiveFault>& faults, const Box& room);
  // For the chips of the last frame. Returns true if the mouse is on one.
  bool handle_mouse(bool is_free, TopologyMenu& menu, ActionQueue& actions);
  std::string tooltip_text() const;  // Empty unless the mouse is on a fault.

  struct Chip {
    std::string owner, text;
    Health health = Health::degraded;
    Box anchor;  // A point, for a chip on a line.
    std::optional<ActiveFault> fault{};
    Box box{};

    std::string key() const;
    Box cross() const;
  };

 private:
  void paint_chip(ImDrawList& list, const Chip& chip) const;

  std::vector<Chip> chips_;
  std::map<std::string, Point> offsets_;  // From their anchors. A chip stays where it is if it can.
  std::string hovered_;                   // Its key.
  bool is_on_cross_ = false;
};

}  // namespace window
