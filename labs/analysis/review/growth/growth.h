// Data that grows until something is full. That takes too long to run, so it is computed from the
// handlers, under the usual load.
#pragma once
#include "labs/analysis/review/diagnosis.h"
#include "labs/analysis/review/runs/inflows.h"

namespace review {

// Under the usual load, but without the keys that the review preloads. The inflows write those too.
world::System system_before_growth(const Design& design);
// What each of its disks holds at the start, with the snapshots of a backup.
double initial_bytes(const world::System& system, const world::Group& group);
// On each of its nodes, at the start. Not positive if there is no limit.
double free_bytes(const world::System& system, const world::Group& group);
// What its average node gains in that many seconds.
double bytes_per_node(const world::System& system, const world::Group& group,
                      const Inflows& inflows, double length);
// After how many seconds a log drops its messages, if it does.
std::optional<double> age_limit(const world::Group& log);

// One for each disk, memory, value or quota that is full within a week.
Causes diagnose_growth(const Design& design, const LoadResult& usual);
// What runs out first within a year, if anything does.
struct Shortage {
  std::string clause{};         // "`db` may be full"
  double seconds = kCountless;  // At the latest.
};
Shortage first_shortage(const Design& design, const LoadResult& usual);
// Why growth may overturn what a run has shown, and what to do. Empty if it does not.
std::string gap_in_growth(const Design& design, const LoadResult& usual);
// The bytes of stored values that named endpoints return each second, as a mean of the first month.
double answer_bytes(const Design& design, const LoadResult& usual);

double copies_with_backups(const world::System& system, const world::Group& store);
// How many full ones that group keeps of the store. 0 if it is not its backup.
double snapshots_of(const world::Group& store, const world::Group& backup);
// What the stores gain in that many seconds, with all copies.
double bytes_added(const world::System& system, const Inflows& inflows, double length);

}  // namespace review
