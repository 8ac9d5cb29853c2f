// The times that a system's settings declare. A trial that is shorter than these proves little: a cache
// hides a dead store until its values expire, and a nightly job hurts nobody during the day.
#pragma once
#include "labs/engine/outcome/outcome.h"
#include "labs/engine/world/system.h"

namespace review {

struct Period {
  std::string group{}, setting{};
  core::Duration length{};
  friend bool operator==(const Period&, const Period&) = default;
};

// The handlers that run at multiples of their period, the shortest first.
std::vector<Period> timers_of(const world::System& system);
// No run waits for a nightly job. It is started by a command instead.
inline bool is_started_early(const Period& timer) { return timer.length > std::chrono::hours(1); }
std::vector<Period> awaited_timers(const world::System& system);  // The others.
// After which the longest of them is due with as many others as that limit allows.
core::Duration common_period(const std::vector<Period>& timers, core::Duration limit);
// By then every awaited timer has run, and every TTL, lease and credential has expired once. It is named after
// the setting that adds most to it.
Period horizon_of(const world::System& system);
// One setting for each time after which something expires or recurs, the shortest first.
std::vector<Period> distinct_lifetimes(const world::System& system);
// The TTLs of caches, of routes and of the users' own copies, the shortest first.
std::vector<Period> cache_lifetimes(const world::System& system);
// The value that gives its setting another length. A route keeps all but the TTL of its cache.
std::string setting_with_length(const world::System& system, const Period& period,
                                core::Duration length);
bool has_caches(const world::System& system);  // With or without a TTL.
// The longest period that is set for a node with workers, such as that of a rate limit. A light load
// would not use it up.
Period quota_period(const world::System& system);
// The longest mean time that one step of a request or a message is meant to take.
core::Duration longest_work(world::System system);
// The mean time of all the work in a timer's own handler.
core::Duration own_time_of(const world::System& system, const Period& job);
// Replaces each random time of a link, a disk, a setting or a step.
void change_drawn_times(world::System& system,
                        const std::function<core::Distribution(const core::Distribution&)>& change);
// A time may be drawn from a distribution with a rare stall of seconds. So many requests meet several.
// It is 0 if the stalls are only the `negligible` share of all the time drawn, as in the tail of a narrow log-normal.
double requests_to_meet_stalls(const world::System& system, double negligible);
// A link draws its delay for each message, and a request has many.
double draws_per_request(const world::System& system, const core::Distribution& time);
// The most calls that one connection has carried for each request, and at least 1.
double widest_fan_out(const outcome::Outcome& outcome);
// A distribution with draws that are too rare even for that, and take more than that share of the time. Empty if there is none.
std::string time_with_unseen_tail(const world::System& system, double rate, double negligible);
inline constexpr core::Duration kLongestPatience = std::chrono::minutes(10);
// The longest of the timeouts and leases that the design has set for its servers, topics and locks,
// up to ten minutes. A shorter fault never shows what they do when they give up. May be 0.
core::Duration longest_patience(const world::System& system);
// The longest that a probe, a heartbeat or a renewal may take to come round again, up to ten minutes.
core::Duration longest_cycle(const world::System& system);
// How long the most patient users wait for an answer.
core::Duration longest_deadline(const world::System& system);

}  // namespace review
