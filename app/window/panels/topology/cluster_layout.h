// Where the stage puts each node. A single cluster fills the stage: its nodes stand in one or more
// rings, and its clients are boxes on the left. A system has a frame for each group instead
// (system/frame_layout.h). Pure: the same system always gets the same layout.
#pragma once
#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "app/window/panels/topology/geometry.h"
#include "app/window/panels/topology/regions/frames.h"
#include "labs/engine/record/event.h"
#include "labs/engine/world/system.h"

namespace window {

using Nodes = std::vector<record::NodeInfo>;
using Ids = std::vector<core::NodeId>;

inline constexpr float kNodeRadius = 34;       // In plane units.
inline constexpr std::size_t kMaxNodes = 110;  // Above this, each group is drawn as one glyph.

// What a site is in the diagram of a system.
enum class SiteShape : std::uint8_t {
  free,    // It is in no frame.
  frame,   // A closed frame.
  row,     // In an open frame, a node that only serves requests,
  circle,  // one that talks to its peers,
  pill,    // or a companion.
};

// One drawn item: a node, or several of one group.
struct NodeSite {
  core::NodeId node = core::kNobody;  // kNobody: it stands for several.
  Ids nodes{};
  std::size_t group = 0;
  Point at{};
  bool box = false;  // Otherwise a circle.
  SiteShape shape = SiteShape::free;
  // In a system.
  Point room{};  // Half the size of a box.
  std::size_t frame = 0;
  Box label{};  // For a circle: the room for its role. It may be empty.

  bool is_client_box() const { return box && shape == SiteShape::free; }
};

// The nodes that a group has in one region or cell, or all of them.
struct GroupPart {
  std::size_t group = 0;
  Ids nodes{};
};

// The frame of a group, or a container: a region or a cell, which holds such frames.
struct GroupFrame {
  std::string name{};
  // Its own, and then its companions. A container has all that are in it.
  std::vector<GroupPart> parts{};
  std::optional<std::size_t> parent{};  // The container that it is in. That comes before it.
  bool is_container = false;
  core::Region region{};
  std::size_t cell = 0;  // From 1; 0: it is not part of just one.

  Box box{};
  bool is_open = false;
  bool shows_links = false;  // Between its nodes.
  float pills_width = 0;     // At the right of its header.
  Box shards{};              // The room for a tile for each shard. It may be empty.

  bool is_region() const { return is_container && region != core::Region::none; }
  const GroupPart& owner() const { return parts.front(); }  // Not for a container.
};

// Between two frames in the same container or in none. All that goes from one container to another
// shares one line.
struct FrameLine {
  std::size_t from = 0, to = 0;  // Frames.
  Route route;
  bool carries_messages = false;
};

struct GroupLayout {
  std::string name, kind;
  std::vector<core::NodeId> nodes;
  std::vector<std::size_t> to;    // The groups it is connected to.
  std::vector<std::size_t> asks;  // Groups it uses only to find out where to send requests.
  // A client group: nothing calls it, and its nodes do not talk to each other.
  bool clients = false;
  bool works = false;  // Its nodes have workers and a queue.
  bool is_sidecar = false;
  bool collapsed = false;     // One glyph.
  bool can_collapse = false;  // The user can collapse and expand it.
  Point center;
  float radius = 0;  // The radius of its outermost ring.
  std::size_t cells = 1, shards = 1;
  std::size_t host = 0;  // In a system: the group in whose frame it lives, or itself.

  std::size_t shard_of(core::NodeId node) const {
    return (node - nodes.front()) * cells * shards / nodes.size();
  }
  std::size_t cell_of(core::NodeId node) const {
    return (node - nodes.front()) * cells / nodes.size();
  }
};

struct ClusterLayout {
  std::vector<GroupLayout> groups;
  std::vector<NodeSite> sites;
  std::vector<std::size_t> site_of;  // Indexed by node ID - 1.
  float node_radius = kNodeRadius;
  float shortest_link = 0;  // Between the centers of two circles of a ring; 0: there is none.
  // The rest is empty unless it is a system.
  std::vector<GroupFrame> group_frames{};
  std::vector<FrameLine> lines{};
  std::set<std::pair<std::size_t, std::size_t>> connections{};  // From host to host.
  PlaceFrames frames{};  // Each region's container, and the buttons of its zones.
  std::vector<core::Location> locations{};  // Indexed by node ID - 1, if it has regions.
  // While the system is being edited: the room for what does not run yet, by the names of groups.
  std::map<std::string, Box> added_boxes{};
  std::map<std::pair<std::string, std::string>, Route> added_lines{};

  bool is_system() const { return !group_frames.empty(); }
  // The line between two frames or their containers, from the first to the second if there is one each
  // way; or null.
  const FrameLine* line_between(std::size_t from, std::size_t to) const;
  // The nodes at an end of a line: those of the frame's own group, and their sidecars.
  Ids line_end(std::size_t frame) const;
  // Whether a line is drawn between these sites themselves.
  bool shows_link(const NodeSite& a, const NodeSite& b) const;
  // Whether the first node's group calls the second's.
  bool calls(core::NodeId from, core::NodeId to) const;
  // Its group has nodes in other frames too.
  bool is_divided(const GroupFrame& frame) const {
    return frame.is_container || frame.owner().nodes != groups[frame.owner().group].nodes;
  }
  const NodeSite& site_for(core::NodeId node) const { return sites[site_of[node - 1]]; }
  const GroupLayout& group_of(core::NodeId node) const { return groups[site_for(node).group]; }
  // True if two nodes can talk: they are in the same non-client group, or in connected groups,
  // and not in different cells.
  bool linked(core::NodeId a, core::NodeId b) const;
  Box bounds() const;
};

// `opened`: groups to show node by node regardless of size.
ClusterLayout place_nodes(const std::vector<record::NodeInfo>& nodes,
                          const std::vector<world::Group>& groups,
                          const std::set<std::string>& opened);
// Without their positions.
std::vector<GroupLayout> collect_groups(const Nodes& nodes,
                                        const std::vector<world::Group>& groups);

}  // namespace window
