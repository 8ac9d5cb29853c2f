// Translates a lab condition into plain English. Metrics are described by their own help and unit,
// which the lab's kinds declare. The exact text stays available in a tooltip, for use in custom
// labs.
#pragma once
#include <string>

#include "labs/guide/lab.h"

namespace window {

// `count(leader) == 2 for 500ms` -> `2 nodes are leaders`. The hold time is shown separately, as it
// elapses.
std::string describe_condition(const guide::Lab& lab, const guide::Condition& condition);
// What a condition is about, without the outcome that it waits for: `how many nodes are leaders`.
std::string describe_condition_topic(const guide::Lab& lab, const guide::Condition& condition);
// A condition's current value (guide::ConditionState::now) with its unit: `now 12.5 ms`.
std::string describe_current_value(const guide::Lab& lab, const guide::Condition& condition,
                                   const std::string& now);
// The measured quantity, as the subject of a sentence.
std::string describe_operand(const guide::Lab& lab, const guide::Condition::Operand& operand);
// The first of the events that an operand counts: `dropped(partition)` ->
// `first message lost at a partition`
std::string describe_first_event(const guide::Lab& lab, const guide::Condition::Operand& operand);
// `consensus_leader_elections_total` -> `consensus leader elections`
std::string metric_display_name(const std::string& metric);
// Without trailing zeros: `3 s`, `1.5 s`, `250 ms`.
std::string describe_duration(core::Duration length);

}  // namespace window
