// Publication: a row that was written before the `quiet` mark is followed by the message that it
// expects (mechanisms/interfaces/audit.h).
//
// A row is written if its write was acknowledged, or if a read has found it. Its message counts once
// it is acknowledged, and also if it is still being sent after the mark.
#pragma once
#include "labs/analysis/check/linearizability.h"

namespace check {

Verdict check_publication(const History& history);

}  // namespace check
