// Which version a service is to run, and how it gets there.
#pragma once
#include <array>

#include "mechanisms/core/settings.h"

namespace releases {

using Version = std::uint32_t;  // 0: none.
inline constexpr Version kFirstVersion = 1, kLastVersion = 9;
inline std::string version_name(Version version) { return 'v' + std::to_string(version); }

enum class Strategy : std::uint8_t {
  rolling,     // A few nodes at a time leave service, and return with the new version.
  blue_green,  // All start it beside the old one, and then switch together. The old one stays ready.
  canary,      // A few run it and are judged. Then it is rolled out, or they are rolled back.
};
constexpr auto names(Strategy) {
  return std::array<std::string_view, 3>{"rolling", "blue_green", "canary"};
}

struct Flaws {
  bool skip_readiness{};
  FIELDS(Flaws, skip_readiness)
  static constexpr std::array kDeclared{core::Setting{
      "skip_readiness", "", "", "",
      "A release moves on as soon as a node has the new version, before it takes requests."}};
};

struct Settings {
  Strategy strategy = Strategy::rolling;
  std::uint32_t batch = 1;
  core::Duration observe = std::chrono::seconds(5);
  std::uint32_t min_samples = 20;
  std::uint32_t min_requests = 400;
  double tolerance = 10;
  Flaws flaws;
  FIELDS(Settings, strategy, batch, observe, min_samples, min_requests, tolerance, flaws)
  static constexpr std::array kDeclared{
      core::Setting{
          "strategy", "", "", "",
          "How the nodes change to another version: in turn, together, or a canary first."},
      core::Setting{"batch", "1", "1000", "nodes",
                    "How many nodes restart at once, or are canaries."},
      core::Setting{"observe", "0", "24h", "", "How long a canary serves before it is judged."},
      core::Setting{
          "min_samples", "1", "300", "samples",
          "The judge waits for this many. A sample is a quarter of a second with requests."},
      core::Setting{
          "min_requests", "0", "1000000000", "requests",
          "A canary is promoted only after it and its baseline have had this many together."},
      core::Setting{"tolerance", "0", "1000", "percent",
                    "A canary whose mean is at most this much higher passes in any case."}};
};

}  // namespace releases
