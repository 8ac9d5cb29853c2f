// A trial sees a young system. A week later its counters have passed their thresholds, its reserves are
// spent, the work that it has put off is due, and its timers have had their slow runs. A verdict stands
// only if it is the same for the designs in which all that has already happened.
#pragma once
#include "labs/analysis/review/trials/load.h"

namespace review {

struct WorstCase {
  std::optional<Design> design;  // Nullopt if no affordable run gets there.
  std::string gap;               // What to say if a requirement is not met there.
  bool is_last = false;  // It has no worst cases of its own, since those are among the others.
  // What its runs leave out is left out on purpose, or is a gap of the design itself.
  bool is_only_for_misses = false;
  std::optional<Topic> only_topic{};  // It says nothing about the other requirements.
};
// For a variant that changes the checks or the stocks on which those rules rest.
Design without_rules_about_values(Design design);

// Empty if the trial has seen the design as it will always be.
std::vector<WorstCase> worst_cases_of(Runner& runner, const Design& design,
                                      const LoadResult& usual);

}  // namespace review
