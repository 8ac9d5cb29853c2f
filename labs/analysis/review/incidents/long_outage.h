// The run by which a user would check a failover: the fault stays for long under the real load, and is then
// repaired. Meanwhile logs, hints and buffers fill up. The node that returns is behind, cold or still
// thinks that it leads.
#pragma once
#include "labs/analysis/review/incidents/faults.h"
#include "labs/analysis/review/runs/census.h"

namespace review {

// Goes on from a run in which the users have recovered from that fault.
void check_long_outage(Experiment experiment, const Baseline& baseline, const Fault& fault,
                       core::Time began, Impact& impact);

// For a fault that only leaves a backlog. A subscriber that catches up may crowd out the users, for a time in
// proportion to its outage.
void add_catch_up(const Baseline& baseline, const Fault& fault, Impact& impact);

// A fault may stop whatever gives a quota back, and users notice that only once the quota is used up.
std::optional<Census::FullQuota> find_full_quota(const Baseline& baseline, const Fault& fault,
                                                 const Impact& impact);

// To follow a "But".
std::string describe_full_quota(const Fault& fault, const Census::FullQuota& full);

}  // namespace review
