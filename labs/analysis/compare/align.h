// Runs are overlaid at one point in each: its start, or the first event that matches. A few events
// have their own names; all others are selected with an event filter
// (labs/engine/timeline/filter.h).
#pragma once
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "labs/analysis/compare/figures.h"
#include "labs/engine/timeline/timeline.h"

namespace compare {

// Neither a known name nor a valid filter; the message says why.
struct BadAlignment : std::runtime_error {
  using std::runtime_error::runtime_error;
};

inline constexpr std::string_view kAtStart = "start";
// Where each run diverges from the baseline; resolved by the caller.
inline constexpr std::string_view kAtParting = "parting";
// `start`, `parting`, `first command`, `first partition`, `leader elected`.
const std::vector<std::string_view>& alignment_names();

// When the event happens in this run; nullopt if it never does, or `words` is empty. Throws
// BadAlignment.
std::optional<core::Time> find_alignment_time(const std::string& alignment,
                                              const timeline::Timeline& line,
                                              const Progress& progress);

}  // namespace compare
