// Converts between drawn lines and network cuts: which links a line crosses and which commands cut
// them, and which cuts exist at a given time and how to draw them. Pure geometry and text;
// cut_tool.h has the mouse and the painting.
#pragma once
#include <string>
#include <utility>
#include <vector>

#include "app/window/panels/topology/cluster_layout.h"
#include "labs/engine/timeline/timeline.h"

namespace window {

// Names the nodes for a command: `S1 S3`, or `S1..S60` for a long run of consecutive nodes.
std::string format_node_list(const Nodes& nodes, Ids ids);

// The links that the line crosses, as pairs with the lower ID first. All nodes of a collapsed group
// share one position.
std::vector<std::pair<core::NodeId, core::NodeId>> crossed_links(const ClusterLayout& places,
                                                                 const std::vector<Point>& line);

// The crossed links that the user intended. Clients link to every server, so any line through a
// ring also crosses client links; those count only if the line crosses nothing else.
std::vector<std::pair<core::NodeId, core::NodeId>> links_to_cut(
    const ClusterLayout& places, std::vector<std::pair<core::NodeId, core::NodeId>> crossed);

// Commands that cut exactly these links: `partition A.. | B..` if they split a group in two,
// otherwise one per pair.
std::vector<std::string> cut_commands(
    const Nodes& nodes, const ClusterLayout& places,
    const std::vector<std::pair<core::NodeId, core::NodeId>>& crossed);

// Commands that separate the nodes inside a rubber band from the rest of their groups.
std::vector<std::string> isolate_box_commands(const Nodes& nodes, const ClusterLayout& places,
                                              const Box& band);

// An active cut.
struct Cut {
  Ids a, b;                           // The two sides. The curve is drawn around `a`.
  bool a_to_b = true, b_to_a = true;  // Which directions are cut.
  core::Time since{};
  bool sides = true;  // It separates sets of nodes rather than single links.
  std::string key(const Nodes& nodes) const {
    return format_node_list(nodes, a) + " | " + format_node_list(nodes, b);
  }
};
std::vector<Cut> active_cuts(const ClusterLayout& places,
                             const std::vector<timeline::LinkState>& links);
std::string heal_command(const Nodes& nodes, const Cut& cut);
// Re-cuts in these directions.
std::string cut_direction_command(const Nodes& nodes, const Cut& cut, bool a_to_b, bool b_to_a);

// A cut's curve on the plane, offset by the current drag; empty if no clear curve exists. Two
// points form a straight bar.
std::vector<Point> cut_curve(const ClusterLayout& places, const Cut& cut, Point moved = {});

}  // namespace window
