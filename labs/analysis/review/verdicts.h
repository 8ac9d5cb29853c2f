// Holds what was measured against a requirement.
#pragma once
#include "labs/analysis/review/blind_spots/blind_spots.h"
#include "labs/analysis/review/judgment.h"

namespace review {

// One for each requirement. Those that could not be read are not measured, and say why.
std::vector<Verdict> pending_verdicts(const Design& design);
// `before`: of a similar design. What has failed there is tried first.
Judgment judge(Examination& examination, Topic topic, const Judgment& before = {});

// Why a search that finds nothing is not enough for the consistency that the design requires.
std::vector<BlindSpot> doubts_about_consistency(const Design& design);

}  // namespace review
