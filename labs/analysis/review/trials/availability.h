// Availability under random faults. Nearly all of a year is calm, so only its incidents are simulated,
// each from a random moment until after its repair. Whatever still fails after more than a minute is
// taken to fail for the whole repair time. The incidents are a stratified sample (Cochran, Sampling
// Techniques, chapter 5): each kind is drawn at least twice, and weighted by how often it happens.
#pragma once
#include "labs/analysis/review/trials/faults.h"

namespace review {

inline constexpr double kSecondsInYear = 365.25 * 24 * 3600;

struct AvailabilityResult {
  Availability figures;
  std::vector<std::pair<Fault, Impact>>
      worst;        // For each of its causes. No victims: the calm system.
  LoadResult calm;  // The requests that show how many fail without a fault.
};

// Draws more incidents, for a while, as long as the required figure is within the interval.
AvailabilityResult estimate_availability(Runner& runner, const Design& design,
                                         const Baseline& baseline, const LoadResult& usual);

}  // namespace review
