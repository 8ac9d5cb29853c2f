// The circuit breaker: stops calling a dependency that fails too often, so that callers fail fast
// and it can recover. Nygard, Release It! (2nd edition 2018), chapter 5; behavior and names follow
// resilience4j's CircuitBreaker.
//
// Guarantees
//   1. A closed breaker opens as soon as the window has minimum_calls and the share of failed or
//      slow calls reaches its threshold; never with fewer calls.
//   2. An open breaker admits no calls for open_for.
//   3. A half-open breaker admits at most half_open_calls and decides when all have finished: it
//      reopens if a threshold is reached, and otherwise closes with an empty window.
//   4. The late outcome of a call admitted in an earlier state is ignored.
//
// Not implemented: forced_open and disabled, which are operator switches, and the automatic
// transition timer: an open breaker turns half open on the next call or on advance(). Differences
// from resilience4j: its time window has one slice per second, while ours always has ten
// (sliding_sum.h); and it counts late outcomes (guarantee 4), so the failures that opened it can
// reopen it.
#pragma once
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "mechanisms/core/picture.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/core/time.h"
#include "mechanisms/resilience/sliding_sum.h"

namespace resilience {

using BreakerState = core::BreakerViewState;

enum class BreakerWindow : std::uint8_t {
  calls,  // The last window_calls calls.
  time,   // The calls of the last window_time.
};
constexpr auto names(BreakerWindow) { return std::array<std::string_view, 2>{"calls", "time"}; }

class Breaker {
 public:
  // Known bugs, each read at exactly one `if`.
  struct Flaws {
    bool half_open_unlimited{};
    bool count_rejections{};
    FIELDS(Flaws, half_open_unlimited, count_rejections)
    static constexpr auto kDeclared = std::array{
        core::Setting{"half_open_unlimited", "", "", "",
                      "Half open admits every call, so all waiting callers hit the backend just as "
                      "it recovers."},
        core::Setting{
            "count_rejections", "", "", "",
            "Rejected calls count as failures, so the breaker's own rejections reopen it."}};
  };

  struct Settings {
    BreakerWindow window = BreakerWindow::calls;
    std::uint32_t window_calls = 100;
    core::Duration window_time = std::chrono::seconds(60);
    std::uint32_t minimum_calls = 100;
    double failure_rate = 50;
    double slow_rate = 100;
    core::Duration slow_call = std::chrono::seconds(60);
    core::Duration open_for = std::chrono::seconds(60);
    std::uint32_t half_open_calls = 10;
    core::Duration half_open_for{};
    Flaws flaws;
    FIELDS(Settings, window, window_calls, window_time, minimum_calls, failure_rate, slow_rate,
           slow_call, open_for, half_open_calls, half_open_for, flaws)
    static constexpr auto kDeclared = std::array{
        core::Setting{"window", "", "", "",
                      "Whether the sliding window is count-based or time-based."},
        core::as_reserve(
            core::Setting{"window_calls", "1", "100000", "calls", "Size of a count-based window."}),
        core::Setting{"window_time", "10ms", "1h", "", "Length of a time-based window."},
        core::as_reserve(core::Setting{"minimum_calls", "1", "100000", "calls",
                                       "Minimum calls in the window before the breaker can open."}),
        core::Setting{"failure_rate", "0.1", "100", "percent",
                      "Opens when this share of the window's calls has failed."},
        core::Setting{"slow_rate", "0.1", "100", "percent",
                      "Opens when this share of the window's calls was slow."},
        core::Setting{"slow_call", "0", "1h", "",
                      "Calls that take longer than this count as slow."},
        core::as_penalty(core::Setting{"open_for", "1ms", "24h", "",
                                       "How long the breaker stays open, rejecting all calls."}),
        core::Setting{"half_open_calls", "1", "100000", "calls",
                      "Number of probe calls allowed while half open."},
        core::Setting{
            "half_open_for", "0", "24h", "",
            "Reopens if the probes have not all finished within this time; 0: wait indefinitely."}};
    std::string conflict() const;
  };

  // A permit, to be returned with the call's outcome.
  struct Permit {
    std::uint64_t period = 0;  // The state period it was issued in.
    friend bool operator==(const Permit&, const Permit&) = default;
  };

  explicit Breaker(const Settings&);

  // Empty if the call is not permitted.
  std::optional<Permit> try_acquire(core::Time now);
  void record(core::Time now, Permit, bool failed, core::Duration took);
  // Returns a permit without an outcome: the call was not made, or the caller cancelled it.
  void release(Permit);
  // Applies time-based transitions: open to half open, and half open back to open if the probes
  // take too long.
  void advance(core::Time now);
  // When advance() will next change something; for setting a timer.
  std::optional<core::Time> next_deadline() const;

  BreakerState state() const { return state_; }
  // In percent; -1 while the window has too few calls.
  double failure_rate(core::Time now);
  // Counts of the evaluated calls.
  struct CallCounts {
    std::uint32_t calls = 0, failed = 0, slow = 0;
    CallCounts& operator+=(const CallCounts&);
    CallCounts& operator-=(const CallCounts&);
    friend bool operator==(const CallCounts&, const CallCounts&) = default;
  };
  CallCounts recent_counts(core::Time now) { return window_counts(now); }
  // Calls admitted while half open and not released.
  std::uint32_t admitted_probes() const { return probes_; }
  // While half open: the number of probes that have finished.
  std::uint32_t finished_probes() const {
    return state_ == BreakerState::half_open ? sum_.calls : 0;
  }
  const Settings& settings() const { return settings_; }
  void set(const Settings&);  // Keeps the state and resets the window.

  friend bool operator==(const Breaker&, const Breaker&) = default;

 private:
  void transition_to(BreakerState, core::Time now);
  void add_to_window(core::Time now, const CallCounts&);
  const CallCounts& window_counts(core::Time now);
  bool exceeds_threshold(const CallCounts&) const;
  std::uint32_t min_calls() const;

  Settings settings_;
  BreakerState state_ = BreakerState::closed;
  std::uint64_t period_ = 0;  // Incremented on each state change.
  core::Time since_{};        // When the current state began.
  // The closed state uses one of these two windows. The count-based one is a ring buffer of recent
  // outcomes.
  std::vector<CallCounts> last_;
  std::size_t oldest_ = 0;  // Index into last_, once it is full.
  SlidingSum<CallCounts> recent_;
  CallCounts sum_;  // The sum of last_ or, while half open, of the finished probes.
  std::uint32_t probes_ = 0;
};

}  // namespace resilience
