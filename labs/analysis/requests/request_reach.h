// Which nodes the clients' requests came to, directly or through other nodes.
#pragma once
#include <set>
#include <string>
#include <vector>

#include "labs/engine/record/recording.h"
#include "mechanisms/core/operation.h"

namespace requests {

struct RequestReach {
  core::NodeId client{};
  core::Function function{};
  std::string key;
  std::set<core::NodeId> nodes{};
};

// For the requests that begin in these rows.
std::vector<RequestReach> request_reach(const record::Recording& run, std::size_t begin,
                                        std::size_t end);

}  // namespace requests
