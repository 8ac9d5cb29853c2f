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
inline constexpr Point kHalfCard{88, 58};      // Likewise.
inline constexpr std::size_t kMaxNodes = 110;  // Above this, each group is drawn as one glyph.

// What a site is in the diagram of a system.
enum class SiteShape : std::uint8_t {
  free,    // It is in no frame.
  frame,   // A closed frame.
  row,     // In an open frame, a node that only serves requests,
  circle,  // one that talks to its peers,
  pill,    // or a companion.
};

// One drawn item: a node or a collapsed group.
struct NodeSite {
  core::NodeId node = core::kNobody;  // kNobody: the whole group.
  std::size_t group = 0;
  Point at;
  bool box = false;   // Clients: a box instead of a circle.
  bool card = false;  // A larger box with room for workers, a queue and a problem.
  Point room{};  // For a card: how far it can extend from its center without touching the next.
  // In a system, `room` is exactly half the size of a box.
  SiteShape shape = SiteShape::free;
  std::size_t frame = 0;
  Box label{};  // For a circle in a frame: the room for its role. It may be empty.
};

struct GroupFrame {
  std::vector<std::size_t> groups;  // Its own, and then its companions.
  Box box{};
  bool is_open = false;
  bool shows_links = false;  // Between its nodes.
  float pills_width = 0;     // At the right of its header.
  Box shards{};              // The room for a tile for each shard. It may be empty.
};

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
  bool cards = false;  // Its nodes serve requests or call nodes that do.
  bool is_sidecar = false;
  bool collapsed = false;     // One glyph.
  bool can_collapse = false;  // The user can collapse and expand it.
  Point center;
  float radius = 0;  // The radius of its outermost ring.
  std::size_t cells = 1, shards = 1;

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
  // Both are empty unless it is a system.
  std::vector<GroupFrame> group_frames{};
  std::vector<FrameLine> lines{};
  float node_radius = kNodeRadius;
  // The corners found so far, by the indexes of two sites.
  mutable std::map<std::pair<std::size_t, std::size_t>, std::vector<Point>> detours{};
  // Both are empty in a system without regions: see regions/region_layout.h.
  PlaceFrames frames{};
  std::vector<core::Location> locations{};  // Indexed by node ID - 1.
  std::vector<Box> cell_frames{};           // Only in a system without regions.

  // Of the line from one of `sites` to another, if a card or a region is in the way.
  std::vector<Point> corners_between(const NodeSite& a, const NodeSite& b) const;
  bool is_system() const { return !group_frames.empty(); }
  // The line between two frames, from the first to the second if there is one each way; or null.
  const FrameLine* line_between(std::size_t from, std::size_t to) const;
  // The nodes at an end of such a line: those of the frame's own group, and their sidecars.
  Ids line_end(std::size_t frame) const;
  // Whether a line is drawn between these sites themselves.
  bool shows_link(const NodeSite& a, const NodeSite& b) const;
  // Whether the first node's group calls the second's.
  bool calls(core::NodeId from, core::NodeId to) const;
  bool has_cards() const { return std::ranges::any_of(groups, &GroupLayout::cards); }
  bool has_frames() const { return !frames.empty() || !cell_frames.empty(); }
  bool has_detours() const {
    return is_system() || has_cards() || (has_frames() && sites.size() <= 30);
  }
  const NodeSite& site_for(core::NodeId node) const { return sites[site_of[node - 1]]; }
  const GroupLayout& group_of(core::NodeId node) const { return groups[site_for(node).group]; }
  // The node that stands for this one in lines: itself, or the first of its collapsed group.
  core::NodeId representative_of(core::NodeId node) const {
    const NodeSite& site = site_for(node);
    return site.node != core::kNobody ? site.node : groups[site.group].nodes.front();
  }
  // True if two nodes can talk: they are in the same non-client group, or in connected groups,
  // and not in different cells.
  bool linked(core::NodeId a, core::NodeId b) const;
  bool linked(const NodeSite& a, const NodeSite& b) const;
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
