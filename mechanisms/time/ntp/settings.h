// The settings of NTP servers and clients, and the known client bugs that can be switched on.
#pragma once
#include <array>
#include <string>

#include "mechanisms/core/settings.h"
#include "mechanisms/core/time.h"

namespace ntp {

// Known bugs, each read at exactly one `if`.
struct Flaws {
  bool trust_first{};
  bool ignore_delay{};
  bool keep_falsetickers{};
  FIELDS(Flaws, trust_first, ignore_delay, keep_falsetickers)
  static constexpr auto kDeclared = std::array{
      core::Setting{"trust_first", "", "", "",
                    "Uses the newest sample regardless of its delay: no clock filter."},
      core::Setting{
          "ignore_delay", "", "", "",
          "Treats the server's timestamp as the current time, ignoring the reply's delay."},
      core::Setting{"keep_falsetickers", "", "", "",
                    "Averages over all servers, including those that a majority contradicts."}};
};

struct ClientSettings {
  static constexpr bool kFlattenSettings = true;
  core::Duration poll = std::chrono::seconds(1);
  std::uint32_t filter = 8;
  core::Duration step_threshold = std::chrono::milliseconds(128);
  std::uint32_t slew_ppm = 500;
  std::uint32_t max_drift_ppm = 500;
  bool compensate_drift = true;
  core::Duration drift_interval = std::chrono::seconds(16);
  Flaws flaws;
  FIELDS(ClientSettings, poll, filter, step_threshold, slew_ppm, max_drift_ppm, compensate_drift,
         drift_interval, flaws)
  static constexpr auto kDeclared = std::array{
      core::Setting{"poll", "10ms", "1h", "", "How often each server is polled."},
      core::Setting{
          "filter", "1", "64", "samples",
          "The clock filter picks the lowest-delay sample from this many samples per server."},
      core::Setting{"step_threshold", "0", "1h", "",
                    "Larger offsets are corrected by a step, smaller ones by slewing."},
      core::Setting{"slew_ppm", "1", "100000", "ppm",
                    "How much faster or slower the adjusted clock may run to correct an offset."},
      core::Setting{"max_drift_ppm", "0", "100000", "ppm",
                    "Assumed maximum drift of the local clock. The error bound grows at this rate "
                    "between samples."},
      core::Setting{"compensate_drift", "", "", "",
                    "Estimate the drift of the local clock, and correct for it between samples."},
      core::Setting{"drift_interval", "10ms", "1h", "",
                    "Minimum interval over which drift is measured from the change in offset."}};

  std::string conflict() const {
    if (compensate_drift && drift_interval < poll)
      return "drift_interval (" + core::text(drift_interval) + ") must not be shorter than poll (" +
             core::text(poll) + "): measuring drift takes two samples";
    return "";
  }
};

struct DaemonSettings {
  ClientSettings client;
  core::Duration dispersion = std::chrono::microseconds(100);
  FIELDS(DaemonSettings, client, dispersion)
  static constexpr auto kDeclared =
      std::array{core::Setting{"dispersion", "0", "16s", "",
                               "The maximum error that the server reports for its own clock."}};
};

}  // namespace ntp
