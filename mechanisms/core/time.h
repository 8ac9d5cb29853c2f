// Time as mechanisms see it: nanoseconds on a node's own clock. There is no now(): only the host
// knows the time, and passes it to the node (step.h).
#pragma once
#include <chrono>

namespace core {

using Duration = std::chrono::nanoseconds;

// Tags our time points so that they cannot be mixed with wall-clock times.
struct NodeClock {
  using duration = Duration;
  using rep = duration::rep;
  using period = duration::period;
  using time_point = std::chrono::time_point<NodeClock, Duration>;
};
using Time = NodeClock::time_point;

// An inclusive range of durations: `150ms..300ms`.
struct Span {
  Duration low{};
  Duration high{};
  friend bool operator==(const Span&, const Span&) = default;
};

inline constexpr Time kStart{};

// Milliseconds, for metrics and display.
constexpr double to_ms(Duration d) { return static_cast<double>(d.count()) / 1e6; }

}  // namespace core
