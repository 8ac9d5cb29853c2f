// Holds what was measured against a requirement.
#pragma once
#include "labs/analysis/review/examination.h"

namespace review {

struct Judgment {
  Verdict verdict{};
  Causes causes{};
  double shortfall = 0;  // How far it is from being met. Only for comparing two of one topic.
  std::size_t disasters_survived = 0;  // Of those that it must, from the smallest.
};

// One for each requirement. Those that could not be read are not measured, and say why.
std::vector<Verdict> pending_verdicts(const Design& design);
// `before`: of a similar design. What has failed there is tried first.
Judgment judge(Examination& examination, Topic topic, const Judgment& before = {});

}  // namespace review
