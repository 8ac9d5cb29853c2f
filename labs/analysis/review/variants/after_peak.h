// A system that adapts to a peak is not the same afterward. The nodes that were added stay for a while, and share
// a load that leaves them idle. When they go, they may leave something behind, such as a subscription.
#pragma once
#include "labs/analysis/review/trials/load.h"

namespace review {

struct AfterPeak {
  Design design;
  std::string occasion;  // A sentence for the end of a verdict.
};
// Empty unless the system holds a peak and adapts to it.
std::vector<AfterPeak> designs_after_peak(const Design& design, const LoadResult& usual,
                                          const LoadResult& peak);

// The design whose added nodes stay. Nullopt if no autoscaler keeps them for long.
std::optional<Design> while_scaled_out(const Design& design);
double share_of_time_scaled_out(const Design& design);  // Beyond the peaks themselves.

// Brings a new run through a peak and the calm after it, and then resumes its pace. Its users must have started.
void go_through_peak(Experiment& experiment, const Design& design);

}  // namespace review
