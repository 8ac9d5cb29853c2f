// The calls behind one action of a handler. Most actions are one call. These take several:
//
//   a read through a cache    asks the cache, then on a miss the store, and fills the cache
//                             (cache-aside; Nishtala et al., Scaling Memcache at Facebook, 2013)
//   a write through a cache   writes the store, then tells the cache, key by key
//   a call through a cache    is such a read if the endpoint is cacheable. Otherwise it is such a
//                             write, of the answers of all cacheable endpoints for its key
//   a fenced put               reads the token stored with the value, and writes by compare-and-swap
//                             unless that is newer (Kleppmann, How to do distributed locking, 2016)
//
// Guarantees
//   1. Every job ends in exactly one Outcome. A write is acknowledged only if the store did that.
//   2. on_write = invalidate: before a write that did or may have happened ends, the cache is told
//      to drop the old values; if that fails, `service_invalidations_lost_total` counts it. An
//      earlier read may still fill the cache with the old value afterwards; preventing that is the
//      cache's job (versions, leases).
#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "mechanisms/serving/service/settings.h"
#include "mechanisms/serving/upstreams.h"

namespace serving {

inline constexpr core::Metric kCacheHits{"service_cache_hits_total", core::Metric::Kind::counter,
                                         "requests", "Gets served from the cache.",
                                         core::BetterDirection::higher};
inline constexpr core::Metric kCacheMisses{
    "service_cache_misses_total", core::Metric::Kind::counter, "requests",
    "Gets that went to the store because the cache missed or did not answer.",
    core::BetterDirection::lower};
inline constexpr core::Metric kInvalidationsLost{
    "service_invalidations_lost_total", core::Metric::Kind::counter, "requests",
    "Writes whose cache update failed, so the cache may keep serving the old value.",
    core::BetterDirection::lower};

class ActionCalls {
 public:
  struct Job {
    Ticket ticket = 0;  // 0: nobody waits for it.
    std::size_t task = 0;
    Request request{};
    std::size_t connection = 0;
    std::optional<std::size_t> cache{};
    std::optional<core::Time> until{};
    std::optional<std::uint64_t> fencing_token{};
    friend bool operator==(const Job&, const Job&) = default;
  };
  struct Outcome {
    Ticket ticket = 0;
    std::size_t task = 0;
    Reply reply;
  };
  // What the calls go through.
  struct Context {
    Step& step;
    Upstreams& upstreams;
    CacheWritePolicy on_write;
  };

  void begin(const Context& context, Job&& job);
  // For a result with one of its tags, which are below 2^63.
  std::optional<Outcome> on_result(const Context& context, const UpstreamClient::Result& result);
  friend bool operator==(const ActionCalls&, const ActionCalls&) = default;

 private:
  // What a job is waiting for.
  enum class Phase : std::uint8_t { cache, store, invalidation, stored_token };
  struct OpenJob : Job {
    Phase phase{};
    std::uint64_t lease = 0;            // store: the lease for filling the cache.
    bool fills = false;                 // store: the cache is healthy but missed.
    Reply reply{};                      // invalidation: the store's reply,
    std::vector<std::string> untold{};  // and further keys that a txn wrote.
    friend bool operator==(const OpenJob&, const OpenJob&) = default;
  };

  static const core::Offer& callee_of(const Context& context, const Job& job);
  // The get that asks the cache in place of the job's request. None if that may write.
  static std::optional<Request> cache_lookup(const Context& context, const Job& job);
  static std::vector<std::string> outdated_keys(const Context& context, const Job& job,
                                                const Reply& reply);
  void call(const Context& context, OpenJob&& job, Phase phase, Request request);
  void tell_cache(const Context& context, const OpenJob& job, Request request);
  // Each returns the job's reply if it has ended.
  std::optional<Reply> on_cache_reply(const Context& context, OpenJob&& job, const Reply& reply);
  std::optional<Reply> on_store_reply(const Context& context, OpenJob&& job, const Reply& reply);
  std::optional<Reply> invalidate_next_key(const Context& context, OpenJob&& job);
  std::optional<Reply> on_stored_token(const Context& context, OpenJob&& job, const Reply& reply);

  core::IdMap<OpenJob> jobs_;
  UpstreamClient::Tag last_tag_ = 0;
};

}  // namespace serving
