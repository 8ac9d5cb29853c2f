// The cache read path: what a lookup returns and who fetches a missing value. It keeps concurrent
// misses from all hitting the origin (a stampede), and a late fill from restoring a value that has
// since changed.
//
// Each remedy is a setting, and they can be combined:
//   lock                     One of the requests that miss gets a lease with a timeout, and the
//                            others wait. Nishtala et al., Scaling Memcache at Facebook (NSDI
//                            2013), section 3.2.1.
//   jitter_percent           Values that were filled together do not expire together.
//   early_beta               XFetch: each hit may trigger an early refresh, more likely near expiry
//                            and for slow fetches. Vattani, Chierichetti, Lowenstein, Optimal
//                            Probabilistic Cache Stampede Prevention (VLDB 2015), section 3.
//   stale_while_revalidate   An expired value is served for this long while it is refetched;
//                            stale_if_error does the same after a failed fetch. RFC 5861, sections
//                            3 and 4.
//   refresh_ahead_percent    The first hit after this fraction of the TTL triggers a fetch.
//
// Guarantees
//   1. With `lock`, a key has at most one valid lease at a time. An unanswered lease is reassigned
//      after `lock_timeout`.
//   2. A value fetched before an invalidation or write of its key and arriving after it is rejected
//      (a stale set, Nishtala et al., section 3.2.1), unless its version shows that it is no older.
//      This holds however late it arrives: once a tombstone is dropped for age or space, all fills
//      with older leases are rejected.
//   3. A version is never replaced by an older one, even if it was only seen here and rejected.
//   4. A value is served as fresh only within `ttl` of its fill, and as stale only within the
//      windows above.
//
// Not implemented: memcached's serving of deleted values as stale. Here, a delete that keeps
// serving is an expiry, not an invalidation.
#pragma once
#include <map>
#include <string>
#include <vector>

#include "mechanisms/caching/policies/cache.h"

namespace caching {

using Version = std::uint64_t;  // A value's version at its origin; 0: unknown.
using Lease = std::uint64_t;    // The right and duty to fetch; 0: none.

struct ReadFlaws {
  bool fill_without_lease = false;
  bool older_overwrites = false;
  FIELDS(ReadFlaws, fill_without_lease, older_overwrites)
  static constexpr auto kDeclared =
      std::array{core::Setting{"fill_without_lease", "", "", "",
                               "A late fill's lease is not checked, so it restores the value from "
                               "before an invalidation."},
                 core::Setting{"older_overwrites", "", "", "",
                               "Versions are not compared: the last value to arrive wins."}};
};

struct ReadSettings {
  static constexpr bool kFlattenSettings = true;
  core::Duration ttl = std::chrono::seconds(60);
  std::uint32_t jitter_percent = 0;
  bool lock = true;
  core::Duration lock_timeout = std::chrono::seconds(10);
  double early_beta = 0;
  core::Duration stale_while_revalidate{};
  core::Duration stale_if_error{};
  std::uint32_t refresh_ahead_percent = 0;
  core::Duration tombstone = std::chrono::seconds(60);
  std::uint64_t tombstones = 10'000;
  ReadFlaws flaws;
  FIELDS(ReadSettings, ttl, jitter_percent, lock, lock_timeout, early_beta, stale_while_revalidate,
         stale_if_error, refresh_ahead_percent, tombstone, tombstones, flaws)
  static constexpr auto kDeclared = std::array{
      core::as_period(core::Setting{"ttl", "1ms", "720h", "", "How long a value stays fresh."}),
      core::Setting{"jitter_percent", "0", "100", "percent",
                    "Shortens each TTL by a random amount, up to this percentage."},
      core::Setting{"lock", "", "", "",
                    "Only one request fetches a missing key; the others wait for it."},
      core::as_penalty(core::Setting{
          "lock_timeout", "1ms", "1h", "",
          "With lock: how long to wait for the first fetch before allowing another."}),
      core::Setting{"early_beta", "0", "100", "",
                    "XFetch: how eagerly a value is refreshed before it expires; the paper uses 1, "
                    "0: never."},
      core::as_period(
          core::Setting{"stale_while_revalidate", "0s", "720h", "",
                        "How long after expiry a value is served while it is refetched."}),
      core::as_period(core::Setting{"stale_if_error", "0s", "720h", "",
                                    "How long after expiry a value is served if the fetch fails."}),
      core::Setting{"refresh_ahead_percent", "0", "99", "percent",
                    "A hit triggers a refresh after this fraction of the TTL; 0: never."},
      core::Setting{"tombstone", "1ms", "1h", "",
                    "How long a per-key invalidation tombstone is kept."},
      core::Setting{"tombstones", "1", "10000000", "entries",
                    "Maximum number of per-key invalidation tombstones."}};
};

class ReadPath {
 public:
  using Settings = ReadSettings;
  struct CachedValue {
    std::string value;
    Version version = 0;
    core::Time filled, fresh_until;
    core::Duration took{};  // How long the fetch took: XFetch's delta.
    core::Duration age{};   // Time spent in other caches before this one.
    FIELDS(CachedValue, value, version, filled, fresh_until, took, age)
    // Total time in all caches, like HTTP's Age header (RFC 9111, section 4.2.3).
    core::Duration age_at(core::Time now) const { return age + (now - filled); }
  };
  enum class LookupStatus : std::uint8_t {
    hit,      // Serve it.
    refresh,  // Serve it, and also fetch it: the caller holds the lease.
    stale,    // Serve it although expired; fetch it if given a lease.
    fetch,    // A miss: the caller holds the lease and must fetch.
    wait,     // A miss, and another caller is fetching: retry soon.
  };
  struct LookupResult {
    LookupStatus answer{};
    Lease lease = 0;  // If nonzero: fetch, then pass it to fill() or fail_fetch().
    const CachedValue* kept = nullptr;  // Valid until the next call.
  };
  enum class FillResult : std::uint8_t { stored, late, older, too_large };
  struct Counts {
    std::uint64_t hits = 0, stale = 0, misses = 0, waits = 0, fetches = 0, refreshes = 0,
                  late_fills = 0, older_fills = 0;
    FIELDS(Counts, hits, stale, misses, waits, fetches, refreshes, late_fills, older_fills)
    double hit_rate_percent() const {
      return hits + misses == 0
                 ? 0
                 : 100.0 * static_cast<double>(hits) / static_cast<double>(hits + misses);
    }
  };

