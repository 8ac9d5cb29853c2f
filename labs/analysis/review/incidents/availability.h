// Availability under random faults. Nearly all of a year is calm, so only its incidents are simulated,
// each from a random moment until after its repair. Whatever still fails after more than a minute is
// taken to fail for the whole repair time. The incidents are a stratified sample (Cochran, Sampling
// Techniques, chapter 5): each kind is drawn at least twice, and weighted by how often it happens.
//
// Each class of requests has its own availability, and the lowest counts.
#pragma once
#include "labs/analysis/review/incidents/faults.h"

namespace review {

inline constexpr double kSecondsInYear = 365.25 * 24 * 3600;

inline constexpr char kPeakFailures[] = "Requests fail at the peak";  // The title of that cause.

struct AvailabilityResult {
  Availability figures;
  std::vector<std::pair<Fault, Impact>>
      worst;                     // For each of its causes. No victims: it is no fault.
  LoadResult calm;               // The requests that show how many fail without a fault.
  std::string unended_outage{};  // A fault whose repair does not help, if that matters.
};

// Of each node, zone or region.
double failures_per_year(const Assumptions& assumptions, FaultType type);
// Draws more incidents, for a while, as long as the required figure is within the interval.
// `singles`: each fault by itself, under the full load and until all has expired.
AvailabilityResult estimate_availability(Runner& runner, const Baseline& baseline,
                                         const LoadResult& usual,
                                         const std::vector<std::pair<Fault, Impact>>& singles);

// Whether they could overturn these figures, which are for faults at the usual load.
bool faults_at_peak_matter(const Design& design, const Availability& usual);
// Adds what fails at the peak beyond that result. `always`: the estimate for a peak that never ends; may be null.
void add_peak(const Requirements& required, const LoadResult& peak, const Availability* always,
              AvailabilityResult& result);

}  // namespace review
