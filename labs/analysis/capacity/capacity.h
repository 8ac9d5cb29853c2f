// Estimates how much load a system can take, from its groups' load models
// (mechanisms/core/load_model.h) and the ways of its requests (call_graph.h): the time that each
// group's workers need for them, and which group saturates first. The estimate uses means, so
// queueing and retries will hurt before the limit is reached. Based on Little's law and the
// utilization law (Lazowska et al., Quantitative System Performance, 1984).
//
// What a node without workers can take depends on how its protocol batches messages, so only a lower bound is known. Users who wait for each response are limited by its delays.
#pragma once
#include <cstddef>
#include <optional>
#include <vector>

#include "labs/engine/world/system.h"

namespace catalog {

struct GroupLoad {
  bool asks = false;               // Its nodes are users, and `offered` is the load they generate.
  double offered = 0;              // Requests per second that reach the whole group.
  double capacity = 0;             // Requests per second that it can handle; 0: unknown.
  std::optional<double> hit_rate;  // For a cache, from 0 to 1.
};

struct Capacity {
  std::vector<GroupLoad> groups;  // In the same order as the system's groups.
  double offered = 0;             // Requests per second from all users together.
  // Users wait for each response before sending again, so they cannot overload the system, and
  // their rate is not known in advance.
  bool own_pace = false;
  std::optional<std::size_t> first;  // The group that saturates first, if known.
  double holds = 0;                  // The total request rate at which it saturates.
  std::optional<double> holds_cold;  // While all caches are empty, if that is much less.
  // A group that may give way earlier, at a load that only a run can tell: it has no workers, or its load depends on the data, as with a fan-out or a lock.
  std::optional<std::size_t> unknown;
};
Capacity estimate_capacity(const world::System& system);

}  // namespace catalog
