// Passive health checking: temporarily ejects backends that fail more real requests than the
// others. Follows Envoy's outlier detection (Architecture overview, "Outlier detection") and its
// default thresholds.
//
// Guarantees
//   1. At most max_ejected percent of the backends are ejected.
//   2. A backend's nth ejection lasts base_ejection * n, up to max_ejection; n decreases by one for
//      each interval that ends with the backend not ejected.
//   3. Ejection by success rate requires a rate below mean - stdev_factor * standard deviation, and
//      at least rate_backends backends with rate_requests requests in the interval.
#pragma once
#include <array>
#include <cstdint>
#include <vector>

#include "mechanisms/core/ids.h"
#include "mechanisms/core/metric.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/core/time.h"

namespace balancing {

inline constexpr core::Metric kEjected{"outlier_ejections_active", core::Metric::Kind::gauge,
                                       "backends", "Backends currently ejected."};
inline constexpr core::Metric kEjections =
    core::as_detection({"outlier_ejections_total", core::Metric::Kind::counter, "ejections",
                        "Times a backend was ejected."});

class OutlierDetector {
 public:
  // Known bugs, each read at exactly one `if`.
  struct Flaws {
    bool unlimited_ejection{};
    FIELDS(Flaws, unlimited_ejection)
    static constexpr auto kDeclared = std::array{core::Setting{
        "unlimited_ejection", "", "", "",
        "Ejections are unlimited, so a failure of a shared dependency ejects every backend."}};
  };

  struct Settings {
    std::uint32_t consecutive_failures = 5;
    core::Duration interval = std::chrono::seconds(10);
    core::Duration base_ejection = std::chrono::seconds(30);
    core::Duration max_ejection = std::chrono::seconds(300);
    double max_ejected = 50;
    std::uint32_t rate_backends = 5;
    std::uint32_t rate_requests = 100;
    double stdev_factor = 1.9;
    bool probation = false;
    Flaws flaws;
    FIELDS(Settings, consecutive_failures, interval, base_ejection, max_ejection, max_ejected,
           rate_backends, rate_requests, stdev_factor, probation, flaws)
    static constexpr auto kDeclared = std::array{
        core::Setting{"consecutive_failures", "0", "100000", "requests",
                      "Consecutive failures that eject a backend; 0: disabled."},
        core::as_deferral(
            core::Setting{"interval", "1ms", "1h", "", "How often success rates are compared."}),
        core::as_penalty(
            core::Setting{"base_ejection", "1ms", "24h", "",
                          "Duration of the first ejection; the nth lasts n times as long."}),
        core::Setting{"max_ejection", "1ms", "24h", "", "Maximum duration of an ejection."},
        core::Setting{"max_ejected", "0", "100", "percent",
                      "Maximum share of backends ejected at once. Envoy's default is 10."},
        core::Setting{"rate_backends", "1", "1000", "backends",
                      "Minimum number of backends with enough requests to compare success rates."},
        core::as_reserve(
            core::Setting{"rate_requests", "1", "1000000", "requests",
                          "Minimum requests per interval for a backend's success rate to count."}),
        core::Setting{"stdev_factor", "0", "100", "",
                      "Eject a backend whose success rate is this many standard deviations below "
                      "the mean; 0: disabled."},
        core::Setting{
            "probation", "", "", "",
            "A backend that returns is ejected again if its first request fails, as in nginx."}};
  };

  explicit OutlierDetector(const Settings& settings) : settings_(settings) {}

  // Changes the thresholds. Current ejections run their course unless they exceed the new limit.
  void set(const Settings&);
  void join(core::NodeId);
  void leave(core::NodeId);
  // Records one request's outcome. Returns true if it caused an ejection.
  bool record(core::Time now, core::NodeId, bool failed);
  // Ends expired ejections and compares success rates. Returns true if a backend was ejected or
  // restored.
  bool advance(core::Time now);
  // When advance() next has work to do; for setting a timer.
  core::Time next_deadline() const;

  bool is_ejected(core::NodeId) const;
  std::size_t ejected_count() const { return ejected_; }
  std::size_t max_ejected() const {
    return static_cast<std::size_t>(settings_.max_ejected * static_cast<double>(watched_.size()) /
                                    100);
  }
  std::uint64_t total_ejections() const { return ejections_; }

  friend bool operator==(const OutlierDetector&, const OutlierDetector&) = default;

 private:
  struct BackendStats {
    core::NodeId id{};
    bool out = false;
    core::Time until{};                        // When the ejection ends.
    std::uint32_t times = 0;                   // The ejection count, after decay.
    std::uint32_t in_a_row = 0;                // Failures.
    std::uint32_t requests = 0, failures = 0;  // In this interval.
    friend bool operator==(const BackendStats&, const BackendStats&) = default;
  };

  std::size_t index_of(core::NodeId) const;  // Lower bound by ID.
  bool is_tracked(core::NodeId) const;
  bool try_eject(core::Time now, BackendStats&);
  bool is_disabled() const {
    return settings_.consecutive_failures == 0 && settings_.stdev_factor == 0;
  }
  void restore_excess_ejected();
  bool compare_success_rates(core::Time now);

  Settings settings_;
  std::vector<BackendStats> watched_;  // Sorted by ID.
  std::size_t ejected_ = 0;
  std::uint64_t ejections_ = 0;
  core::Time interval_began_{};
};

}  // namespace balancing
