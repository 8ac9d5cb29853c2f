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
// Another run, in which the timers that publish messages are due right after the fault.
void check_jobs_messages(const Baseline& baseline, const Fault& fault, Impact& impact);

// One that gets far fewer messages for each request than in the calm system.
std::optional<outcome::Subscription> starved_subscription(const LoadResult& load,
                                                          const outcome::Outcome& calm);

// Gives the subscribers time to catch up. Returns the subscriptions, with all that is still missing as `lost`.
std::vector<outcome::Subscription> drain_subscriptions(Experiment& experiment);

// One whose attempts fail now and then, at a broker that gives up on a message in the end. That takes so much
// bad luck that a run may not see it, and yet it happens before the repair.
std::optional<outcome::Subscription> flaky_subscription(const world::System& system,
                                                        const outcome::Outcome& outcome);
std::string describe_flaky(const outcome::Subscription& messages);

// A request or a job is not over until its messages are processed. These are for such subscribers.
core::Duration oldest_message_age(const Experiment& experiment,
                                  const std::set<std::string>& subscribers);
std::uint64_t events_for_messages(const Design& design);  // For which a run waits at most.
// Returns whether they have caught up by then. `usual_age`: how old a message gets anyway.
bool await_messages(Experiment& experiment, const Design& design,
                    const std::set<std::string>& subscribers, core::Duration usual_age = {});
inline constexpr char kAdviceOnLongMessages[] =
    "Make them faster, or raise the assumptions `longest_run` and `soak_events`.";

}  // namespace review
