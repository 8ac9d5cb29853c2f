// What users notice of each fault, in words.
#pragma once
#include "labs/analysis/review/examination.h"

namespace review {

// Of the trials so far. Where a group has several roles, the worst stands for it.
std::vector<FaultResult> fault_table(Examination& examination);
std::string describe_spike(const Spike& spike);

}  // namespace review
