// Wall-clock times for display: local time, with the UTC offset.
#pragma once
#include <string>

#include "labs/engine/record/recording.h"

namespace charts {

// 2026-11-21 17:04:12 +0100
std::string format_wall_time(record::WallTime when);
// The tooltip line below the run's own time, with a leading line break. For a loopback run it is
// the same instant in wall-clock time; for a simulated run it is when the run was made. Empty if
// the file does not record it.
std::string wall_time_tooltip(const record::Recording& run, core::Time at);

}  // namespace charts
