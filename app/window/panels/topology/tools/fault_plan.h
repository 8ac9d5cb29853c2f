// What a tool would do to the thing that the mouse points at. No drawing here.
#pragma once
#include "app/window/panels/settings/values.h"
#include "app/window/panels/topology/cuts.h"
#include "app/window/panels/topology/paint/paint.h"
#include "app/window/panels/topology/tools/active_faults.h"
#include "app/window/panels/topology/tools/tool_bar.h"

namespace window {

// A node, a shard, a group, a line or a region. No nodes: the background.
struct FaultTarget {
  std::string name{};  // "orders-2", "range 2 of orders", "the line from api to orders"
  Ids nodes{};         // For a shard: the node that serves it.
  Ids far_ends{};      // For a line.
  std::optional<std::uint64_t> shard{};
  core::Location place{};
  friend bool operator==(const FaultTarget&, const FaultTarget&) = default;
};

// `place`: the region or zone under the mouse, if any.
FaultTarget fault_target(const Nodes& nodes, const ClusterLayout& places, const Drawing& drawing,
                         HitResult under, core::Location place);

struct FaultPlan {
  std::string text;  // What it does, or why it cannot.
  std::vector<std::string> commands{};
};

struct FaultContext {
  const RunView& view;
  const ClusterLayout& places;
  const std::vector<ActiveFault>& faults;
  const std::vector<Cut>& cuts;
  SettingsTracker& settings;
};

FaultPlan plan_fault(Tool tool, const FaultTarget& target, const FaultContext& context);

}  // namespace window
