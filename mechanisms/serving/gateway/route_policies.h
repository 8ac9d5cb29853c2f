// What a proxy does with a request between choosing its route and forwarding it: the route's rate limit, then its cache, and then the proxy's own limit of open requests.
//
// That last limit is nginx's worker_connections and HAProxy's maxconn. All routes share it, so one slow backend can use it up and take the others down too, unless its connection has a bulkhead.
#pragma once
#include "mechanisms/core/picture.h"
#include "mechanisms/resilience/keyed_limiter.h"
#include "mechanisms/serving/gateway/response_cache.h"
#include "mechanisms/serving/worker_pool.h"

namespace serving {

inline constexpr core::Metric kResponseCacheHits{
    "proxy_cache_hits_total", core::Metric::Kind::counter, "requests",
    "Requests answered from the proxy's response cache.", core::BetterDirection::higher};
inline constexpr core::Metric kProxyOverflows{
    "proxy_overflows_total",
    core::Metric::Kind::counter,
    "requests",
    "Requests rejected because the proxy had too many open.",
    core::BetterDirection::lower,
    {},
    "full: rejects %/s"};

class RoutePolicies {
 public:
  struct Flaws {
    bool cache_across_users{};
    FIELDS(Flaws, cache_across_users)
    static constexpr std::array kDeclared{core::Setting{
        "cache_across_users", "", "", "",
        "The response cache ignores who is asking, so users get each other's pages."}};
  };
  struct Settings {
    static constexpr bool kFlattenSettings = true;
    std::uint32_t max_open = 0;
    Flaws flaws;
    FIELDS(Settings, max_open, flaws)
    static constexpr std::array kDeclared{core::Setting{
        "max_open", "0", "1000000", "requests",
        "How many requests may wait for backends at once, over all routes. 0: no limit."}};
  };
  static constexpr std::array kMetrics{&kResponseCacheHits, &kProxyOverflows};

  // The answer, if the request ends here. Otherwise it is open until on_reply().
  std::optional<Reply> admit(Step& step, const Settings& settings, const PlannedRoute& route,
                             Ticket ticket, const Request& request);
  void on_reply(core::Time now, Ticket ticket, const Reply& reply);
  void count_refusal(const PlannedRoute& route) { ++counts_[route.name].refused; }
  // For when the routes have changed.
  void reset();

  std::size_t open_count() const { return open_; }
  std::vector<core::RouteCounts> counts(const RouteTable& table) const;
  // Of the cache's guarantee, by the latest hit; or an empty string.
  std::string violation() const;
  friend bool operator==(const RoutePolicies&, const RoutePolicies&) = default;

 private:
  struct CacheFill {
    std::string key, audience;
    friend bool operator==(const CacheFill&, const CacheFill&) = default;
  };
  struct CacheHit {
    std::string route, fetched_for, served_to;
    friend bool operator==(const CacheHit&, const CacheHit&) = default;
  };
  std::optional<Reply> apply_rate_limit(Step& step, const PlannedRoute& route,
                                        const Request& request);
  std::optional<Reply> read_cache(Step& step, const Flaws& flaws, const PlannedRoute& route,
                                  Ticket ticket, const Request& request);

  std::map<std::string, resilience::KeyedLimiter> limiters_;  // By route.
  std::map<std::string, core::RouteCounts> counts_;           // Likewise.
  ResponseCache cache_;
  std::map<Ticket, CacheFill> fills_;  // The open requests whose answer is to be cached.
  CacheHit last_hit_;
  std::size_t open_ = 0;
};

}  // namespace serving
