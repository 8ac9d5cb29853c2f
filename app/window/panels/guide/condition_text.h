// The figures beside a goal. Its words are the lab author's (guide::Condition::goal).
#pragma once
#include <optional>
#include <string>

#include "labs/guide/lab.h"

namespace window {

// How far a condition has come, from its current value (guide::ConditionState::now).
struct ConditionProgress {
  std::string text;              // `10 of 12`, `now 12.5 ms`; empty: there is nothing to say.
  std::optional<double> part{};  // Of the way, if it counts up to a number.
};
ConditionProgress condition_progress(const guide::Lab& lab, const guide::Condition& condition,
                                     const std::string& now);
// `consensus_leader_elections_total` -> `consensus leader elections`
std::string metric_display_name(const std::string& metric);
// Without trailing zeros: `3 s`, `1.5 s`, `250 ms`.
std::string describe_duration(core::Duration length);

}  // namespace window
