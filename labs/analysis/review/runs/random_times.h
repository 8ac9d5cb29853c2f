// The times that a request draws on its way. A request that is sent only a few times has met few of their
// values, so a trial fixes them at those that it wants to see.
#pragma once
#include "labs/analysis/review/runs/call_graph.h"
#include "labs/analysis/review/runs/experiment.h"

namespace review {

struct RandomTime {
  std::string group, setting;
  std::size_t position = 0;  // Of its step, if the setting is a handler.
  core::Distribution time;
};
using RandomTimes = std::vector<RandomTime>;

// Of the steps of these handlers.
RandomTimes times_of_steps(const world::System& system, const HandlerNames& handlers);
// Also those that their groups take for any request.
RandomTimes times_on_way(const world::System& system, const HandlerNames& handlers);

// The draws between two quantiles.
struct Band {
  double from = 0, until = 1;
  double share() const { return until - from; }
};

using Draws = std::vector<core::Duration>;  // One for each of some RandomTimes.
// The mean of those draws whose sum lies in that band.
Draws draws_within(const RandomTimes& times, Band band);

Experiment with_draws(Experiment experiment, const RandomTimes& times, const Draws& draws);

}  // namespace review
