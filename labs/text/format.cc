#include "labs/text/format.h"

#include <fmt/core.h>

#include <algorithm>
#include <chrono>
#include <cmath>

namespace strings {
namespace {

std::string with_noun(const std::string& number, std::uint64_t value, std::string_view noun) {
  return fmt::format("{} {}{}", number, noun, value == 1 ? "" : "s");
}

}  // namespace

std::string format_fixed(double value, int decimals) {
  return fmt::format("{:.{}f}", value, decimals);
}

std::string format_general(double value, int digits) {
  return fmt::format("{:.{}g}", value, digits);
}

std::string format_number(double value) {
  if (value == 0) return "0";
  if (value < 0) return "-" + format_number(-value);
  if (!(value < 1e15)) return format_fixed(value, 0);
  if (value >= 1000) return format_integer(static_cast<std::uint64_t>(value + 0.5));
  // The exponent after rounding: 0.9996 is 1.00 and not 1.000.
  const std::string scientific = fmt::format("{:.2e}", value);
  const int exponent = std::stoi(scientific.substr(scientific.find('e') + 1));
  return format_fixed(value, std::clamp(2 - exponent, 0, 9));
}

std::string format_integer(std::uint64_t value) {
  std::string digits = std::to_string(value);
  for (std::size_t at = digits.size(); at > 3; at -= 3) digits.insert(at - 3, 1, ',');
  return digits;
}

std::string format_integer(std::uint64_t value, std::string_view noun) {
  return with_noun(format_integer(value), value, noun);
}

std::string format_count(double value) {
  if (value < 0) return "-" + format_count(-value);
  // From 999.5 on, three digits would round to 1e+03.
  if (value >= 999.5e6) return fmt::format("{:.3g} G", value / 1e9);
  if (value >= 999.5e3) return fmt::format("{:.3g} M", value / 1e6);
  if (value >= 1e4) return fmt::format("{:.3g} k", value / 1e3);
  if (value >= 999.5) return format_integer(static_cast<std::uint64_t>(std::max(value, 1000.0)));
  return format_general(value, 3);
}

std::string format_count(std::uint64_t value, std::string_view noun) {
  return with_noun(format_count(static_cast<double>(value)), value, noun);
}

std::string format_bytes(double bytes) {
  if (bytes >= 1e12) return fmt::format("{:.1f} TB", bytes / 1e12);
  if (bytes >= 1e9) return fmt::format("{:.1f} GB", bytes / 1e9);
  if (bytes >= 1e6) return fmt::format("{:.1f} MB", bytes / 1e6);
  if (bytes >= 1e3) return fmt::format("{:.0f} kB", bytes / 1e3);
  return fmt::format("{:.0f} B", bytes);
}

std::string format_percent(double share) { return format_general(100 * share, 4) + " %"; }

std::string format_percent(double share, int decimals) {
  return format_fixed(100 * share, decimals) + " %";
}

std::string format_percent_change(double share) { return fmt::format("{:+.1f} %", 100 * share); }

std::string format_duration(core::Duration length) {
  const double ns = static_cast<double>(length.count());
  const double size = std::abs(ns);
  if (size >= 1e9) return format_fixed(ns / 1e9, size >= 1e11 ? 0 : size >= 1e10 ? 1 : 2) + " s";
  if (size >= 1e6) return format_fixed(ns / 1e6, size >= 1e8 ? 0 : size >= 1e7 ? 1 : 2) + " ms";
  if (size >= 1e3) return format_fixed(ns / 1e3, size >= 1e5 ? 0 : 1) + " \u00b5s";
  return format_fixed(ns, 0) + " ns";
}

std::string format_seconds(core::Duration length, int decimals) {
  return format_fixed(std::chrono::duration<double>(length).count(), decimals) + " s";
}

std::string format_time(core::Time at) {
  const auto ms = at.time_since_epoch().count() / 1'000'000;
  return fmt::format("{:02}:{:02}.{:03}", ms / 60'000, ms / 1000 % 60, ms % 1000);
}

std::string format_exact_time(core::Time at) {
  const auto ns = at.time_since_epoch().count();
  return fmt::format("{}.{:03} {:03} {:03} s", ns / 1'000'000'000, ns / 1'000'000 % 1000,
                     ns / 1000 % 1000, ns % 1000);
}

std::string format_hex(std::uint64_t value, int digits) {
  return fmt::format("{:0{}x}", value, digits);
}

std::string format_hex(std::span<const std::uint8_t> bytes) {
  constexpr char kDigits[] = "0123456789abcdef";
  std::string out;
  out.reserve(2 * bytes.size());
  for (const std::uint8_t byte : bytes) out += {kDigits[byte >> 4], kDigits[byte & 15]};
  return out;
}

}  // namespace strings
