// How the cluster is viewed, and the sizes on the screen that follow from it.
#pragma once
#include <set>
#include <string>
#include <vector>

#include "app/window/panels/insides/insides_cache.h"
#include "app/window/panels/settings/values.h"
#include "app/window/panels/topology/cluster_layout.h"
#include "app/window/widgets/message_filter.h"

namespace window {

// A panel shorter than this, at scale 1, also omits the hint at the bottom.
inline constexpr float kHintFrom = 400;

struct Viewport {
  Camera camera;
  Box window;       // The panel, in screen coordinates.
  float scale = 1;  // The UI scale.
  float flow = 0;   // 0: single messages; 1: flows; in between: a crossfade.
  const std::set<std::string>* hidden = nullptr;  // Message kinds.
  const MessageFilter* messages = nullptr;
  const std::set<core::NodeId>* picked = nullptr;  // By Shift-click.
  std::size_t tip_for = timeline::kNone;           // The site to build a tooltip for.
  InsidesCache* insides = nullptr;                 // Null: decode them each time.
  // Curves on the screen that messages do not get past.
  std::vector<std::vector<Point>> barriers{};
  float node_radius = kNodeRadius;  // On the plane.
  std::size_t hovered_line = timeline::kNone;
  const std::vector<NodeSettings>* settings = nullptr;  // Null: frames do not show them.
};

// The distance in pixels from a site's center to its rim in the given direction.
float distance_to_rim(const NodeSite& site, const Viewport& lens, Point direction);
// The visible part of the link between two sites.
Route link_route(const ClusterLayout& places, const NodeSite& a, const NodeSite& b,
                 const Viewport& lens);
// On the plane. The circles of a tight ring shrink, so that the links between them can be cut by hand,
// but not so far that they lose their names. `zoom` is at scale 1.
float radius_with_room_to_cut(const ClusterLayout& places, float zoom);
float node_radius_in_pixels(const Viewport& lens);
Point box_half_size(const NodeSite& site, const Viewport& lens);
// A label's center, moved as little as needed to keep it inside the panel.
Point clamp_to_window(Point middle, Point half, const Box& window, float scale);
// The height reserved at the top of the panel for the title, the legend and the labels above nodes.
float header_height(const Box& window, float scale, bool crowd = false);
// What a system's headline and legend leave for its frames.
Box room_for_frames(const Box& window, float scale);
// A camera that shows everything, with a margin for labels.
Camera fitted_camera(const ClusterLayout& places, const Box& window, float scale,
                     bool with_insides = true);

}  // namespace window
