// The line below the stage's title that shows at a glance what is wrong, where, and since when.
#pragma once
#include <string>
#include <vector>

#include "app/window/panels/topology/cuts.h"
#include "app/window/panels/topology/paint/paint.h"

namespace window {

struct StatusItem {  // `C1 down since 12.0 s`
  std::string who;   // "S1, S2"; empty: the whole cluster.
  std::string what;
  core::Time since{};  // Time::min(): not known.
  bool grave = true;
  std::size_t nodes = 1;  // The number of affected nodes.
};

// Serious problems come first, in the order they began, so that causes precede effects.
std::vector<StatusItem> build_status_line(const RunView& view, const ClusterLayout& places,
                                          const NameCache& names, InsidesCache& insides,
                                          const Drawing& drawing, const std::vector<Cut>& cuts);
// For a single cluster: how its users fare. It comes first, unless an injected fault explains it.
void add_headline(std::vector<StatusItem>& items, const RunView& view);

void paint_status_line(ImDrawList& list, const std::vector<StatusItem>& wrong, const Box& place);
// For a system: how its users fare, in a pill. Returns the room that is left beside it.
Box paint_headline(ImDrawList& list, const outcome::Outcome& recent, const Box& place);

}  // namespace window
