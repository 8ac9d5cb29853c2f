// What a node counts for one endpoint since it started, for a collector to scrape.
#pragma once
#include <array>

#include "mechanisms/interfaces/telemetry/span.h"

namespace observability {

// Prometheus's default buckets, in milliseconds. A last one has no bound.
inline constexpr std::array kBucketBounds{5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10'000};
inline constexpr std::size_t kUnboundedBucket = kBucketBounds.size();

struct EndpointCounters {
  std::uint64_t requests{};
  std::array<std::uint64_t, kUnboundedBucket + 1> succeeded{};  // Within each bound.
  FIELDS(EndpointCounters, requests, succeeded)

  void add(const interfaces::Span& span) {
    ++requests;
    if (span.failed) return;
    ++succeeded[kUnboundedBucket];
    for (std::size_t i = 0; i < kBucketBounds.size(); ++i)
      succeeded[i] += span.latency <= std::chrono::milliseconds(kBucketBounds[i]);
  }
};

}  // namespace observability
