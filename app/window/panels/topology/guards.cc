// The guards drawn on lines: breakers, bulkheads and a node's admission limits.
#include <algorithm>

#include "app/window/panels/topology/build_drawing.h"

namespace window {
namespace {

// An admission limit is drawn on the busiest incoming line.
const DrawnFlow* busiest_flow_to(const Drawing& out, core::NodeId node) {
  const DrawnFlow* most = nullptr;
  for (const auto& flow : out.flows)
    if (flow.to == node && flow.both && (most == nullptr || flow.rate > most->rate)) most = &flow;
  return most;
}

}  // namespace

// Guards for a whole group and guards for one node get separate positions on the line, so that they
// do not overlap.
void add_breakers_and_limiters(const ClusterLayout& places, const Viewport& lens, Drawing& out) {
  const auto is_node = [&](core::NodeId id) { return id >= 1 && id <= places.site_of.size(); };
  for (const DrawnNode& node : out.nodes) {
    const core::NodeId from =
        node.node != core::kNobody ? node.node : places.groups[node.group].nodes.front();
    for (const core::BreakerView& breaker_view : node.switches)
      if (is_node(breaker_view.to))
        out.switches.push_back(
            {link_route(places, places.site_for(from), places.site_for(breaker_view.to), lens)
                 .at(breaker_view.all ? 0.14f : 0.36f),
             from, breaker_view.to, breaker_view.state});
    float inwards = 32;
    for (const core::AdmissionLimit& limit : node.gates) {
      if (is_node(limit.to)) {
        out.gates.push_back(
            {link_route(places, places.site_for(from), places.site_for(limit.to), lens)
                 .at(node.switches.empty() ? 0.5f : 0.62f),
             from, limit});
      } else if (const DrawnFlow* const flow = busiest_flow_to(out, from); flow != nullptr) {
        out.gates.push_back(
            {flow->b - flow->last_direction() * (inwards * lens.scale), from, limit});
        inwards += 60;
      }
    }
  }
}

}  // namespace window
