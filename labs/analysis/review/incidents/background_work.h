// What a fault does to work that no user waits for: to subscribers, relays and timers.
#pragma once
#include "labs/analysis/review/incidents/faults.h"

namespace review {

// These go on from a fault at `began`, and add what they find to its impact.
void check_relays(const Experiment& experiment, const Baseline& baseline, core::Time began,
                  Impact& impact);
void check_subscribers(Experiment& experiment, const Baseline& baseline, const Fault& fault,
                       core::Time began, Impact& impact);
void check_jobs(Experiment& experiment, const Baseline& baseline, core::Time began, Impact& impact);
void check_last_messages(Experiment experiment, core::Time began, Impact& impact);

// One that gets far fewer messages for each request than in the calm system.
std::optional<outcome::Subscription> starved_subscription(const LoadResult& load,
                                                          const outcome::Outcome& calm);

// Gives the subscribers time to catch up. Returns the subscriptions, with all that is still missing as `lost`.
std::vector<outcome::Subscription> drain_subscriptions(Experiment& experiment);

}  // namespace review
