// A time range around a given time that is short enough to show individual messages.
#pragma once
#include "labs/engine/timeline/timeline.h"
#include "labs/output/charts/axis.h"

namespace charts {

// Contains about this many events. It is based on those just before the time, so it stays stable as
// the run continues, except that it narrows once if a burst follows a quiet time.
TimeRange close_up_range(const timeline::Timeline& line, core::Time around, std::size_t events);

}  // namespace charts
