// The verdict on `latency`, which may name several percentiles.
#pragma once
#include "labs/analysis/review/judgment.h"

namespace review {

Judgment judge_latencies(Examination& examination);

}  // namespace review
