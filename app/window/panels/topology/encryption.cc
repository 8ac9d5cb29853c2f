// Padlocks on the links that are encrypted, and what an authority covers.
#include <algorithm>
#include <set>

#include "app/window/panels/topology/build_drawing.h"
#include "app/window/widgets/padlock.h"
#include "labs/engine/world/mesh/mesh.h"
#include "labs/text/strings.h"

namespace window {
namespace {

// A sidecar and its service are on one machine.
bool share_transport(const world::System& system, const GroupLayout& one,
                     const GroupLayout& other) {
  const world::Group *const a = system.find(one.name), *const b = system.find(other.name);
  return a != nullptr && b != nullptr && world::has_transport(system, *a) &&
         world::has_transport(system, *b) && world::service_of(system, *a) != b &&
         world::service_of(system, *b) != a;
}

bool has_room_for_padlock(const Drawing& out, Point at, float radius) {
  const auto is_near = [&](const auto& guard) { return distance(guard.at, at) < 2.5f * radius; };
  const auto covers = [&](const DrawnNode& node) {
    const Point half =
        (node.box ? node.half : Point{node.radius, node.radius}) + Point{radius, radius};
    return Box{node.at - half, node.at + half}.contains(at);
  };
  return std::ranges::none_of(out.padlocks, is_near) && std::ranges::none_of(out.nodes, covers);
}

// Among many links, one padlock stands for all between the same two groups.
void add_padlocks(const world::System& system, const ClusterLayout& places, float scale,
                  Drawing& out) {
  constexpr std::size_t kManyLinks = 16;
  for (const DrawnConnection& line : out.connections) {
    if (out.frames[line.caller].is_container || out.frames[line.callee].is_container) continue;
    const core::NodeId from = places.line_end(line.caller).back(),
                       to = places.line_end(line.callee).back();
    if (share_transport(system, places.group_of(from), places.group_of(to)))
      out.padlocks.push_back({line.at(0.5f), from, to});
  }
  if (places.is_system()) return;
  std::set<std::pair<std::size_t, std::size_t>> marked;
  for (const DrawnLink& link : out.links) {
    const std::pair groups{places.site_for(link.from).group, places.site_for(link.to).group};
    if (out.links.size() > kManyLinks && marked.contains(groups)) continue;
    if (!share_transport(system, places.group_of(link.from), places.group_of(link.to))) continue;
    for (const float part : {0.5f, 0.75f, 0.25f}) {
      if (link.faulty && part == 0.5f) continue;  // Its label is there.
      if (!has_room_for_padlock(out, link.at(part), kPadlockRadius * scale)) continue;
      out.padlocks.push_back({link.at(part), link.from, link.to});
      marked.insert(groups);
      break;
    }
  }
}

Route shortest_route(const ClusterLayout& places, const GroupLayout& from, const GroupLayout& to,
                     const Viewport& lens) {
  const auto nearest = [&](const GroupLayout& group, core::NodeId other) {
    return std::ranges::min(group.nodes, {}, [&](core::NodeId id) {
      return distance(places.site_for(id).at, places.site_for(other).at);
    });
  };
  const core::NodeId end = nearest(to, from.nodes.front());
  return link_route(places, places.site_for(nearest(from, end)), places.site_for(end), lens);
}

}  // namespace

void add_encryption(const RunView& view, SettingsTracker& settings, const ClusterLayout& places,
                    const Viewport& lens, Drawing& out) {
  out.padlocks.clear();
  out.coverage.clear();
  const world::System& system = view.lab.system;
  const world::Group* const controller = world::transport_controller(system);
  if (controller == nullptr) return;
  const auto authority = std::ranges::find(places.groups, controller->name, &GroupLayout::name);
  if (authority == places.groups.end()) return;
  std::vector<std::string> covered;
  for (const GroupLayout& layout : places.groups) {
    const world::Group* const group = system.find(layout.name);
    if (group == nullptr || !world::has_transport(system, *group)) continue;
    covered.push_back(layout.name);
    if (!places.is_system())
      out.coverage.push_back(shortest_route(places, *authority, layout, lens));
  }
  // Among frames, such lines would look like connections.
  for (DrawnFrame& frame : out.frames)
    if (frame.name == controller->name && frame.status_health == Health::normal)
      frame.status = "covers " + strings::join(covered, ", ");
  const NodeSettings& values = settings.settings_at(view)[authority->nodes.front() - 1];
  const auto mode = values.find(controller->kind->descriptor.transport_setting);
  if (mode == values.end() || mode->second != "off") add_padlocks(system, places, lens.scale, out);
}

}  // namespace window
