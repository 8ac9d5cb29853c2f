// A large view of a node's insides, drawn from the generic elements in mechanisms/core/picture.h. With two nodes, differences are
// highlighted.
#pragma once
#include <string>
#include <vector>

#include "app/window/panels/insides/known_insides.h"
#include "app/window/shell/view.h"
#include "app/window/widgets/look.h"
#include "mechanisms/core/picture.h"

namespace window {

struct Inside {
  std::string name;
  core::Picture picture;
  bool leads = false;
  core::Duration skew{};  // Its clock's offset from true time.
};

// Draws one row of the membership matrix.
struct MemberView {
  core::NodeId node{};
  bool up = false, opened = false;     // `opened`: its insides are being shown.
  std::vector<core::PeerView> doubts;  // All others it takes for alive.
};

// One node, or compares two. Returns the key that was clicked, if any.
std::string draw_insides(const View& view, const std::vector<Inside>& nodes);

// A tile for each part of these nodes, and below them the chosen part in full. With two nodes, their copies of that part are
// compared. Returns the key that was clicked, if any. See parts.cc.
struct NodeParts {
  std::string node;
  const std::vector<PartInsides>* all = nullptr;
};
std::string draw_parts(const View& view, const std::vector<NodeParts>& nodes, std::string& chosen);

// One function per element type, each drawing the nodes that have it. See data.cc.
void draw_logs(const std::vector<Inside>& nodes);
bool logs_diverge(const core::Entries& a, const core::Entries& b);
std::string draw_keys(const View& view, const std::vector<Inside>& nodes);
void draw_ring(const View& view, const Inside& node);
// beliefs.cc
void draw_switches(const View& view, const core::Picture& picture, const std::string& whose);
void draw_members(const View& view, const std::vector<MemberView>& rows);  // Nothing while no node is doubted.
// graphs.cc
void draw_tree(const core::Tree& tree);
void draw_locks(const std::vector<core::Lock>& locks);
void draw_waits(const std::vector<core::Wait>& waits);
// streams.cc
void draw_strip(const core::Strip& strip);
void draw_windows(const core::TimeWindows& windows);
// The same without text, at any size: the stage uses them, too.
void paint_strip(ImDrawList& list, const core::Strip& strip, ImVec2 at, ImVec2 size);
void paint_windows(ImDrawList& list, const core::TimeWindows& windows, ImVec2 at, ImVec2 size);

// Reserves space in the region and returns its top left corner.
ImVec2 picture_room(float tall);
void picture_line(std::string_view words, Colour colour);

}  // namespace window
