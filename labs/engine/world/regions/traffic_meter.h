// What a node sends to other zones and regions, and what that costs. The world reports it among the
// node's metrics.
#pragma once
#include <array>
#include <utility>
#include <vector>

#include "labs/engine/world/links.h"
#include "mechanisms/core/effects.h"

namespace world {

inline constexpr core::Metric kCrossZoneBytes{
    "network_cross_zone_bytes_total", core::Metric::Kind::counter, "bytes",
    "Bytes sent to other zones of the same region.", core::BetterDirection::lower};
inline constexpr core::Metric kCrossRegionBytes{
    "network_cross_region_bytes_total", core::Metric::Kind::counter, "bytes",
    "Bytes sent to other regions.", core::BetterDirection::lower};
inline constexpr core::Metric kTrafficCost{
    "network_monthly_cost_dollars", core::Metric::Kind::gauge, "dollars",
    "What a month of the last second's traffic would cost.", core::BetterDirection::lower};
inline constexpr std::array kNetworkMetrics{&kCrossZoneBytes, &kCrossRegionBytes, &kTrafficCost};

class TrafficMeter {
 public:
  void on_send(core::Location from, core::Location to, std::size_t bytes) {
    if (from.region != to.region) to_regions_ += static_cast<double>(bytes);
    else if (from.zone != to.zone) to_zones_ += static_cast<double>(bytes);
  }

  // Returns nothing until a second has passed since it last did.
  std::vector<core::Effects::Sample> take_samples(core::Time now, const WideAreaConfig& prices) {
    if (now - since_ < std::chrono::seconds(1)) return {};
    const double months = core::to_ms(now - std::exchange(since_, now)) / core::to_ms(kMonth);
    const double dollars = (to_zones_ * prices.zone_price + to_regions_ * prices.price) / 1e9;
    return {{0, &kCrossZoneBytes, std::exchange(to_zones_, 0)},
            {0, &kCrossRegionBytes, std::exchange(to_regions_, 0)},
            {0, &kTrafficCost, dollars / months}};
  }

 private:
  static constexpr core::Duration kMonth = std::chrono::hours(730);

  core::Time since_{};
  double to_zones_ = 0;  // Bytes since then.
  double to_regions_ = 0;
};

}  // namespace world
