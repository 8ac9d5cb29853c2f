// Load tests. Each rate gets a run of its own, in full, with users who do not wait for each other. The
// run is measured in windows of growing length until its figures are stable. It then goes on to what such
// a window may have missed: rare requests, timers, and whatever expires.
#pragma once
#include "labs/analysis/review/doubt.h"
#include "labs/analysis/review/report.h"
#include "labs/analysis/review/runs/gauges.h"
#include "labs/analysis/review/runs/periods.h"
#include "labs/analysis/review/runs/stretch.h"
#include "labs/analysis/review/trials/request_mix.h"

namespace review {

struct LoadResult {
  LoadPoint point{};
  std::string occasion{};  // Begins a sentence: "At 500/s".
  outcome::Outcome outcome{};
  Failures failures{};
  Tail tail{};
  QueueTrend queue{};
  Busiest busiest{}, lock{};
  FullestPool pool{};
  Busiest busiest_in_outage{};  // If too many requests fail, and no node is full on average.
  // A group that admits more than its rate limit, until its burst is used up.
  std::string over_limit{};
  std::string refusing_broker{};  // It makes a relay drop messages, which no user notices.
  std::optional<Gauges::Gauge> rising{};
  check::Lags lags{};
  DiskShares disks{};               // At its end.
  std::vector<Period> jobs{};       // The timers that have done their work,
  std::vector<Period> slow_jobs{};  // and those of them that often do not within their period.
  std::string unwatched_step{};     // Of a job that has outlasted the time under the full load.
  bool has_untried_expiry = false;  // A miss is too slow, and a TTL is too long for the full load.
  std::optional<Period> slow_expiry{};  // A time at whose end too many requests are slow.
  std::string unbilled{};               // Messages that have outlasted the run: "for `mail`".
  ActionCounts actions{};
  KeySkew key_skew{};
  HottestKey hottest_key{};  // If it is not good.
  // By the period of a timer or a lifetime: the share of the requests that fail because of it.
  std::map<core::Duration, double> periodic_failures{};
  outcome::Outcome worst_job{};  // The stretch with a timer in which most requests have failed.
  double write_rate = 0;         // Per second, as the users are set.
  Usage usage{};
  world::System system{};                       // As it ran.
  std::shared_ptr<const Experiment> settled{};  // For a required load that holds: its steady state.
  bool depends_on_rate = true;                  // Otherwise it would fail under a light load too.

  void set_tail(const LoadResult& other);
};

// Whether it holds the load, and is fast enough.
bool is_good(const LoadPoint& point, const Design& design);
// Whether one node is far busier than its group. A leader is meant to be busier than its followers.
bool is_hot_spot(const LoadResult& load);
// The highest utilization of a node, a lock, a row or a pool.
double fullest_queue(const LoadResult& load);
// Once a queue is too long, it stays so for a while, and so its failures say less than their number suggests.
// Returns whether the load holds, or may only seem not to.
bool allow_for_bursts(LoadResult& load);
// Too many requests fail, or a queue grows, beyond what chance explains.
bool fails_for_certain(const LoadResult& load);
// Whether the latency is missed if that share of the time is like `during`, and the rest like `calm`.
bool delays_too_many(const Design& design, const Experiment& experiment, const LoadResult& calm,
                     const LoadResult& during, double share);
// Keeps the figures of the steady state, unless this stretch is worse.
void add_stretch(LoadResult& all, LoadResult stretch, const Design& design);
void keep_longer_lags(const LoadResult& stretch, LoadResult& all);

// How many requests it takes to have that many beyond the required percentile.
double requests_for(const Design& design, double beyond);
// The share of the requests that may be slow or fail under the strictest requirement.
double tolerated_share(const Design& design);
// How far about a second of computing gets at the experiment's pace.
core::Duration affordable_time(const Experiment& experiment);

// How long to go on while the figures are not stable.
struct Effort {
  double requests = 0;         // In the first window.
  std::uint64_t events = 0;    // No further window begins after this many.
  bool is_precise = false;     // The tail must be known within about a tenth.
  bool shows_tail = false;     // It should not be rough, as far as those events go.
  bool gives_verdict = false;  // A person is told whether it holds, so a close case gets more time.
  core::Duration shortest{};   // For the first window.
};
inline constexpr Effort kBriefEffort{.requests = 500, .events = 1'000'000};

// Long enough to use up any quota at that rate. Nullopt if that takes too many requests.
std::optional<core::Duration> time_for_quotas(const world::System& system, double rate);

// Long enough for that, and to meet the rare stalls that the design declares.
core::Duration shortest_window_for(const Design& design, double rate);

// The totals of a run at the moment when a stretch begins.
struct StretchStart {
  explicit StretchStart(const Experiment& experiment)
      : at(experiment.now()), usage(experiment.usage()), actions(experiment.action_counts()) {}

  core::Time at;
  Usage usage;
  ActionCounts actions;
};
// Waits for the answers to all requests so far.
LoadResult measure_since(Experiment& experiment, const Design& design, const StretchStart& start);
// Runs for that long, and then waits for the answers.
LoadResult measure_window(Experiment& experiment, const Design& design, core::Duration length);
// Like measure_window(), but it ends early once it has taken that many events.
LoadResult measure_up_to(Experiment& experiment, const Design& design, core::Duration length,
                         double events);
LoadResult measure_until_stable(Experiment& experiment, const Design& design, const Effort& effort);
// Starts the users, at the experiment's pace.
void warm_up(Experiment& experiment, const Design& design);
// Large caches may take minutes until their misses leave the tail. If that trial is good, they get as long.
void warm_caches_as_in(const LoadResult& trial, Experiment& experiment, const Design& design);
// An autoscaler may have added nodes for the cold start, which do not stay. If its cooldown is too long to
// wait for, that is cut short once.
void await_scaling_in(Experiment& experiment, const Design& design, double events);
// To a load that is cheap to simulate for that long, and still has every kind of request.
void slow_down_for(Experiment& experiment, core::Duration length);
void run_lightly_for(Experiment& experiment, core::Duration length);  // And then resumes its pace.

// For a verdict: the first stretch that does not hold, or else the steady state with the slowest tail.
LoadResult measure_required_load(Runner& runner, const Design& design, double rate);
// Only the steady state, and no more precisely than it takes to tell whether it holds.
LoadResult measure_briefly(Runner& runner, const Design& design, double rate);

std::vector<LoadPoint> measure_curve(Runner& runner, const Design& design,
                                     const std::vector<double>& rates);

}  // namespace review
