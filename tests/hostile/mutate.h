// Mutates valid inputs: flips bits; drops, duplicates and swaps pieces; makes numbers extreme;
// splices two inputs; and shuffles database pages. The same number gives the same mutant on every
// machine.
#pragma once
#include <string>
#include <vector>

#include "mechanisms/core/rng.h"

namespace hostile {

// An input from `corpus`, mutated in a few places.
std::string mutant(const std::vector<std::string>& corpus, std::uint64_t number);

}  // namespace hostile
