// Which nodes of a run keep the same data: those of a group or, if it has shards, of a shard.
#pragma once
#include <vector>

#include "labs/engine/record/event.h"

namespace timeline {

// For each node, the first of its peers.
std::vector<core::NodeId> find_first_peers(const record::RunHeader& header);

}  // namespace timeline
