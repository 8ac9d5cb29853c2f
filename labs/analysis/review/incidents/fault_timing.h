// How long an outage lasts depends on when its fault strikes: just after a health probe or just before
// one, with a full cache or with one that is about to expire.
#pragma once
#include "labs/analysis/review/incidents/faults.h"

namespace review {

// Replaces the impact if another moment gives a longer outage than the design may have.
void try_other_moments(const Baseline& baseline, const Fault& fault, Impact& impact);

// The baseline sends rare requests more often. A caller that learns of a fault only from its own failed
// calls takes longer at their real rate.
void try_real_rate(const Baseline& baseline, const Fault& fault, Impact& impact);

}  // namespace review
