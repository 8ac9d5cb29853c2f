// What the users of a system go through after a fault.
#pragma once
#include "labs/analysis/review/incidents/fault_list.h"
#include "labs/analysis/review/trials/load.h"

namespace review {

inline constexpr core::Duration kRestartTime = std::chrono::seconds(1);

// Enough for health checks with the usual settings.
inline constexpr core::Duration kDetectionTime = std::chrono::seconds(8);

// Above this peak, fewer faults are tried, and they strike under only this much of it.
inline constexpr double kCostlyPeak = 4000;

// The system under a required load, from which every fault starts. An outage could pass between two rare
// requests, so those are more frequent here, as far as that does no harm by itself.
struct Baseline {
  Baseline(Runner& runner, const Design& reviewed, const LoadResult& load);

  const Design& design;
  std::optional<Experiment> warm;
  std::vector<Experiment> before_expiry;  // For each TTL: when the first cached values reach it.
  std::vector<Experiment> in_release;     // At the start of each of its first phases.
  LoadResult calm;
  std::vector<Period> jobs;         // As in LoadResult.
  std::uint64_t job_failures = 0;   // In its `worst_job`.
  bool is_real_mix = true;          // No request was made more frequent.
  double rate = 0, write_rate = 0;  // Per second, before any request was made more frequent.
  // A high peak is costly to keep up through a whole failover. So the fault strikes under a part of it,
  // and the survivors then get this many times as much.
  double surge = 1;
  core::Duration shortest_window{};  // To tell whether the survivors hold the load.
  core::Duration quiet;              // After this long without failures, the users have recovered,
  core::Duration patience;           // and they are watched for this long at full load.
};

// What a fault has cost one class of requests, beyond its failures in the calm system.
struct Downtime {
  double seconds = 0;        // As if all of them had failed for this long.
  double lasting_share = 0;  // Of those that go on failing, if there is no recovery.
};

struct Impact {
  outcome::Outcome outcome{};                   // If there is no recovery, of the end of the run.
  std::map<std::string, Downtime> downtimes{};  // As in RequestClasses.
  // Likewise: the further downtime while callers have yet to meet the fault, or try the dead node again.
  std::map<std::string, double> late_seconds{};
  std::optional<core::Duration> detection{};
  std::optional<core::Duration> recovery{};  // Requests that began later have not failed,
  core::Duration stall{};   // but the first of them have waited this much longer than usual.
  core::Duration onset{};   // If all seemed well at first: when lasting failures began.
  double onset_factor = 1;  // The run has shortened the time whose end brings them, by this much.
  bool gets_worse = false;  // At first, far fewer requests have failed than in `outcome`.
  // If the repair has done more harm than the fault: when it came. The recovery is then that from the repair.
  std::optional<core::Duration> repaired_after{};
  std::string repaired_first{};  // The group of the one node of two that it has brought back.
  std::optional<outcome::Subscription> backlog{};  // It goes on growing.
  bool needs_job = false;     // Its lasting failures come only while a timer runs.
  std::string stopped_job{};  // A group whose timer no longer does its work.
  std::string fallback{};     // An optional step that goes on failing, in words.
  std::string unmissed{};  // A group that others need and that is gone, although nothing fails yet.
  Doubt later_risk{};      // What may still go wrong before the repair. It begins with "But".
  Doubt
      bad_odds{};  // Likewise, as a clause: a loss or an error that is too rare to matter to availability.
  std::string late_subscriber{};    // One that has taken longer to resume than it may,
  core::Duration lag{};             // and how long its messages have waited.
  std::uint64_t lost_messages = 0;  // That subscribers have given up on, such as dead letters.
  std::optional<Tail> slow_tail{};  // If the required latency is missed until the repair.
  Busiest busiest{};                // Near the end.
  Evidence run{};

  bool is_lasting() const { return !recovery || backlog || !stopped_job.empty(); }
  // 0 stands for "without errors", where a wait is all right.
  bool exceeds(core::Duration within) const {
    return is_lasting() || (within > core::Duration{} ? outage() : recovery) > within ||
           !late_subscriber.empty();
  }
  std::optional<core::Duration> outage() const {
    return recovery ? std::optional(*recovery + stall) : std::nullopt;
  }
};

// Whether some group has other roles in one run, as when an autoscaler has put more nodes in service.
bool has_adapted(const Experiment& one, const Experiment& other);
// The roles of such a group change with each request, so they do not tell whether it has adapted.
bool takes_locks(const world::Group& group);

// More failures than the calm system has, beyond what chance explains.
bool is_worse(const outcome::Outcome& outcome, const outcome::Outcome& calm);
// By class of requests: the share that fails beyond that of the calm system.
std::map<std::string, double> excess_failures(const outcome::Outcome& outcome,
                                              const Baseline& baseline);

// Users who wait longer than an outage may last have no service either, even if they get an answer in the end.
std::optional<core::Duration> excessive_wait(const Experiment& experiment, const Baseline& baseline,
                                             core::Time since);

// "Without errors" says nothing about subscribers, so they have the usual time.
core::Duration time_to_resume(const Design& design);

void inject(Experiment& experiment, const Fault& fault);  // A restart takes a second.
// Goes on from a fault at `began` until the users have recovered, or it is clear that they will not.
Impact wait_out(Experiment& experiment, const Baseline& baseline, core::Time began,
                const Nodes& down);
// After that: sees whether a queue grows, and whether more requests fail once caches and credentials expire.
void confirm_recovery(Experiment& experiment, const Baseline& baseline, core::Time began,
                      Impact& impact);
// `awaits_detection`: even if the users notice nothing.
Impact try_fault(const Baseline& baseline, const Fault& fault, bool awaits_detection = false);

struct Spike {
  LoadResult during;
  Impact after;
};
// Ten times the load, as far as that may be simulated, and then the usual one again.
Spike try_spike(const Baseline& baseline);

}  // namespace review
