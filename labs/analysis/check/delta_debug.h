// Reduces a failing set to a small subset that still fails. Used by the fuzzer to shorten its
// scripts, and by `faultline shrink` to shorten a user's.
#pragma once
#include <cstddef>
#include <functional>
#include <vector>

namespace check {

// Zeller and Hildebrandt's ddmin (Simplifying and Isolating Failure-Inducing Input, 2002), using
// complements. Returns which of `count` items remain, in order. `fails` tests whether a subset
// still fails; the full set is assumed to. Removing any one remaining item made the failure
// disappear.
std::vector<std::size_t> delta_debug(
    std::size_t count, const std::function<bool(const std::vector<std::size_t>&)>& fails);

}  // namespace check
