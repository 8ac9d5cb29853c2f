// Retry delays: exponential backoff with jitter, so that clients that failed together do not retry
// together. The four formulas are from Brooker, Exponential Backoff and Jitter (AWS Architecture
// Blog, 2015).
//
// Guarantees
//   1. No delay exceeds `cap`, and there are at most attempts - 1 delays: the first attempt needs
//      none.
//   2. none: min(cap, base * factor^n). full: uniform in [0, that]. equal: uniform in [half of
//      that, that]. decorrelated: min(cap, uniform in [base, three times the previous delay]).
#pragma once
#include <array>
#include <cstdint>
#include <optional>
#include <string>

#include "mechanisms/core/rng.h"
#include "mechanisms/core/settings.h"

namespace resilience {

enum class Jitter : std::uint8_t { none, full, equal, decorrelated };
constexpr auto names(Jitter) {
  return std::array<std::string_view, 4>{"none", "full", "equal", "decorrelated"};
}

// The state of one call; each call gets its own copy.
class Backoff {
 public:
  struct Settings {
    Jitter jitter = Jitter::full;
    core::Duration base = std::chrono::milliseconds(100);
    double factor = 2;
    core::Duration cap = std::chrono::seconds(20);
    std::uint32_t attempts = 3;
    FIELDS(Settings, jitter, base, factor, cap, attempts)
    static constexpr auto kDeclared =
        std::array{core::Setting{"jitter", "", "", "", "How delays are randomized."},
                   core::Setting{"base", "0", "1h", "", "Delay before the second attempt."},
                   core::Setting{"factor", "1", "10", "",
                                 "Multiplier applied to the delay after each attempt."},
                   core::Setting{"cap", "0", "24h", "", "Maximum delay."},
                   core::Setting{"attempts", "1", "1000000", "attempts",
                                 "Maximum attempts per call, including the first."}};
    std::string conflict() const;
  };

  explicit Backoff(const Settings& settings)
      : settings_(settings), ceiling_(settings.base), last_(settings.base) {}

  // The delay before the next attempt after a failure; empty if no attempts are left.
  std::optional<core::Duration> next(core::Rng&);
  std::uint32_t attempts() const { return attempts_; }  // Including the one about to be made.

  friend bool operator==(const Backoff&, const Backoff&) = default;

 private:
  Settings settings_;
  std::uint32_t attempts_ = 1;
  core::Duration ceiling_;  // base * factor^n, at most cap.
  core::Duration last_;     // The previous delay, for decorrelated.
};

}  // namespace resilience
