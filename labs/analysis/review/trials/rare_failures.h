// A failure in ten thousand does no harm by itself, and a trial may not even have one. But it can block a
// partition, or open a breaker for minutes. So such failures are made more frequent, to see what follows.
#pragma once
#include "labs/analysis/review/trials/load.h"

namespace review {

// The tightest rule about that subscriber, or about any that gets its messages later on.
std::optional<core::Duration> allowed_lag(const Design& design, const std::string& subscriber);
// "`mail` is 8 s behind.", if that is more than allowed and `usual` is not. Otherwise empty.
std::string late_subscriber(const Design& design, const check::Lags& lags,
                            const check::Lags& usual = {});

// A few messages that can never succeed make no backlog that would show. Their retries do, in these
// successive windows.
std::string gap_in_retries(const std::vector<LoadResult>& windows);

// To up to three times their value, and no less than `least`. Returns the names of those settings.
std::vector<std::string> raise_small_chances(Experiment& experiment, double least);
// What they can set off, and what to do. Empty if they stay harmless.
Doubt gap_in_rare_failures(const Experiment& settled, const Design& design,
                           const check::Lags& usual);

// A message that fails in every attempt, or until it is late, may come once in a million. `usual` must hold.
Doubt gap_in_dead_letter_odds(const LoadResult& usual, const Design& design);
// A rule about lag allows no exception. So timers also run while every cached value has just expired.
Doubt gap_in_cold_jobs(const LoadResult& usual, const Design& design);

// The same for the longest draws of random times, which may pass a timeout. Only rules about lag are judged.
Doubt gap_in_slow_draws(Runner& runner, const Design& design);
// One such draw may also open a breaker for minutes. At most that share of the requests may fail.
Doubt gap_in_penalized_draws(Runner& runner, const Design& design, double allowed);
// An undo is sent until it succeeds. If some never can, they pile up too slowly for a soak to show.
Doubt gap_in_undos(Experiment experiment, const Design& design);

}  // namespace review
