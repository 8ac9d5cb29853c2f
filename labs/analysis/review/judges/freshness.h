// The verdict on a rule such as "mail is at most 5 s behind".
#pragma once
#include "labs/analysis/review/judgment.h"

namespace review {

// The subscriber's name is in lower case, as in a rule.
Judgment judge_lag(Examination& examination, const std::string& subscriber, core::Duration limit);

}  // namespace review
