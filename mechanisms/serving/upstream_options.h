// The settings and timers of an UpstreamClient.
#pragma once
#include <array>
#include <cstdint>
#include <string_view>

#include "mechanisms/balancing/keepalive_pool.h"
#include "mechanisms/balancing/pool.h"
#include "mechanisms/core/contract.h"
#include "mechanisms/interfaces/audit.h"
#include "mechanisms/partitioning/salt.h"
#include "mechanisms/partitioning/scatter_gather.h"
#include "mechanisms/resilience/backoff.h"
#include "mechanisms/resilience/breaker.h"
#include "mechanisms/resilience/bulkhead.h"
#include "mechanisms/resilience/hedging.h"
#include "mechanisms/resilience/retry_budget.h"

namespace serving {

enum class BreakerScope : std::uint8_t { off, all, each };
constexpr auto names(BreakerScope) { return std::array<std::string_view, 3>{"off", "all", "each"}; }

// How a target is chosen.
enum class RoutingMode : std::uint8_t { balance, table };
constexpr auto names(RoutingMode) { return std::array<std::string_view, 2>{"balance", "table"}; }

// With a table, where reads go: to the owner; to the owner and replicas in turn; to whichever of
// them has the fewest open calls from this node; or to those in the nearest region.
enum class ReadFrom : std::uint8_t { owner, any, least_busy, nearest };
constexpr auto names(ReadFrom) {
  return std::array<std::string_view, 4>{"owner", "any", "least_busy", "nearest"};
}

// What hash-based balancers hash on.
enum class HashBy : std::uint8_t { key, user, connection, nearby_key };
constexpr auto names(HashBy) {
  return std::array<std::string_view, 4>{"key", "user", "connection", "nearby_key"};
}

// Known bugs, each read at exactly one `if`. They are in a node's code, so in all its connections.
struct ConnectionFlaws {
  bool unlimited_ejection{};
  bool half_open_unlimited{};
  bool count_rejections{};
  bool retry_without_budget{};
  bool forget_in_flight{};
  FIELDS(ConnectionFlaws, unlimited_ejection, half_open_unlimited, count_rejections,
         retry_without_budget, forget_in_flight)
  static constexpr auto kDeclared = std::array{
      balancing::OutlierDetector::Flaws::kDeclared[0], resilience::Breaker::Flaws::kDeclared[0],
      resilience::Breaker::Flaws::kDeclared[1],
      core::Setting{"retry_without_budget", "", "", "",
                    "Calls are retried even when the retry budget is exhausted."},
      core::Setting{
          "forget_in_flight", "", "", "",
          "Timed-out attempts stay counted as open, so their target looks busier and busier."}};
};

// The group that an UpstreamClient calls.
struct Callee {
  std::string name{};
  std::vector<core::NodeId> nodes{};
  std::vector<core::NodeId> libraries{};  // As in core::Connection. If any, they get the calls.
  storage::InitialData initial_data{};    // As in core::Offer.
  std::vector<std::string> read_only_endpoints{};  // Likewise.
  std::size_t shards = 1;                          // Likewise.
  bool has_only_statements = false;                // Even a single key is read with a transaction.
  core::NodeId caller = core::kNobody;  // kNobody: it is several groups, and cannot be audited.
  std::string metrics_part{};  // Tells its metrics from those of the node's other connections.
  friend bool operator==(const Callee&, const Callee&) = default;
};

struct ConnectionSettings {
  core::Duration timeout = std::chrono::seconds(1);
  bool pass_deadline = true;
  bool pass_token = true;
  core::Duration min_ttl{};
  RoutingMode route = RoutingMode::balance;
  ReadFrom read_from = ReadFrom::owner;
  HashBy hash_by = HashBy::key;
  std::uint32_t shuffle_shard = 0;
  bool health_checks = false;
  bool outlier_detection = false;
  BreakerScope breakers = BreakerScope::off;
  bool use_bulkhead = false;
  balancing::Balancer::Settings balance;
  balancing::Pool::Settings pool;
  balancing::HealthCheck::Settings health;
  balancing::OutlierDetector::Settings outliers;
  balancing::KeepalivePool::Settings connect;
  resilience::Backoff::Settings retry = no_retries();
  resilience::RetryBudget::Settings budget = unlimited_budget();
  resilience::Breaker::Settings breaker;
  resilience::Bulkhead::Settings bulkhead;
  resilience::Hedging::Settings hedge;
  partitioning::ScatterSettings scatter;
  partitioning::SaltSettings salt;
  interfaces::Audit audit = interfaces::Audit::off;
  FIELDS(ConnectionSettings, timeout, pass_deadline, pass_token, min_ttl, route, read_from, hash_by,
         shuffle_shard, health_checks, outlier_detection, breakers, use_bulkhead, balance, pool,
         health, outliers, connect, retry, budget, breaker, bulkhead, hedge, scatter, salt, audit)
  // Those that choose among the callee's nodes, which a client library does itself.
  static constexpr std::array<std::string_view, 16> kRouting{
      "pass_deadline", "min_ttl",           "route",   "read_from",     "hash_by",
      "health_checks", "outlier_detection", "balance", "pool",          "health",
      "outliers",      "scatter",           "salt",    "shuffle_shard", "connect",
      "pass_token"};
  static constexpr auto kDeclared = std::array{
      core::Setting{"timeout", "1ms", "1h", "", "Timeout for each attempt.", "5s"},
      core::Setting{"pass_deadline", "", "", "",
                    "Propagate the remaining deadline so that upstreams can skip expired work."},
      core::Setting{"pass_token", "", "", "",
                    "Send a request's access token along. Off for stores, which do not check it."},
      core::as_period(core::Setting{
          "min_ttl", "0", "24h", "",
          "Addresses from a registry are cached at least this long, whatever their TTL."}),
      core::Setting{"route", "", "", "",
                    "Balance requests over all targets, or route each to its key's owner using "
                    "the routing table."},
      core::Setting{"read_from", "", "", "",
                    "With table routing: read from the owner only, or also from replicas (in "
                    "turn, least busy or nearest). Replicas may "
                    "be stale."},
      core::as_affinity(core::Setting{
          "hash_by", "", "", "",
          "What hash-based balancers hash on. nearby_key: the key, within the nearest region."}),
      core::as_affinity(core::Setting{
          "shuffle_shard", "0", "100", "nodes",
          "Shuffle sharding: each key or user has this many of the targets, and never "
          "uses the others. 0: all."}),
      core::Setting{"health_checks", "", "", "", "Active health checks: targets are probed."},
      core::Setting{"outlier_detection", "", "", "",
                    "Passive health checks: targets that fail more than others are ejected."},
      core::Setting{"breakers", "", "", "",
                    "Circuit breakers: none, one shared by all targets, or one per target."},
      core::Setting{"use_bulkhead", "", "", "", "Limit open calls with a bulkhead."},
      core::Setting{"audit", "", "", "",
                    "Add these calls to the history, for the checks `durable` and `published`. "
                    "outbox: only the outbox's messages must follow their rows."}};

