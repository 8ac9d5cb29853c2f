// Maps times and values to pixels: positions, zooming and panning of the visible time range, and
// ticks at round numbers. Plots, the scrubber and all other time-based views share this, so that a
// given time lines up across them.
#pragma once
#include <string>
#include <vector>

#include "mechanisms/core/time.h"

namespace charts {

// The visible time range.
struct TimeRange {
  core::Time from{}, to{};
  core::Duration length() const { return to - from; }
  friend bool operator==(const TimeRange&, const TimeRange&) = default;
};

// Zooms around a time, which stays at its pixel. A `factor` below 1 zooms in. The result is at
// least a few nanoseconds long, and at most three times a run that ends at `end`.
TimeRange zoomed(const TimeRange& now, core::Time around, double factor, core::Time end);
// Shifts by `by`, keeping part of the run visible.
TimeRange panned(const TimeRange& now, core::Duration by, core::Time end);
// Scrolls to follow a time: same width, with the time at most 85 % of the way across, and never
// before the start.
TimeRange scrolled_to_follow(const TimeRange& now, core::Time at);
// The whole of a run that ends at `end`.
TimeRange full_range(core::Time end);

struct TimeAxis {
  TimeRange shown;
  float left = 0, right = 1;  // Where it begins and ends, in pixels.

  float x(core::Time at) const;  // Clamped to a million pixels, which a draw list can handle.
  core::Time time_at(float x) const;
  core::Duration duration_of(float pixels) const;  // The duration that this many pixels span.
};

struct TimeTick {
  core::Time at{};
  std::string text;  // "12.5 s", "2:30"
};
// Ticks at round times, up to the given number.
std::vector<TimeTick> time_ticks(const TimeRange& shown, std::size_t at_most);
// Rounds up to 1, 2, 5, 10, 20, ... nanoseconds; from a minute on, to 1, 2, 5, 10, 15, 30, 60
// minutes.
core::Duration round_up_nice(core::Duration length);

// Rounds up to 2, 3, 4, 6, 8, 12, ... nanoseconds, so that similar lengths give the same result.
core::Duration round_up_coarse(core::Duration length);

struct ValueAxis {
  double least = 0, greatest = 1;
  bool log = false;
  float top = 0, bottom = 1;  // The pixels of the maximum and the minimum.

  float y(double value) const;  // Clamps out-of-range values to the edge.
};

struct ValueTick {
  double value = 0;
  std::string text;  // "1.5 k"
};
// An axis that covers `least` to `greatest`, with round ends and roughly up to the given number of
// ticks. `from_zero`: the values are amounts, so the axis starts at 0 unless that would make them
// indistinguishable.
struct ValueScale {
  ValueAxis axis;
  std::vector<ValueTick> ticks;
};
ValueScale value_scale(double least, double greatest, bool log, bool from_zero,
                       std::size_t at_most);

// A number as an axis or a legend shows it: 0.25, 12, 1.5 k.
std::string value_text(double value);

}  // namespace charts