  ReadPath(const Settings& settings, const CacheSettings& cache)
      : settings_(settings), cache_(cache) {}
  // Starts numbering leases after `after`, following a restart. Earlier leases count as stale,
  // because their invalidations are lost.
  void begin(Lease after) { last_ = floor_ = std::max(last_, after); }
  void limit_memory(std::uint64_t bytes) { cache_.limit_memory(bytes); }

  LookupResult lookup(const std::string& key, core::Time now, core::Rng& rng);
  // Stores what the lease holder fetched, with the fetch's duration and the value's prior age.
  FillResult fill(const std::string& key, Lease lease, std::string value, Version version,
                  core::Duration took, core::Time now, core::Rng& rng, core::Duration age = {});
  // A lease for a caller that fetches regardless of the lock. Its fill is stale if the key changes
  // after this call.
  Lease issue_lease() { return ++last_; }
  // Whether a value fetched with this lease predates the key's last known change.
  bool is_lease_stale(const std::string& key, Lease lease) const {
    return is_stale_fill(key, lease, 0);
  }
  // The fetch failed; the next miss gets the lease.
  void fail_fetch(const std::string& key, Lease lease);
  // The stale value to serve instead of an error, or nullptr.
  const CachedValue* stale_on_error(const std::string& key, core::Time now) const;
  // The origin has changed, to `version` if known. Drops the cached value unless it is at least
  // that new.
  void invalidate(const std::string& key, Version version, core::Time now);
  // A write through the cache. Returns `older` if a newer value is already cached.
  FillResult write(const std::string& key, std::string value, Version version, core::Time now,
                   core::Rng& rng);
  // Drops expired values, leases and tombstones.
  void expire(core::Time now);
  void reconfigure(const Settings& settings, const CacheSettings& cache, core::Time now);
  // Drops all values, like a restart. Keeps leases and tombstones.
  void clear();
  // Keys evicted by the last fill, write or tune. A write-back cache flushes these first.
  const std::vector<std::string>& last_evicted_keys() const { return evicted_; }

  const Counts& counts() const { return counts_; }
  const Cache<std::string, CachedValue>& cache() const { return cache_; }
  std::size_t lease_count() const { return leases_.size(); }
  // With `lock`: the key's current lease, or 0.
  Lease current_lease(const std::string& key) const {
    const auto lease = leases_.find(key);
    return lease == leases_.end() ? 0 : lease->second.lease;
  }
  std::size_t tombstone_count() const { return tombstones_.size(); }
  friend bool operator==(const ReadPath&, const ReadPath&) = default;

 private:
  struct ActiveLease {
    Lease lease = 0;
    core::Time until;
    FIELDS(ActiveLease, lease, until)
  };
  // Records an invalidation so that stale fills can be recognized.
  struct Tombstone {
    Lease since = 0;      // Lower leases predate it.
    Version version = 0;  // The newest version seen.
    bool known = true;    // False if a change had an unknown, possibly newer version.
    core::Time at;
    FIELDS(Tombstone, since, version, known, at)
  };
  Lease acquire_lease(const std::string& key, core::Time now);
  bool should_refresh_early(const CachedValue& cached, core::Time now, core::Rng& rng) const;
  bool is_stale_fill(const std::string& key, Lease lease, Version version) const;
  bool is_older(const std::string& key, Version version, core::Time now) const;
  void add_tombstone(const std::string& key, Version version, core::Time now);
  void expire_tombstones(core::Time now);
  FillResult store(const std::string& key, std::string value, Version version, core::Duration took,
                   core::Time now, core::Rng& rng, core::Duration age = {});
  auto eviction_callback() {
    evicted_.clear();
    return [this](const std::string& key, const CachedValue&, RemovalCause why) {
      if (why == RemovalCause::evicted) evicted_.push_back(key);
    };
  }

  Settings settings_;
  Cache<std::string, CachedValue> cache_;
  std::map<std::string, ActiveLease> leases_;  // With `lock`: the current leases.
  std::map<std::string, Tombstone> tombstones_;
  std::map<Lease, std::string> burials_;  // The tombstones, by age.
  Lease last_ = 0;                        // Leases and tombstones share one sequence.
  Lease floor_ = 0;                       // Older leases are rejected for every key.
  Counts counts_;
  std::vector<std::string> evicted_;
};

}  // namespace caching
