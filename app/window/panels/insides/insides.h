// A large view of a node's insides, drawn from the generic elements in mechanisms/core/picture.h.
// With two nodes, differences are highlighted.
#pragma once
#include <string>
#include <vector>

#include "app/window/panels/insides/insides_cache.h"
#include "app/window/shell/view.h"
#include "app/window/widgets/ui_context.h"
#include "mechanisms/core/picture.h"

namespace window {

struct NodeInsides {
  std::string name;
  core::Picture picture;
  bool leads = false;
  core::Duration skew{};  // Its clock's offset from true time.
};

// Draws one node, or compares two. Returns the key that was clicked, if any.
std::string draw_insides(const RunView& view, const std::vector<NodeInsides>& nodes);

// A tile for each part of these nodes, and below them the chosen part in full. With two nodes,
// their copies of that part are compared. Returns the key that was clicked, if any. See parts.cc.
struct NodeParts {
  std::string node;
  const std::vector<PartInsides>* all = nullptr;
};
std::string draw_parts(const RunView& view, const std::vector<NodeParts>& nodes,
                       std::string& chosen);

// One function per element type, each drawing the nodes that have it. See logs_and_keys.cc.
void draw_logs(const std::vector<NodeInsides>& nodes);
bool logs_diverge(const core::LogTail& a, const core::LogTail& b);
std::string draw_keys(const RunView& view, const std::vector<NodeInsides>& nodes);
void draw_hash_ring(const RunView& view, const NodeInsides& node);
// breakers.cc
// The group for a breaker that guards all its nodes, and otherwise the node.
std::string guarded_name(const RunView& view, core::NodeId to, bool is_for_all);
void draw_breakers(const RunView& view, const core::Picture& picture, const std::string& whose);
// graphs.cc
void draw_search_tree(const core::Tree& tree);
void draw_locks(const std::vector<core::LockRow>& locks);
void draw_wait_for_graph(const std::vector<core::WaitEdge>& waits);
// streams.cc
void draw_log_with_readers(const core::LogOverview& strip);
void draw_time_windows(const core::TimeWindows& windows);
// The same without text, at any size: the stage uses them, too.
void paint_log_with_readers(ImDrawList& list, const core::LogOverview& strip, ImVec2 at,
                            ImVec2 size);
void paint_time_windows(ImDrawList& list, const core::TimeWindows& windows, ImVec2 at, ImVec2 size);

// Reserves space in the region and returns its top left corner.
ImVec2 reserve_area(float tall);
void draw_caption_line(std::string_view text, Color color);

}  // namespace window
