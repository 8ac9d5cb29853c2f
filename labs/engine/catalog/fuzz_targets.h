// The targets of `faultline fuzz`, as the families list them.
#pragma once
#include <vector>

#include "labs/analysis/fuzz/fuzz.h"

namespace catalog {

// Of all families, built or not.
std::vector<std::string> fuzz_target_names();
// Both load what they need, as find_kind() does. Null if there is no such target.
const check::FuzzTarget* find_fuzz_target(std::string_view name);
const std::vector<check::FuzzTarget>& fuzz_targets();

}  // namespace catalog
