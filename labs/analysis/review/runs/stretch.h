// What users and subscribers have got in one stretch of a run, and whether it was long enough to tell.
//
// Each endpoint, group of users and subscription is judged by itself, so that a frequent one cannot
// hide a rare one. Requests that follow each other are not independent, so errors are estimated from ten
// sections of the stretch (Asmussen and Glynn, Stochastic Simulation, 2007, III.5a and IV.5).
#pragma once
#include "labs/analysis/review/runs/experiment.h"

namespace review {

inline constexpr double kSaturated = 0.98, kNearlyFull = 0.9;  // Utilization.
inline constexpr double kQueuesUp = 0.7;  // Above this one, a queue decides the tail.
inline constexpr double kComfortable = 0.6;
inline constexpr double kMaxFailedShare = 0.01;

// By their name in a sentence: "requests" for all, "`checkout` requests", "writes".
using RequestClasses = std::map<std::string, outcome::Requests>;
inline constexpr char kAllRequests[] = "requests";
std::string class_name(const std::string& endpoint);
RequestClasses request_classes(const outcome::Outcome& outcome);

// The class with the largest share of failures.
struct Failures {
  std::string name = kAllRequests;
  outcome::Requests requests{};
  std::string endpoint{}, users{};  // Empty if that class has several.
  bool is_certain = true;           // On which side of kMaxFailedShare that share is.

  bool are_too_many() const { return requests.failed_share() >= kMaxFailedShare; }
  std::string clause() const;  // "3 % of the `checkout` requests fail"
};
// `burst`: how many requests tend to fail together.
Failures worst_failures(const outcome::Outcome& outcome, double burst = 1);

// The slowest class of those that the latency requirement is about. A store's gets and puts are one.
struct Tail {
  std::string name = kAllRequests;
  std::string endpoint{};  // If that class has only one.
  std::string users{};     // If it is that of one group.
  double median_ms = 0, ms = 0;
  std::uint64_t samples = 0;  // Of the rarest such class.
  double relative_error = 0;  // One standard error of `ms`.
  bool is_certain = true;     // On which side of the limit it is.
};
bool is_timed(const world::System& system, const std::string& endpoint,
              const Requirements::Latency& latency);
Tail slowest_tail(const Experiment& experiment, const outcome::Outcome& outcome,
                  const Requirements& requirements);

// By class of requests: how many have ended, and how many of those have failed or were too slow.
struct HarmCount {
  double all = 0, harmed = 0;
  double share() const { return all > 0 ? harmed / all : 0; }
};
using HarmCounts = std::map<std::string, HarmCount>;
HarmCounts count_failures(const outcome::Outcome& outcome);
// Empty without a latency requirement.
HarmCounts count_late(const world::System& system, const outcome::Outcome& outcome,
                      const Requirements& requirements);

// Of the open requests of an endpoint, or of the messages that a subscriber has not processed.
struct QueueTrend {
  enum class Direction : std::uint8_t { steady, shrinking, wandering, rising, growing };
  Direction direction{};  // Only the last is beyond chance.
  std::optional<outcome::Subscription> subscription{};
  std::string relay{};  // Or the group that has yet to publish them.

  bool rises() const { return direction >= Direction::rising; }
  bool grows() const { return direction == Direction::growing; }
};
QueueTrend worst_trend(const Experiment& experiment, const outcome::Outcome& outcome);

// About the longest that a committed message has waited for a relay to publish it, by Little's law.
core::Duration relay_delay(const Experiment& experiment, const outcome::Outcome& outcome);

// The group of the busiest node.
struct Busiest {
  std::string group{};
  core::Resource resource{};
  double utilization = 0;
  double group_utilization = 0;  // The mean of its nodes.
  std::string link{};            // As in NodeLoad.
};
// Of the locks that all requests share. Its utilization is only an estimate, from the length of its queue.
Busiest busiest_lock(const world::System& system, const outcome::Outcome& outcome);
Busiest busiest_in(const outcome::Outcome& outcome, const std::string& group);
Busiest busiest_of(const world::System& system, const outcome::Outcome& outcome);
// In the second in which most requests have failed.
Busiest busiest_while_failing(const Experiment& experiment, const outcome::Outcome& outcome);

// That of the store in which the largest share of the attempts is affected. May be empty.
outcome::Contention worst_contention(const outcome::Outcome& outcome);

// Of the connections that users wait for, the one whose calls must most often wait for their turn at the caller.
struct FullestPool {
  outcome::Connection calls{};
  double held_share = 0;
  double utilization = 0;          // The share of its slots in use, as an estimate. 0 if few wait.
  bool has_been_answered = false;  // At any time of the run. In a long queue, all calls time out.

  std::string clause() const;  // "69 % of the calls from `api` to `db` wait for a free session"
};
FullestPool fullest_pool(const world::System& system, const outcome::Outcome& outcome);

}  // namespace review
