// The faults that are in effect at one moment, each with the commands that end it. Cuts are in
// cuts.h.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "app/window/panels/topology/cluster_layout.h"
#include "app/window/shell/view.h"

namespace window {

// A value that a slider sets. The command is `before`, the value and `after`.
struct SliderSpec {
  enum class Unit : unsigned char { ms, signed_ms, percent, signed_percent, bytes, rate };
  std::string label, before;
  double least, greatest;
  Unit unit;
  bool can_be_off = true;
  std::string at_zero{};  // The label for 0, if not `off`.
  std::string after{};
};

struct ActiveFault {
  std::string text;  // "clock +180 ms"
  Ids nodes;
  std::vector<std::string> removal;
  Ids far_ends{};  // For a fault of links: it is between `nodes` and these.
  std::optional<std::uint64_t> shard{};
  bool is_grave = false;
  std::optional<SliderSpec> slider{};
  double amount = 0;  // The slider's present value.
};

// One that several nodes of a group share is listed once, if they are many or all of them.
std::vector<ActiveFault> active_faults(const RunView& view, const ClusterLayout& places);

}  // namespace window
