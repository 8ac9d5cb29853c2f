// Estimates how much load a system can take from its groups' load models
// (mechanisms/core/load_model.h): the request rate reaching each group against its workers'
// capacity, and which group saturates first. The estimate uses means, so queueing, retries and key
// skew will hurt before the limit is reached. Based on Little's law and the utilization law
// (Lazowska et al., Quantitative System Performance, 1984). A store whose nodes have no workers
// (Raft, Paxos, replicas, Dynamo) is limited by its clients, since each session waits for its
// response.
//
// A cache's hit rate follows from the request rate of each key: Che, Tung, Wang, Hierarchical Web
// Caching Systems (2002) for evictions, and Jung, Berger, Balakrishnan, Modeling TTL-based Internet
// Caches (2003) for expiry.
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
  bool has_model = true;  // False with endpoints or topics: only what the users ask is known.
  std::optional<std::size_t> first;  // The group that saturates first, if known.
  double holds = 0;                  // The total request rate at which it saturates.
};
Capacity estimate_capacity(const world::System& system);

}  // namespace catalog
