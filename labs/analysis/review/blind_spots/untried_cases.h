// Cases that a design provides for, and that no run has come to.
#pragma once
#include "labs/analysis/review/blind_spots/blind_spots.h"

namespace review {

// One that is longer than any fault, so that no run shows what happens when it ends.
std::optional<BlindSpot> untried_timeout(const world::System& system);

// A timer's `{value}` is the number of its node. With a condition on that, the other nodes finish
// their runs, and yet do not stand in.
std::optional<BlindSpot> job_of_one_node(const world::System& system);

// A call whose condition has always or never held, in the runs with these counts.
std::optional<BlindSpot> one_sided_branch(const world::System& system, const ActionCounts& counts);

// A write or a call behind a check that has never passed, such as a threshold that a counter reaches only
// after hours.
std::optional<BlindSpot> closed_check(const world::System& system, const ActionCounts& counts);

// The checkers judge a key by its gets. Users who only learn what an `add` returns, or whether a `create`
// succeeds, may see it go back.
std::optional<BlindSpot> unchecked_result(const world::System& system, Consistency required);

// Those of their keys that are not k0, k1 and so on, as patterns.
std::set<std::string> unusual_keys_of(const world::Group& users);

// Patterns are compared as if the users asked for k0, k1 and so on. Their keys may also begin with a region,
// or be spelled out, and then a step or a rule can name one unnoticed.
std::optional<BlindSpot> unusual_key(const world::System& system,
                                     const std::vector<world::Rule>& rules);

// A young store has collected nothing yet, so it still answers such a read.
std::optional<BlindSpot> read_beyond_history(const world::System& system);

// Every proof and every doubt rests on the graph of calls. A run that leaves it shows that they are incomplete.
std::optional<BlindSpot> untraced_handler(const world::System& system, const ActionCounts& counts);

}  // namespace review
