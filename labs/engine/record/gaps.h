// Parts of a run that its recording does not hold in full, because there was no space or they were
// evicted for newer events. Commands and faults are kept even there, so a simulated run can still
// be forked and replayed from the start. A run file lists its gaps in `meta`, one per line.
#pragma once
#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "labs/engine/record/event.h"
#include "mechanisms/core/time.h"

namespace record {

struct Gap {
  enum class Cause : std::uint8_t {
    disk,    // The disk was full or failed, and then memory was full, too.
    limit,   // The file reached its size limit, and its oldest events were removed.
    damage,  // The run's files were modified during recording.
    size,    // Real clients sent more large values than a recording has room for.
  };
  std::uint64_t first = 0, last = 0;  // Ids of its first and last events,
  core::Time from{}, to{};            // and when they happened.
  std::uint64_t events = 0;           // How many are missing.
  Cause cause{};
  bool operator==(const Gap&) const = default;
};
constexpr auto names(Gap::Cause) {
  return std::array<std::string_view, 4>{"disk", "limit", "damage", "size"};
}

using Gaps = std::vector<Gap>;  // In the order of the run; they do not overlap.

inline constexpr const char* kGapsKey = "gaps";

// Whether events of this kind are kept even in a gap.
bool is_kept_in_gaps(EventKind kind);

// Merges it with overlapping or adjacent gaps.
void add_gap(Gaps& gaps, Gap gap);

// "212000 events from 12.3s to 14.9s are missing: the disk was full"
std::string gap_text(const Gap& gap);

std::string serialize_gaps(const Gaps& gaps);
Gaps parse_gaps(const std::string& lines);  // Throws BadRun.

}  // namespace record
