// Holds what was measured against a requirement.
#pragma once
#include "labs/analysis/review/judgment.h"

namespace review {

// One for each requirement. Those that could not be read are not measured, and say why.
std::vector<Verdict> pending_verdicts(const Design& design);
// `before`: of a similar design. What has failed there is tried first.
Judgment judge(Examination& examination, Topic topic, const Judgment& before = {});

}  // namespace review
