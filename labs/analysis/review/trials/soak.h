// The run by which a user would check a verdict: the design as it was drawn, left running under its
// load. The other trials age the system, skip time, change the mix and compute growth, and each such
// shortcut can hide something. So no requirement is met that the soak contradicts.
//
// Whatever is still rising at its end is a reason for doubt: the keys on a node, a gauge that should be
// low, or the work that a request takes.
#pragma once
#include "labs/analysis/review/trials/load.h"

namespace review {

struct Soak {
  LoadResult load{};  // The first stretch that does not hold, or else the whole run.
  std::map<std::string, Weakness> broken_rules{};  // By their text.
  double new_bytes = 0;             // That all stores gain in a second, with their copies.
  double dead_bytes = 0;            // Likewise, of dead letters. It is an upper bound.
  double disk_bytes = 0;            // That all disks gain in a month, if nothing is ever compacted.
  double further_dollars = 0;       // A month, if its traffic goes on growing.
  double aftermath_dollars = 0;     // A month, for the traffic that follows rare requests.
  std::string unbilled{};           // As in LoadResult.
  check::Lags rare_lags{};          // The longest to be expected in a week, or during its peak.
  std::optional<LoadPoint> worn{};  // After many more writes, if it is then busier.
  core::Duration settles_after{};   // Until then, a young run is faster than it will stay. Often 0.
  Doubt doubt{};                    // What has not settled, and what to do.
  std::map<Topic, Doubt> doubts{};  // About one requirement only.

  void keep_if_busier(const LoadPoint& later);  // As `worn`.
};

// One for each of these results, which must hold. The first is for the usual load. A peak begins as a
// sudden step from there.
std::vector<Soak> run_soaks(Runner& runner, const Design& design,
                            const std::vector<LoadResult>& loads);

// For a rate that no requirement names: only the long run and the burst below. Returns what the load test
// should show in place of `point`, which must hold.
LoadPoint soak_briefly(Runner& runner, const Design& design, LoadPoint point);

// A system may hold its load, and yet never recover once a queue is long enough for retries to feed it
// (Bronson et al., Metastable Failures in Distributed Systems, 2021). So a burst builds the longest
// queue that chance would within that horizon.
Doubt gap_in_stability(Experiment experiment, const Design& design, const LoadResult& run,
                       core::Duration horizon);

}  // namespace review
