// Compares the user's run of a lab with the lab's own solution, using three numbers.
#pragma once
#include <string>
#include <vector>

#include "app/library/background_task.h"
#include "labs/engine/session/session.h"

namespace window {

struct ComparedStatistic {
  std::string name, own, best;  // `Time`, `84.2 s`, `41.0 s`
};

// Runs the solution, which takes a while. `done_at`: when the user completed the last step.
// `commands`: the user's commands. Empty if the solution does not pass. Throws if the run is
// damaged or the lab cannot be run.
std::vector<ComparedStatistic> compare_with_solution(const guide::Lab& lab, std::uint64_t seed,
                                                     const record::Recording& attempt,
                                                     core::Time done_at, std::size_t commands,
                                                     const library::Task& task);

}  // namespace window
