// Translates a lab condition into plain English. Metrics are described by their own help and unit, which the lab's kinds declare.
// The exact text stays available in a tooltip, for use in custom labs.
#pragma once
#include <string>

#include "labs/guide/lab.h"

namespace window {

// `count(leader) == 2 for 500ms` -> `2 nodes are leaders`. The hold time is shown separately, as it elapses.
std::string condition_words(const guide::Lab& lab, const guide::Condition& condition);
// What a condition is about, without the outcome that it waits for: `how many nodes are leaders`.
std::string topic_words(const guide::Lab& lab, const guide::Condition& condition);
// A condition's current value (guide::State::now) with its unit: `now 12.5 ms`.
std::string now_words(const guide::Lab& lab, const guide::Condition& condition, const std::string& now);
// The measured quantity, as the subject of a sentence.
std::string operand_words(const guide::Lab& lab, const guide::Condition::Operand& operand);
// The first of the events that an operand counts: `dropped(partition)` -> `first message lost at a partition`
std::string first_words(const guide::Lab& lab, const guide::Condition::Operand& operand);
// `consensus_leader_elections_total` -> `consensus leader elections`
std::string metric_words(const std::string& metric);
// Without trailing zeros: `3 s`, `1.5 s`, `250 ms`.
std::string duration_words(core::Duration length);

}  // namespace window