  static ConnectionSettings of(const core::Connection& connection);
  // Those that cannot act there, given what the callee offers and how a target is chosen.
  static std::vector<core::IgnoredSettings> ignored_on(const core::Connection& connection);

 private:
  static resilience::Backoff::Settings no_retries() {
    resilience::Backoff::Settings settings;
    settings.attempts = 1;
    return settings;
  }
  static resilience::RetryBudget::Settings unlimited_budget() {
    resilience::RetryBudget::Settings settings;
    settings.budget = resilience::BudgetType::none;
    return settings;
  }
};

enum class UpstreamTimer : std::uint8_t {
  attempt,  // An attempt timed out.
  room,     // A call timed out waiting for the bulkhead.
  retry,    // A call's backoff has ended.
  hedge,    // A call is slow enough to hedge.
  probe,    // The next health check is due.
  silence,  // A health check timed out.
  gather,   // A multi-shard scan has reached its deadline.
  lookup,   // The list of instances has expired, or the registry has not answered.
  connect,  // An attempt's new connection is set up.
};
constexpr auto names(UpstreamTimer) {
  return std::array<std::string_view, 9>{"attempt", "room",   "retry",  "hedge",  "probe",
                                         "silence", "gather", "lookup", "connect"};
}
constexpr UpstreamTimer retry_timer(UpstreamTimer) { return UpstreamTimer::retry; }
constexpr UpstreamTimer hedge_timer(UpstreamTimer) { return UpstreamTimer::hedge; }

}  // namespace serving
