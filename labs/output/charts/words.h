// Human-readable numbers, always with their unit.
#pragma once
#include <cstdint>
#include <string>

#include "mechanisms/core/time.h"

namespace charts {

std::string time_text(core::Time at);                            // 00:12.480
std::string seconds_text(core::Duration length);                 // 2.4 s, 180 ms, 12 us
std::string count_text(double value);                            // 1,234  12.3 k  4.5 M
std::string with_thousands(std::uint64_t value);                 // 1,234,567
std::string counted(std::size_t count, const std::string& one);  // 1 step, 2 steps
std::string bytes_text(double bytes);                            // 2.1 MB

}  // namespace charts
