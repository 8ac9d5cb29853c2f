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

// Where and why requests have been failing lately. It reads the recording twice a second.
class FailureDiagnosis {
 public:
  // It comes first, unless a fault that was injected explains the failures.
  void add_to(std::vector<StatusItem>& items, const RunView& view);

 private:
  const std::string& at(const RunView& view);

  std::uint64_t timeline_ = 0;
  std::size_t end_ = 0;  // The row up to which it has read.
  std::string text_;
};

// Serious problems come first, in the order they began, so that causes precede effects.
std::vector<StatusItem> build_status_line(const RunView& view, const ClusterLayout& places,
                                          const NameCache& names, InsidesCache& insides,
                                          const Drawing& drawing, const std::vector<Cut>& cuts);
void paint_status_line(ImDrawList& list, const std::vector<StatusItem>& wrong, const Box& window);

// The line's position; empty in a short window, where the nodes need the space.
Box status_line_box(const Box& window);

}  // namespace window
