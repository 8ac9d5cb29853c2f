// How a node generates, serves and passes on requests, in means. A mechanism computes this from its
// settings, so that tools can estimate a system's capacity without running it and without knowing
// the mechanism. A node declares only what applies to it.
#pragma once
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "mechanisms/core/time.h"

namespace core {

struct LoadModel {
  struct KeyDistribution {
    std::uint64_t count = 1;
    double skew = 0;        // Zipf's exponent; 0: uniform.
    std::uint64_t hot = 0;  // This many keys get `hot_share` of the requests on top.
    double hot_share = 0;
  };
  // The requests that a client generates.
  struct Source {
    bool active = true;
    double peak_rate = 0;  // Per second; 0: a closed loop.
    std::uint32_t sessions = 1;
    Duration think{};  // Between a response and the session's next request.
    double read_share = 0;
    KeyDistribution keys{};
  };
  struct Service {
    std::uint32_t workers = 1;
    Duration time{};      // The mean CPU time of a request.
    double slowdown = 1;  // How much more each node has to do if not all of them serve.
    bool blocks = false;  // A worker does nothing else during its call to the last upstream group.
    std::optional<std::size_t> leaders{};  // At most this many nodes of the group do all the work.
    double rate_limit =
        0;  // It admits this many requests per second; 0: no limit for all together.
  };
  // A store without workers, whose clients wait for messages.
  struct Replication {
    // One-way message delays from a request to its response, including the two between client and
    // store.
    double read_delays = 2;
    double write_delays = 2;
    double max_write_rate = 0;  // Per second, before replicas fall behind; 0: no limit.
  };
  struct Cache {
    std::uint64_t entries = 0;      // 0: no limit.
    std::optional<Duration> ttl{};  // Empty: values never expire.
    std::string_view policy{};      // The name of its replacement policy. Must point to a constant.
  };
  // Where requests go next. "Upstream" groups are those that the node is connected to.
  enum class Forwarding : std::uint8_t {
    all,  // To all upstream nodes alike.
    none,
    misses,  // As `all`, except for the reads that its own cache serves.
    // With several upstream groups: to the first, a cache, and on a miss or a write to the last.
    cache_aside,
  };
  // What a write does to the cache, with `misses` and `cache_aside`.
  enum class CacheWrite : std::uint8_t { invalidate, update, keep };

  std::optional<Source> source{};
  std::optional<Service> service{};
  std::optional<Replication> replication{};
  std::optional<Cache> cache{};  // Its own.
  Forwarding forwarding = Forwarding::all;
  CacheWrite cache_write = CacheWrite::invalidate;
};

}  // namespace core
