// From what a fault has done to its cause: which weakness, in which group.
#pragma once
#include "labs/analysis/review/diagnosis.h"
#include "labs/analysis/review/incidents/lost_writes.h"

namespace review {

// A fault with all that came of it.
struct Trial {
  Fault fault;
  Impact impact;
  std::optional<WriteLoss> loss{};
};

// What goes wrong for users or subscribers, as a clause.
std::string describe_harm(const Impact& impact);
std::string describe_slowness(const Tail& tail);  // Likewise, for a `slow_tail`.
// A sentence, for an impact that has `repaired_after`.
std::string describe_repair(const Impact& impact);
std::string describe_later_risk(const Trial& trial);  // Likewise, for one that has such a risk.
// For a lost node, zone or region, or a partition, from which the users have recovered late or never.
Cause diagnose_outage(const Baseline& baseline, const Trial& trial);
Cause diagnose_loss(const world::System& system, const Trial& trial);
// Kills the nodes of that group one by one, until an acknowledged write is lost.
std::optional<Cause> find_lost_write(Runner& runner, const Baseline& baseline,
                                     const std::string& group);
// For a group that is slow or cut off: the harm beyond the requests that need it.
Causes diagnose_side_effects(const Baseline& baseline, const Trial& trial);
std::optional<Cause> diagnose_retries(const Spike& spike);

}  // namespace review
