// What a design costs in a month: its nodes, the copies of its data, and the traffic of a run.
#pragma once
#include "labs/analysis/review/trials/soak.h"

namespace review {

double price_of_nodes(const world::System& system, const world::Group& group,
                      const Assumptions& assumptions);
double price_of_traffic(const Assumptions& prices, const Usage& usage);  // For a month like that.
// Where a soak has measured more traffic or more growth, that counts.
Cost cost_of(const Design& design, const LoadResult& usual, const Soak* soak = nullptr);
// Adds the traffic of cached values that last longer than that soak, and so have not expired in it.
void bill_expiry(Runner& runner, const Design& design, const Experiment& soaked,
                 core::Duration length, Usage& steady);
// Of the requests that fail in a month.
double cost_of_outages(const Cost& cost, double availability);
// Failed requests send less than others, and their retries send more.
bool has_known_traffic(const LoadResult& load);

}  // namespace review
