// The causal past and future of a row, found in one pass over the delivered messages.
#pragma once
#include "labs/engine/timeline/chunk_cache.h"
#include "labs/engine/timeline/in_flight_index.h"
#include "labs/engine/timeline/timeline.h"
#include "labs/engine/timeline/traffic_index.h"

namespace timeline {

// Which rows of each node happened before a row of `node` (including that row) ...
std::vector<std::size_t> causal_past(std::size_t row, core::NodeId node, std::size_t nodes,
                                     ChunkCache& chunks, const InFlightIndex& flights,
                                     const TrafficIndex& flows);
// ... and which it may have influenced. Rows [0, rows) are known.
std::vector<std::size_t> causal_future(std::size_t row, core::NodeId node, std::size_t nodes,
                                       std::size_t rows, ChunkCache& chunks,
                                       const InFlightIndex& flights, const TrafficIndex& flows);

}  // namespace timeline
