// A stock may run out, and keys that are created may all be taken one day. To be declined is cheap, but not
// if earlier steps must then be undone, or are never cleaned up. In each of these variants, one such check always fails.
#pragma once
#include "labs/analysis/review/trials/worst_case.h"

namespace review {

std::vector<WorstCase> with_failing_checks(const Design& design);

}  // namespace review
