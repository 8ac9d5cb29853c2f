// Rejects conditions that name a metric or message that no node in the lab has, which would
// otherwise silently wait forever.
#pragma once
#include "labs/guide/lab.h"

namespace guide {

// Throws BadLab, with the line number and the closest match.
void validate_condition_names(const Lab& lab);

}  // namespace guide
