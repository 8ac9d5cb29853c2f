// The causal past and future of a row, found in one pass over the delivered messages.
#pragma once
#include "labs/engine/timeline/chunks.h"
#include "labs/engine/timeline/flights.h"
#include "labs/engine/timeline/flows.h"
#include "labs/engine/timeline/timeline.h"

namespace timeline {

// Which rows of each node happened before a row of `node` (including that row) ...
std::vector<std::size_t> past_of(std::size_t row, core::NodeId node, std::size_t nodes, Chunks& chunks, const Flights& flights,
                                 const Flows& flows);
// ... and which it may have influenced. Rows [0, rows) are known.
std::vector<std::size_t> future_of(std::size_t row, core::NodeId node, std::size_t nodes, std::size_t rows, Chunks& chunks,
                                   const Flights& flights, const Flows& flows);

}  // namespace timeline
