// How hard the tests search depends on the tier, which tests/run passes in FAULTLINE_TIER.
#pragma once
#include <cmath>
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

// FAULTLINE_EFFORT shortens a long run: at 10, each search goes 10 % of the way from its size in the
// system tier to its full size.
inline double long_run_effort() {
  const char* const percent = std::getenv("FAULTLINE_EFFORT");
  return percent != nullptr ? std::atof(percent) / 100 : 1;
}

// How many seeds or rounds to try.
template <class Count = std::uint64_t>
Count trials(std::type_identity_t<Count> quick, std::type_identity_t<Count> system,
             std::type_identity_t<Count> in_a_long_run) {
  if (!long_run()) return tier() == Tier::system ? system : quick;
  return static_cast<Count>(std::lerp(static_cast<double>(system),
                                      static_cast<double>(in_a_long_run), long_run_effort()));
}

template <class Count = std::uint64_t>
Count trials(std::type_identity_t<Count> usually, std::type_identity_t<Count> in_a_long_run) {
  return trials<Count>(usually, usually, in_a_long_run);
}
