// Overload: more requests from the system's own clients, of the kind that
// has lately been reaching the chosen nodes. Nodes with workers get twice what they can serve, or less if
// that would overload the groups in front of them.
//
// A real machine can serve more than a run can show, and some nodes get no requests at all. Such
// nodes are left too little CPU for the load that they have.
#pragma once
#include <string>
#include <vector>

#include "app/window/panels/settings/values.h"
#include "app/window/panels/topology/cuts.h"
#include "app/window/shell/view.h"

namespace window {

struct OverloadCommand {
  std::string give;          // Empty if the system has no running client.
  std::string relax;         // Ends that client's additional load; empty if there is none.
  std::string bottleneck{};  // A group in front of the nodes that cannot pass on so many requests.
  std::string squeeze{};     // Takes the CPU away. Empty if the requests are enough.
};
// `now`, `first`: all nodes' current and initial settings, indexed by node ID - 1. With `shard`,
// only that shard of these nodes gets the requests.
OverloadCommand overload_command(const RunView& view, const Ids& nodes,
                                 const std::vector<NodeSettings>& now,
                                 const std::vector<NodeSettings>& first,
                                 std::optional<std::uint64_t> shard = {});

}  // namespace window
