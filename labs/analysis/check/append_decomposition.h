// Decomposes a value built by appends into the write that started it and the appends that followed,
// in order. A single read thus reveals the system's order of many writes to a key.
//
// A value with two possible decompositions reveals nothing, so clients should terminate each part
// unambiguously and never append the same part twice.
#pragma once
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace check {

// The writes to a key, by value.
using WritesByValue = std::map<std::string, std::vector<std::uint32_t>, std::less<>>;

struct Decomposition {
  static constexpr std::uint32_t kNothing = ~std::uint32_t{0};
  enum class Certainty : std::uint8_t { clear, unclear, unwritten };
  Certainty how{};
  std::vector<std::uint32_t> writes;  // The put that began it, or kNothing; then the appends.
};
// Deducts its steps from `budget`; once that runs out, the result is unclear.
Decomposition decompose_value(std::string_view text, const WritesByValue& put,
                              const WritesByValue& appended, std::size_t& budget);

}  // namespace check
