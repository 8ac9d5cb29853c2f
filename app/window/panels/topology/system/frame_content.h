// What stands inside one frame, and how much room it needs. All lengths are at scale 1.
#pragma once
#include "app/window/panels/topology/cluster_layout.h"

namespace window {

inline constexpr float kFramedNodeRadius = 19;

// From the most detailed to the least.
enum class FrameStyle : std::uint8_t {
  roomy,
  tight,
  plain,   // From here on, an open frame has no tiles for its shards.
  strips,  // A closed frame has a line or two below its name.
  tags,    // A closed frame has only its name.
};

class FrameContent {
 public:
  // `groups`: the frame's own group, and then its companions.
  FrameContent(const ClusterLayout& places, const Nodes& nodes, std::vector<std::size_t> groups);

  const std::string& name() const { return name_; }
  bool can_open() const { return nodes_.size() > 1; }
  bool opens_by_itself() const;  // It has few enough nodes.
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
  };

  Body body(FrameStyle style) const;
  Body rows(FrameStyle style) const;
  Body grid() const;
  static Body ring(std::size_t count, FrameStyle style);
  bool has_rings() const;
  bool shows_shards(FrameStyle style) const { return has_shards_ && style <= FrameStyle::tight; }
  static bool shows_pills(bool is_open, FrameStyle style) {
    return is_open || style <= FrameStyle::plain;
  }
  float pills_width() const;
  void place_nodes(ClusterLayout& places, GroupFrame& frame, FrameStyle style) const;
  void place_companions(ClusterLayout& places, const GroupFrame& frame) const;

  std::vector<std::size_t> groups_;
  std::string name_;
  Ids nodes_;
  std::size_t clusters_ = 1;  // Independent ones, of equal size.
  bool has_circles_ = false, has_shards_ = false;
  float name_width_ = 0, small_name_width_ = 0, note_width_ = 0, node_name_width_ = 0;
  std::vector<float> pill_widths_;  // By companion.
};

// `monitor`, or `sidecar ×3`.
std::string companion_label(const GroupLayout& companion);

}  // namespace window
