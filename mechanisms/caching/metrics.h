// Cache metrics, with names familiar from the Redis and memcached exporters and Caffeine's
// statistics.
#pragma once
#include "mechanisms/core/metric.h"

namespace caching {

using core::Metric;

inline constexpr Metric kHits{"cache_hits_total", Metric::Kind::counter, "",
                              "Requests served from the cache, including stale hits.",
                              core::BetterDirection::higher};
inline constexpr Metric kMisses{"cache_misses_total", Metric::Kind::counter, "",
                                "Requests not found in the cache.", core::BetterDirection::lower};
inline constexpr Metric kHitRate{"cache_hit_rate_percent", Metric::Kind::gauge, "percent",
                                 "Share of recent requests that were hits.",
                                 core::BetterDirection::higher};
inline constexpr Metric kEntries{"cache_entries", Metric::Kind::gauge, "entries",
                                 "Number of cached entries."};
inline constexpr Metric kBytes{"cache_bytes", Metric::Kind::gauge, "bytes",
                               "Total size of all entries."};
inline constexpr Metric kMemoryUsed{"cache_memory_utilization_percent", Metric::Kind::gauge,
                                    "percent",
                                    "How close the cache is to its limit of entries or of bytes."};
inline constexpr Metric kGetLatency{"cache_get_latency_ms", Metric::Kind::timing, "ms",
                                    "Time from the arrival of a read to its answer.",
                                    core::BetterDirection::lower};
inline constexpr Metric kSetLatency{"cache_set_latency_ms", Metric::Kind::timing, "ms",
                                    "Time from the arrival of a write to its answer.",
                                    core::BetterDirection::lower};
inline constexpr Metric kCallers{"cache_connections_active", Metric::Kind::gauge, "connections",
                                 "Nodes that the cache has answered in the last ten seconds."};
inline constexpr Metric kTraffic{
    "cache_network_bytes_total", Metric::Kind::counter, "bytes",
    "Bytes of keys and values that it has exchanged with its callers."};
inline constexpr Metric kEvictions{"cache_evictions_total", Metric::Kind::counter, "entries",
                                   "Entries evicted to make room."};
inline constexpr Metric kExpired{"cache_expired_total", Metric::Kind::counter, "entries",
                                 "Entries removed because their TTL expired."};
inline constexpr Metric kFetches{"cache_fetches_total", Metric::Kind::counter, "",
                                 "Fetches from the origin, including refreshes."};
inline constexpr Metric kWaits{"cache_waits_total", Metric::Kind::counter, "",
                               "Requests that waited for another request's fetch."};
inline constexpr Metric kStale{"cache_stale_served_total", Metric::Kind::counter, "",
                               "Hits that served an expired value.", core::BetterDirection::lower};
inline constexpr Metric kRefreshes{"cache_refreshes_total", Metric::Kind::counter, "",
                                   "Fetches started before the value expired."};
inline constexpr Metric kFillsRefused{"cache_fills_refused_total", Metric::Kind::counter, "",
                                      "Fetched values that arrived too late to be cached.",
                                      core::BetterDirection::lower};
inline constexpr Metric kDirtyKeys{
    "cache_dirty_keys", Metric::Kind::gauge, "entries",
    "Keys whose latest value has not been written to the store yet."};
inline constexpr Metric kWritesAtRisk{"cache_writes_at_risk", Metric::Kind::gauge, "",
                                      "Acknowledged writes that a crash would lose now.",
                                      core::BetterDirection::lower};
inline constexpr Metric kDirtyAge{"cache_dirty_age_ms", Metric::Kind::gauge, "ms",
                                  "Age of the oldest unflushed write.",
                                  core::BetterDirection::lower};
inline constexpr Metric kFlushes{"cache_flushes_total", Metric::Kind::counter, "",
                                 "Values written back to the store."};
inline constexpr Metric kCoalesced{"cache_coalesced_writes_total", Metric::Kind::counter, "",
                                   "Writes that saved a flush because the key was already dirty."};

}  // namespace caching
