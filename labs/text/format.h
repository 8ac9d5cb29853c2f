// Numbers and times for people to read, whatever the locale. For text that is parsed again, use
// core::text. Only format.cc includes fmt, because its headers are slow to compile.
#pragma once
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "mechanisms/core/time.h"

namespace strings {

std::string format_fixed(double value, int decimals);  // As printf's %.2f: 1.50
std::string format_general(double value, int digits);  // As printf's %.3g: 1.5, 1.23e+06
// At least three significant digits, and all integer digits: 0.0123, 1.50, 14.7, 1,352
std::string format_number(double value);

std::string format_integer(std::uint64_t value);                         // 1,234,567
std::string format_integer(std::uint64_t value, std::string_view noun);  // 1 event, 12,345 events
std::string format_count(double value);  // Where space is short: 1,234, 12.3 k, 4.5 M
std::string format_count(std::uint64_t value, std::string_view noun);  // 1 key, 12.3 k keys
std::string format_bytes(double bytes);                                // 2.1 MB

// A share of 1 is 100 %.
std::string format_percent(double share);                // Up to four digits: 5 %, 0.25 %
std::string format_percent(double share, int decimals);  // 5.0 %
std::string format_percent_change(double share);         // +5.0 %

std::string format_duration(core::Duration length);                   // 2.40 s, 180 ms, 12.0 µs
std::string format_seconds(core::Duration length, int decimals = 3);  // 3.685 s
std::string format_time(core::Time at);                               // 00:12.480
std::string format_exact_time(core::Time at);                         // 12.480 000 125 s

std::string format_hex(std::uint64_t value, int digits);      // Padded with zeros: 00ff
std::string format_hex(std::span<const std::uint8_t> bytes);  // Two digits for each byte.

}  // namespace strings
