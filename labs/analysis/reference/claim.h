// What must be true of an experiment's figures, which are called a, b, c and so on:
//
//   a > 3 * b, c < 50
#pragma once
#include <span>
#include <string_view>

namespace reference {

// No comparison holds for a figure that is NaN. Throws guide::BadLab if the claim is malformed.
bool claim_holds(std::string_view claim, std::span<const double> figures);

}  // namespace reference
