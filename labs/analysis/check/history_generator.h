// Histories whose verdict is known by construction, for the checker's tests and benchmark.
#pragma once
#include "labs/analysis/check/history.h"
#include "labs/analysis/check/linearizability.h"
#include "mechanisms/core/rng.h"

namespace check {

struct WorkloadShape {
  std::size_t clients = 10;
  std::size_t operations = 1000;  // Per client.
  std::size_t keys = 10;
  double unknown = 0;  // Share of operations whose outcome is unknown.
};

// Clients of one atomic object whose operations overlap at random: linearizable by construction.
History generate_history(Model model, const WorkloadShape& shape, core::Rng& rng);

// The same history with one read returning a value that was never written, so it is not
// linearizable. It must have an ok read.
History corrupt_one_read(const History& history, core::Rng& rng);

}  // namespace check
