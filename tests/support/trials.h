// How hard the tests search depends on the tier, which tests/run passes in FAULTLINE_TIER.
#pragma once
#include <cstdint>
#include <cstdlib>
#include <string_view>
#include <type_traits>

enum class Tier { quick, system, long_run };

inline Tier tier() {
  const char* const value = std::getenv("FAULTLINE_TIER");
  const std::string_view name = value != nullptr ? value : "";
  return name == "long" ? Tier::long_run : name == "system" ? Tier::system : Tier::quick;
}

inline bool long_run() { return tier() == Tier::long_run; }

// How many seeds or rounds to try.
template <class Count = std::uint64_t>
Count trials(std::type_identity_t<Count> quick, std::type_identity_t<Count> system,
             std::type_identity_t<Count> in_a_long_run) {
  return long_run() ? in_a_long_run : tier() == Tier::system ? system : quick;
}

template <class Count = std::uint64_t>
Count trials(std::type_identity_t<Count> usually, std::type_identity_t<Count> in_a_long_run) {
  return trials<Count>(usually, usually, in_a_long_run);
}
