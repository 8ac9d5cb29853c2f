#include "labs/output/charts/axis.h"

#include <algorithm>
#include <cmath>
#include <cstdio>

#include "labs/text/format.h"

namespace charts {
namespace {

using core::Duration;
using core::Time;

constexpr Duration kShortest{10};
constexpr double kFollowAt = 0.85;
constexpr float kFar = 1e6f;

double to_nanos(Duration d) { return static_cast<double>(d.count()); }
Duration from_nanos(double ns) { return Duration(static_cast<Duration::rep>(std::llround(ns))); }

}  // namespace

TimeRange zoomed(const TimeRange& now, Time around, double factor, Time end) {
  const double most = std::max(3 * to_nanos(end - core::kStart), 30e9);
  const double length = std::clamp(to_nanos(now.length()) * factor, to_nanos(kShortest),
                                   std::max(most, to_nanos(now.length())));
  // Keep the same fraction of the range to the left of the anchor, so that its pixel stays fixed.
  const double before =
      now.length().count() == 0 ? 0 : to_nanos(around - now.from) / to_nanos(now.length());
  const Time from = around - from_nanos(before * length);
  return {from, from + from_nanos(length)};
}

TimeRange panned(const TimeRange& now, Duration by, Time end) {
  const Duration keep = now.length() / 8;
  const Time first = core::kStart - now.length() + keep;
  const Time last = std::max(core::kStart, end - keep);
  const Time from = std::clamp(now.from + by, std::min(first, now.from), std::max(last, now.from));
  return {from, from + now.length()};
}

TimeRange scrolled_to_follow(const TimeRange& now, Time at) {
  const Duration room = from_nanos(to_nanos(now.length()) * kFollowAt);
  if (at >= now.from && at <= now.from + room) return now;
  const Time from = std::max(core::kStart, at - room);
  return {from, from + now.length()};
}

TimeRange full_range(Time end) {
  const Duration length = std::max(end - core::kStart, kShortest);
  return {core::kStart, core::kStart + length + length / 50};
}

float TimeAxis::x(Time at) const {
  const double part = to_nanos(at - shown.from) / std::max(1.0, to_nanos(shown.length()));
  return std::clamp(
      static_cast<float>(static_cast<double>(left) + part * static_cast<double>(right - left)),
      -kFar, kFar);
}

Time TimeAxis::time_at(float x) const { return shown.from + duration_of(x - left); }

Duration TimeAxis::duration_of(float pixels) const {
  return from_nanos(static_cast<double>(pixels) / std::max(1.0, static_cast<double>(right - left)) *
                    to_nanos(shown.length()));
}

Duration round_up_nice(Duration length) {
  constexpr Duration::rep kMinute = 60'000'000'000;
  if (length.count() > kMinute / 2) {
    for (const Duration::rep minutes : {1, 2, 5, 10, 15, 30, 60, 120, 240, 480, 1440})
      if (length.count() <= minutes * kMinute) return Duration(minutes * kMinute);
    return Duration((length.count() / (1440 * kMinute) + 1) * 1440 * kMinute);
  }
  for (Duration::rep power = 1;; power *= 10)
    for (const Duration::rep times : {1, 2, 5})
      if (length.count() <= times * power) return Duration(times * power);
}

Duration round_up_coarse(Duration length) {
  for (Duration::rep power = 1; power < (Duration::rep{1} << 60); power *= 2)
    for (const Duration::rep halves : {2, 3})
      if (length.count() <= power * halves / 2) return Duration(power * halves / 2);
  return length;
}

namespace {

std::string tick_text(Time at, Duration step) {
  if (step.count() >= 60'000'000'000) {
    const auto seconds = at.time_since_epoch().count() / 1'000'000'000;
    return std::to_string(seconds / 60) + (seconds % 60 < 10 ? ":0" : ":") +
           std::to_string(seconds % 60);
  }
  // Enough digits to distinguish two ticks.
  int digits = 0;
  for (Duration::rep unit = 1'000'000'000; unit > 1 && step.count() < unit; unit /= 10) ++digits;
  return strings::format_seconds(at.time_since_epoch(), digits);
}

// The smallest of 1, 2, 5, 10, ... that is at least `rough`.
double round_step(double rough) {
  const double power = std::pow(10.0, std::floor(std::log10(rough)));
  for (const double times : {1.0, 2.0, 5.0})
    if (times * power >= rough * (1 - 1e-9)) return times * power;
  return 10 * power;
}

}  // namespace

std::vector<TimeTick> time_ticks(const TimeRange& shown, std::size_t at_most) {
  std::vector<TimeTick> ticks;
  const Duration step =
      round_up_nice(shown.length() / static_cast<Duration::rep>(std::max<std::size_t>(1, at_most)));
  auto n = std::max<Duration::rep>(0, shown.from.time_since_epoch().count() / step.count());
  for (; core::kStart + step * n <= shown.to && ticks.size() <= at_most; ++n) {
    const Time at = core::kStart + step * n;
    if (at >= shown.from) ticks.push_back({at, tick_text(at, step)});
  }
  return ticks;
}

float ValueAxis::y(double value) const {
  const double low = log ? std::log10(least) : least, high = log ? std::log10(greatest) : greatest;
  const double v = log ? std::log10(std::max(value, least)) : value;
  const double part = high > low ? std::clamp((v - low) / (high - low), 0.0, 1.0) : 0.5;
  return bottom + static_cast<float>(part) * (top - bottom);
}

std::string value_text(double value) {
  if (std::isnan(value)) return "\u2013";
  if (std::isinf(value)) return value > 0 ? "\u2265 any" : "\u2264 any";
  const double size = std::abs(value);
  if (size < 1e-12) return "0";
  if (size >= 1e15 || size < 1e-4) return strings::format_general(value, 2);
  if (size >= 1e4) return strings::format_count(value);
  if (size >= 1000 || value == std::floor(value)) return strings::format_fixed(value, 0);
  return strings::format_general(value, 3);
}

namespace {

ValueScale log_scale(double least, double greatest, std::size_t at_most) {
  ValueScale scale;
  // Non-positive values have no place on this axis, and are drawn at its lower edge.
  if (!(greatest > 0)) greatest = 1;
  if (!(least > 0)) least = greatest / 1000;
  const int low = static_cast<int>(std::floor(std::log10(least) + 1e-9));
  const int high = std::max(low + 1, static_cast<int>(std::ceil(std::log10(greatest) - 1e-9)));
  scale.axis.log = true;
  scale.axis.least = std::pow(10, low);
  scale.axis.greatest = std::pow(10, high);
  const int step = std::max(
      1, (high - low + static_cast<int>(at_most) - 1) / std::max(1, static_cast<int>(at_most)));
  for (int power = low; power <= high; power += step)
    scale.ticks.push_back({std::pow(10, power), value_text(std::pow(10, power))});
  return scale;
}

}  // namespace

ValueScale value_scale(double least, double greatest, bool log, bool from_zero,
                       std::size_t at_most) {
  if (!(least <= greatest) || std::isinf(least) || std::isinf(greatest)) {
    least = 0;
    greatest = 1;
  }
  if (log) return log_scale(least, greatest, at_most);
  // Do not start at zero for a narrow range: 98 to 100 shows more than 0 to 100.
  if (least > 0 && (from_zero || least < greatest * 0.6)) least = 0;
  if (greatest < 0 && greatest > least * 0.6) greatest = 0;
  if (greatest - least < std::max(std::abs(greatest), 1e-9) * 1e-9) {
    if (greatest > 0 && least >= 0) least = 0;
    else if (least < 0) greatest = 0;
    else greatest = 1;
  }
  const double step =
      round_step((greatest - least) / static_cast<double>(std::max<std::size_t>(1, at_most)));
  ValueScale scale;
  const double low = std::floor(least / step + 1e-9), high = std::ceil(greatest / step - 1e-9);
  scale.axis.least = low * step;
  scale.axis.greatest = high * step;
  for (double n = low; n <= high + 0.5; ++n)
    scale.ticks.push_back({n * step, value_text(n * step)});
  return scale;
}

}  // namespace charts
