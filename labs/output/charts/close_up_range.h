// A time range around a given time that is short enough to show individual messages.
#pragma once
#include "labs/engine/timeline/timeline.h"
#include "labs/output/charts/axis.h"

namespace charts {

// Contains about this many events. Based only on events just before the time, so it stays stable as
// the run continues.
TimeRange close_up_range(const timeline::Timeline& line, core::Time around, std::size_t events);

}  // namespace charts
