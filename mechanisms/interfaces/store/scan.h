// A scan returns the keys in [from, until) with their values, in order. To get more than the first
// kMaxScanRows, the caller scans again from after the last key.
#pragma once
#include <string>
#include <utility>
#include <vector>

#include "mechanisms/interfaces/store/rows.h"

namespace clients {

inline constexpr std::size_t kMaxScanRows = 1000;

using ScanRows = std::vector<std::pair<std::string, std::string>>;

// Only the keys that the caller `owns`.
ScanRows scan(const Rows& rows, const std::string& from, const std::string& until,
              const storage::InitialData::Filter& owns);
// Sorts rows that come from several places, and keeps the first.
void finish_scan(ScanRows& rows);

// For a protocol whose result is one value.
std::string format_rows(const ScanRows& rows);
ScanRows parse_rows(std::string_view text);

}  // namespace clients
