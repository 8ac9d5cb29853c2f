// Active health checking for one backend: turns probe results into up or down. The thresholds are
// HAProxy's `rise` and `fall` (Configuration Manual, 5.2). A router-style hold-down damps flapping:
// each time the backend goes down, its minimum downtime doubles (compare RFC 2439, route flap
// damping).
//
// Guarantees
//   1. It goes down only after `fall` consecutive failed checks, and up only after `rise`
//      consecutive passed ones.
//   2. After going down for the nth time without staying up for `hold_down_reset` in between, it
//      stays down for hold_down * 2^(n-1), up to max_hold_down.
//
// The node sends a probe every `interval` and reports a failure if there is no answer within
// `timeout`.
#pragma once
#include <array>
#include <cstdint>
#include <string>

#include "mechanisms/core/metric.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/core/time.h"

namespace balancing {

inline constexpr core::Metric kHealthChanges =
    core::as_detection({"health_check_changes_total", core::Metric::Kind::counter, "changes",
                        "Times a backend was marked down or up.", core::BetterDirection::lower});

class HealthCheck {
 public:
  struct Settings {
    core::Duration interval = std::chrono::seconds(2);
    core::Duration timeout = std::chrono::seconds(1);
    std::uint32_t rise = 2;
    std::uint32_t fall = 3;
    core::Duration hold_down{};
    core::Duration max_hold_down = std::chrono::minutes(5);
    core::Duration hold_down_reset = std::chrono::minutes(1);
    FIELDS(Settings, interval, timeout, rise, fall, hold_down, max_hold_down, hold_down_reset)
    static constexpr auto kDeclared = std::array{
        core::Setting{"interval", "1ms", "1h", "", "How often a backend is probed."},
        core::Setting{"timeout", "1ms", "1h", "",
                      "A probe fails if it is not answered within this time."},
        core::Setting{"rise", "1", "1000", "checks",
                      "Consecutive passed checks needed to mark a backend up."},
        core::Setting{"fall", "1", "1000", "checks",
                      "Consecutive failed checks needed to mark a backend down."},
        core::as_penalty(core::Setting{
            "hold_down", "0", "1h", "",
            "Minimum time a backend stays down; doubles with each flap. 0: no minimum."}),
        core::Setting{"max_hold_down", "0", "24h", "", "Upper limit on the hold time."},
        core::Setting{"hold_down_reset", "1ms", "24h", "",
                      "The hold time resets after a backend stays up this long."}};
    std::string conflict() const {
      if (timeout > interval)
        return "timeout is longer than interval: probes of one backend would overlap";
      return hold_down > max_hold_down ? "hold_down is longer than max_hold_down" : "";
    }
  };

  // Starts up, as in HAProxy. Otherwise a restarted proxy would reject all requests until its
  // checks had passed.
  explicit HealthCheck(const Settings& settings) : settings_(settings) {}

  // Changes the thresholds and keeps the state.
  void set(const Settings& settings) { settings_ = settings; }
  // Records one check. Returns true if the state changed.
  bool on_check(core::Time now, bool passed);
  bool is_up() const { return up_; }
  core::Duration hold_down_time() const { return hold_; }  // The current minimum downtime.

  friend bool operator==(const HealthCheck&, const HealthCheck&) = default;

 private:
  Settings settings_;
  bool up_ = true;
  std::uint32_t in_a_row_ = 0;  // Consecutive checks that contradict the state.
  core::Time since_{};
  core::Duration hold_{};
};

}  // namespace balancing
