// What stands inside one frame, and how much room it needs. All lengths are at scale 1.
#pragma once
#include "app/window/panels/topology/cluster_layout.h"

namespace window {

// From the most detailed to the least.
enum class FrameStyle : std::uint8_t {
  spacious,  // For a stage with few frames.
  roomy,
  tight,
  plain,   // From here on, an open frame has no tiles for its shards.
  strips,  // A closed frame has a line or two below its name.
  tags,    // A closed frame has only its name.
};

float framed_node_radius(FrameStyle style);

class FrameContent {
 public:
  FrameContent(const ClusterLayout& places, const Nodes& nodes, GroupFrame frame);

  const GroupFrame& frame() const { return frame_; }
  // The only node that a cluster has in a region still shows its role.
  bool can_open() const { return nodes_.size() > 1 || (has_circles_ && is_divided_); }
  bool opens_by_itself() const;  // It has few enough nodes.
  bool has_rings() const;        // When it is open.
  // For a container: the least that its header needs.
  Point size(bool is_open, FrameStyle style) const;
  // Adds the frame and its sites.
  void place(ClusterLayout& places, const Box& box, bool is_open, FrameStyle style) const;

 private:
  // Relative to the corner below the header.
  struct Slot {
    Point at;
    Box label{};
  };
  struct Body {
    Point size;
    std::vector<Slot> slots{};  // By node.

    // Moves the slots apart, as far as still looks like one cluster.
    void widen_to(float width);
  };

  Body body(FrameStyle style) const;
  Body rows(FrameStyle style) const;
  Body grid(FrameStyle style) const;
  static Body ring(std::size_t count, FrameStyle style);
  bool shows_shards(FrameStyle style) const { return has_shards_ && style <= FrameStyle::tight; }
  static bool shows_pills(bool is_open, FrameStyle style) {
    return is_open || style <= FrameStyle::plain;
  }
  float pills_width() const;
  void place_nodes(ClusterLayout& places, GroupFrame& frame, FrameStyle style) const;
  void place_zones(ClusterLayout& places, const Box& box) const;
  void place_companions(ClusterLayout& places, const GroupFrame& frame) const;

  GroupFrame frame_;
  Ids nodes_;                 // Of its own group.
  std::size_t clusters_ = 1;  // Independent ones, of equal size.
  bool has_circles_ = false, has_shards_ = false, is_divided_ = false;
  float name_width_ = 0, small_name_width_ = 0, note_width_ = 0, node_name_width_ = 0;
  std::vector<float> pill_widths_;  // By companion.
};

// `monitor`, or `sidecar ×3`.
std::string companion_label(const ClusterLayout& places, const GroupPart& companion);

}  // namespace window
