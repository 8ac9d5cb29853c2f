// Load tests. Each rate gets a run of its own, with users who do not wait for each other.
#pragma once
#include "labs/analysis/review/design.h"
#include "labs/analysis/review/report.h"
#include "labs/analysis/review/runs/experiment.h"

namespace review {

inline constexpr double kSaturated = 0.98, kNearlyFull = 0.9;  // Utilization.
inline constexpr double kMaxFailedShare = 0.01;

// The group of the busiest node.
struct Busiest {
  std::string group{};
  double utilization = 0;
  double group_utilization = 0;  // The mean of its nodes.
};
Busiest busiest_of(const world::System& system, const Usage& usage);

struct LoadResult {
  LoadPoint point{};
  outcome::Requests requests{};
  std::size_t latency_samples = 0;  // Of the requests that the tail is about.
  std::string
      over_limit{};  // A group that admits more than its rate limit, until its burst is used up.
  Usage usage{};
  world::System system{};  // As it ran.
};

// Lets the users send about that many requests, and waits for the answers.
LoadResult measure_window(Experiment& experiment, const Design& design, double rate,
                          double requests);
// Warms the system up first, and goes on while a cache that fills makes it better.
LoadResult measure_when_warm(Experiment& experiment, const Design& design, double rate,
                             double requests);
// For a verdict: if scaling may be to blame for a bad result, it is measured again with less.
LoadResult measure_required_load(Runner& runner, const Design& design, double rate);

// Adds points to the curve until the knee lies between two near ones.
void find_knee(Runner& runner, const Design& design, LoadTest& test);
std::vector<LoadPoint> measure_curve(Runner& runner, const Design& design,
                                     const std::vector<double>& rates);

}  // namespace review
