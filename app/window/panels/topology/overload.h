// The fault menu's "Overload" item: builds a command that makes a node's load about twice its
// capacity.
#pragma once
#include <string>
#include <vector>

#include "app/window/panels/settings/values.h"
#include "app/window/panels/topology/cuts.h"
#include "app/window/shell/view.h"

namespace window {

struct OverloadCommand {
  std::string give;   // Empty if these nodes currently receive no requests.
  std::string relax;  // Ends the overload; empty if they run at the lab's settings.
};
// `now`, `first`: all nodes' current and initial settings, indexed by node ID - 1.
OverloadCommand overload_command(const RunView& view, const ClusterLayout& places, const Ids& nodes,
                                 const std::vector<NodeSettings>& now,
                                 const std::vector<NodeSettings>& first);

}  // namespace window
