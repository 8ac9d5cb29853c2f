// The adaptive concurrency limit: derives the limit on requests in flight from their latency, since
// no fixed value stays right for long. Follows Netflix's concurrency-limits (Performance Under
// Load, Netflix Technology Blog 2018).
//   fixed      Always `initial`; the baseline.
//   aimd       Adds one on success, and shrinks by a factor when a request is dropped or exceeds
//              `timeout`, like TCP Reno.
//   vegas      Compares latency with the recent minimum, which involves no queueing.
//              limit * (1 - minimum / latency) estimates the queue length, which is kept between
//              3 and 6 times log10(limit) (Brakmo, Peterson, TCP Vegas, 1995).
//   gradient2  Compares with the long-term average, so that a service that has become permanently
//              slower is not throttled.
//
// Guarantees
//   1. Requests in flight never exceed the limit at the time the last one began. The limit stays in
//      [least, most].
//   2. The limit does not grow while less than half of it is in use, since an untested limit proves
//      nothing.
//   3. vegas: the minimum latency expires after min_rtt_window and is measured again.
#pragma once
#include <array>
#include <cstdint>
#include <string>

#include "mechanisms/core/metric.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/core/time.h"

namespace resilience {

enum class LimitAlgorithm : std::uint8_t { fixed, aimd, vegas, gradient2 };
constexpr auto names(LimitAlgorithm) {
  return std::array<std::string_view, 4>{"fixed", "aimd", "vegas", "gradient2"};
}

inline constexpr core::Metric kConcurrencyLimit{"concurrency_limit", core::Metric::Kind::gauge,
                                                "requests", "Current limit on requests in flight."};
inline constexpr core::Metric kConcurrencyRejected = core::with_meaning(
    core::Metric::Meaning::shed_request, {"concurrency_rejected_total",
                                          core::Metric::Kind::counter,
                                          "requests",
                                          "Requests rejected by the concurrency limit.",
                                          core::BetterDirection::lower,
                                          {},
                                          "refuses %/s: too many at once"});

class ConcurrencyLimit {
 public:
  struct Settings {
    LimitAlgorithm algorithm = LimitAlgorithm::gradient2;
    std::uint32_t initial = 20;
    std::uint32_t min_limit = 1;
    std::uint32_t max_limit = 200;
    core::Duration timeout = std::chrono::seconds(5);
    double backoff = 0.9;
    core::Duration min_rtt_window = std::chrono::seconds(30);
    double smoothing = 0.2;
    double tolerance = 1.5;
    std::uint32_t queue = 4;
    std::uint32_t long_window = 600;
    FIELDS(Settings, algorithm, initial, min_limit, max_limit, timeout, backoff, min_rtt_window,
           smoothing, tolerance, queue, long_window)
    static constexpr auto kDeclared = std::array{
        core::Setting{"algorithm", "", "", "", "Algorithm that sets the limit."},
        core::Setting{"initial", "1", "100000", "requests",
                      "Initial limit; with fixed, it never changes."},
        core::Setting{"min_limit", "1", "100000", "requests", "Minimum limit."},
        core::Setting{"max_limit", "1", "100000", "requests", "Maximum limit."},
        core::Setting{"timeout", "1us", "1h", "", "aimd: slower requests count as dropped."},
        core::Setting{"backoff", "0.5", "0.99", "",
                      "aimd: the limit is multiplied by this after a drop."},
        core::Setting{"min_rtt_window", "1ms", "24h", "",
                      "vegas: how long the minimum RTT is remembered."},
        core::Setting{"smoothing", "0.01", "1", "",
                      "vegas, gradient2: fraction of each change that is applied."},
        core::Setting{
            "tolerance", "1", "10", "",
            "gradient2: latency increase, as a factor, tolerated before the limit shrinks."},
        core::Setting{"queue", "0", "1000", "requests",
                      "gradient2: headroom added to the estimated limit."},
        core::Setting{"long_window", "1", "100000", "requests",
                      "gradient2: number of requests in the long-term latency average."}};
    std::string conflict() const {
      return min_limit > max_limit || initial < min_limit || initial > max_limit
                 ? "initial must lie between min_limit and max_limit"
                 : "";
    }
  };

  explicit ConcurrencyLimit(const Settings& settings)
      : settings_(settings), limit_(settings.initial) {}

  bool begin();  // False: rejected.
  // dropped: timed out, or rejected by the target.
  void end(core::Time now, core::Duration took, bool dropped);
  void on_ignored();  // The request ended without a meaningful latency.

  std::uint32_t limit() const { return static_cast<std::uint32_t>(limit_); }
  std::uint32_t in_flight() const { return in_flight_; }
  core::Duration min_rtt() const { return min_rtt_; }  // vegas; 0: unknown.

  friend bool operator==(const ConcurrencyLimit&, const ConcurrencyLimit&) = default;

 private:
  void update_aimd(double used, core::Duration took, bool dropped);
  void update_vegas(core::Time now, double used, core::Duration took, bool dropped);
  void update_gradient2(double used, core::Duration took);

  Settings settings_;
  double limit_;
  std::uint32_t in_flight_ = 0;
  core::Duration min_rtt_{};  // vegas.
  core::Time min_rtt_since_{};
  double long_time_ = 0;       // gradient2, in ns.
  std::uint32_t samples_ = 0;  // Samples in long_time_, up to ten.
};

}  // namespace resilience
