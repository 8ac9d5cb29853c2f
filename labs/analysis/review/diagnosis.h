// From what was measured to its cause: which weakness, in which group.
#pragma once
#include "labs/analysis/review/trials/consistency.h"
#include "labs/analysis/review/trials/load.h"

namespace review {

struct Cause {
  Weakness weakness;
  std::vector<std::string> suspects{};  // Other groups in which a remedy might help.
  double growth = 2;                    // If it lacks capacity: how many times as much it needs.
  double severity = 1;                  // Less for an outage that ends.
  bool needs_workers = false;     // Rather than nodes, which would each have a queue of their own.
  bool has_enough_cores = false;  // For more workers, since those would only wait.
  bool may_be_storm = false;  // Without repeated calls, it may have all the capacity that it needs.
  std::string_view heading{};  // A few words for the verdict, where its type says too little.
};
using Causes = std::vector<Cause>;

// Callees first, as far as a file lists them last.
std::vector<std::string> all_groups(const world::System& system);

// One for each store whose share of the required data does not fit on its disks.
Causes diagnose_data(const Design& design);
// One for each service that writes a row and then publishes without an outbox, whether or not a
// search hits the moment between the two.
Causes diagnose_dual_writes(const world::System& system);
Causes diagnose_duplicates(const LoadResult& load);  // Of messages, without any fault.
Cause diagnose_overload(const LoadResult& load);     // One that does not hold.
Cause diagnose_latency(Runner& runner, const Design& design, const LoadResult& load);
Cause diagnose_staleness(const world::System& system, const Finding& search);
}  // namespace review
