// Finds the promises to clients that a lab's conditions mention.
#pragma once
#include <vector>

#include "labs/guide/lab.h"

namespace guide {

// In step order, each once. Includes promises that the lab breaks on purpose.
std::vector<check::Promise> mentioned_promises(const Lab& lab);

}  // namespace guide
