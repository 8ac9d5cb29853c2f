// Requirements that no system can meet together, by a theorem or by the distances on the map.
#pragma once
#include "labs/analysis/advice/advice.h"
#include "labs/analysis/advice/needs.h"

namespace advice {

// They follow from the requirements alone, and have no runs yet.
std::vector<Conflict> find_conflicts(const Needs& needs);

// Gives it a run of the candidate, if that has missed one of its requirements. One in which the others hold is preferred.
void attach_run(Conflict& conflict, const std::vector<Candidate>& candidates);

// If no candidate passes, and some miss nothing but the budget.
std::optional<Conflict> budget_conflict(const std::vector<Candidate>& candidates);

}  // namespace advice
