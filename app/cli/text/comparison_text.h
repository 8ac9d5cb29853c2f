// Formats the differences between runs as text or JSON, for `compare` and `whatif`.
#pragma once
#include <nlohmann/json_fwd.hpp>
#include <string>

#include "labs/analysis/compare/run_comparison.h"
#include "labs/output/overview/overview.h"

namespace cli {

// The runs' inputs, commands, divergence points and metrics. `all`: include unchanged values.
std::string comparison_text(const compare::RunComparison& compared,
                            const overview::Overview& overview, bool show_all);
nlohmann::ordered_json comparison_json(const compare::RunComparison& compared);

}  // namespace cli
