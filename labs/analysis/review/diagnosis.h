// From what was measured to its cause: which weakness, in which group.
#pragma once
#include "labs/analysis/review/incidents/lost_writes.h"
#include "labs/analysis/review/trials/consistency.h"

namespace review {

struct Cause {
  Weakness weakness;
  std::vector<std::string> suspects{};  // Other groups in which a remedy might help.
  double growth = 2;                    // If it lacks capacity: how many times as much it needs.
  double severity = 1;                  // Less for an outage that ends.
  bool needs_workers = false;  // Rather than nodes, which would each have a queue of their own.
};
using Causes = std::vector<Cause>;

// A fault with all that came of it.
struct Trial {
  Fault fault;
  Impact impact;
  std::optional<WriteLoss> loss{};
};

// One for each store whose share of the required data does not fit on its disks.
Causes diagnose_data(const Design& design);
// One for each service that writes a row and then publishes without an outbox, whether or not a
// search hits the moment between the two.
Causes diagnose_dual_writes(const world::System& system);
Causes diagnose_duplicates(const LoadResult& load);  // Of messages, without any fault.
Cause diagnose_overload(const LoadResult& load);     // One that does not hold.
Cause diagnose_latency(Runner& runner, const Design& design, const LoadResult& load);
Cause diagnose_staleness(const world::System& system, const Finding& search);
// What goes wrong for users or subscribers, as a clause.
std::string describe_harm(const Impact& impact);
std::string describe_slowness(const Tail& tail);  // Likewise, for a `slow_tail`.
// A sentence, for an impact that has `repaired_after`.
std::string describe_repair(const Impact& impact);
std::string describe_later_risk(const Trial& trial);  // Likewise, for one that has such a risk.
// For a lost node, zone or region, or a partition, from which the users have recovered late or never.
Cause diagnose_outage(const Baseline& baseline, const Trial& trial);
Cause diagnose_loss(const world::System& system, const Trial& trial);
// For a group that is slow or cut off: the harm beyond the requests that need it.
Causes diagnose_side_effects(const Baseline& baseline, const Trial& trial);
std::optional<Cause> diagnose_retries(const Baseline& baseline, const Spike& spike);

}  // namespace review
