// Reviews as files. Each is self-contained: it has the designs, and the run behind every figure as a
// lab file.
#pragma once
#include <span>

#include "labs/output/review/run_index.h"
#include "labs/output/review/tables.h"

namespace reports {

// Of one design, or of two with their comparison.
std::string review_html(std::span<const Reviewed> designs, RunIndex& runs);
std::string review_json(std::span<const Reviewed> designs, RunIndex& runs);
std::string advice_json(const advice::Advice& advice, RunIndex& runs);

}  // namespace reports
