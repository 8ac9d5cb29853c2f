// The settings through which tools release a new version of a group that has them.
#pragma once
#include <cstdint>
#include <string>

namespace versions {

inline constexpr const char* kWantedSetting = "version";
inline constexpr const char* kStrategySetting = "release.strategy";

// It is followed by the name of a setting that this version replaces.
inline std::string setting_prefix(std::uint32_t version) {
  return "versions." + std::to_string(version) + ".";
}

}  // namespace versions
