// What a design costs in a month: its nodes, the copies of its data, and the traffic of a run.
#pragma once
#include "labs/analysis/review/trials/load.h"

namespace review {

double price_of_nodes(const world::System& system, const world::Group& group,
                      const Assumptions& assumptions);
Cost cost_of(const Design& design, const LoadResult& usual);
// Of the requests that fail in a month.
double cost_of_outages(const Cost& cost, double availability);

}  // namespace review
