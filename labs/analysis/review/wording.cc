#include "labs/analysis/review/wording.h"

#include <cmath>

#include "labs/analysis/review/report.h"
#include "labs/text/format.h"

namespace review::wording {

std::string group(const std::string& name) { return "`" + name + "`"; }

std::string rate(double per_second) {
  if (per_second < 9.95) return strings::format_general(per_second, 2) + "/s";
  double unit = 1;
  while (per_second >= 1000 * unit) unit *= 10;
  return strings::format_integer(static_cast<std::uint64_t>(std::round(per_second / unit) * unit)) +
         "/s";
}

std::string milliseconds(double ms) {
  if (std::isinf(ms)) return "no answer";
  if (ms >= 7'200'000) return strings::format_fixed(ms / 3'600'000, 0) + " h";
  if (ms >= 120'000) return strings::format_fixed(ms / 60'000, 0) + " min";
  if (ms >= 999.5) return strings::format_fixed(ms / 1000, 1) + " s";
  return strings::format_fixed(ms, ms < 10 ? 1 : 0) + " ms";
}

std::string time(core::Duration length) { return milliseconds(core::to_ms(length)); }

std::string percent(double share) {
  return strings::format_percent(share, share > 0 && share < 0.01 ? 2 : 0);
}

std::string nines(double share) {
  if (share >= kMaxAvailability) return "99.999 %";
  int decimals = 1;
  double steps = 1000;
  for (; decimals < 6 && (1 - share) * steps < 10; steps *= 10) ++decimals;
  return strings::format_percent(std::floor(share * steps) / steps, decimals);
}

std::string dollars(double amount) {
  return "$" + strings::format_integer(static_cast<std::uint64_t>(std::round(amount)));
}

std::string because(const std::string& reason) {
  return reason.empty() ? "." : ": " + reason + ".";
}

std::string fullest_of(const LoadPoint& point) {
  if (point.contention) return point.contention->figure();
  if (!point.queue.empty())
    return "the " + point.queue + " about " + percent(point.queue_utilization) + " in use";
  return group(point.busiest) + " " + percent(point.utilization) + " busy";
}

}  // namespace review::wording
