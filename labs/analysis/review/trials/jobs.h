// The jobs of timers under the full load. A window of the steady state is too short to meet most of them.
#pragma once
#include "labs/analysis/review/trials/load.h"

namespace review {

// Goes on from that steady state to the next run of each timer, and keeps the worst stretch.
void add_timers(Experiment& experiment, const Design& design, core::Duration warm_time,
                LoadResult& all);

// The messages of a job come all at once, and must be done before the next ones come.
void add_job_backlogs(const Experiment& warm, const Design& design, LoadResult& all);

// The timers that get to their last step. It waits for those that have not yet.
std::vector<Period> working_jobs(Experiment& experiment, const Design& design);
std::vector<Period> find_slow_jobs(Experiment& experiment, const std::vector<Period>& jobs,
                                   core::Time since);
// These are empty unless there is such a timer. The second asks only for those that write or publish.
std::string gap_in_slow_jobs(const LoadResult& load);
// Empty unless a job has run a step only under a light load.
std::string gap_in_long_jobs(const LoadResult& load);
std::string gap_in_writes_of_jobs(const LoadResult& load);

// The share of all requests that fail if such a stretch comes once in each period.
double periodic_failures_of(const LoadResult& during, core::Duration period,
                            const LoadResult& steady);
// How long one run of that timer takes, with the work that has come since the last. The load must hold.
core::Duration time_of_job(const LoadResult& load, const Design& design, const Period& timer);

}  // namespace review
