// Proofs of the rules that hold once all work is done: a constant sum, and an effect that happens exactly
// once. Both rest on two facts about a step: that it happens at most once for a request, and that nothing
// can stop it once its cause has happened.
#pragma once
#include "labs/analysis/review/blind_spots/blind_spots.h"
#include "labs/analysis/review/proofs/atomic_steps.h"

namespace review {

std::optional<BlindSpot> gap_in_constant_sum(const AtomicSteps& steps, const world::Rule& rule);
std::optional<BlindSpot> gap_in_exactly_once(const AtomicSteps& steps, const world::Rule& rule);

}  // namespace review
