// The choices and timers of an UpstreamClient.
#pragma once
#include <array>
#include <cstdint>
#include <string_view>

namespace serving {

enum class BreakerScope : std::uint8_t { off, all, each };
constexpr auto names(BreakerScope) { return std::array<std::string_view, 3>{"off", "all", "each"}; }

// How a target is chosen.
enum class RoutingMode : std::uint8_t { balance, table };
constexpr auto names(RoutingMode) { return std::array<std::string_view, 2>{"balance", "table"}; }

// With a table, where reads go: to the owner; to the owner and replicas in turn; or to whichever of
// them has the fewest open calls from this node.
enum class ReadFrom : std::uint8_t { owner, any, least_busy };
constexpr auto names(ReadFrom) {
  return std::array<std::string_view, 3>{"owner", "any", "least_busy"};
}

// What hash-based balancers hash on.
enum class HashBy : std::uint8_t { key, user, connection };
constexpr auto names(HashBy) {
  return std::array<std::string_view, 3>{"key", "user", "connection"};
}

enum class UpstreamTimer : std::uint8_t {
  attempt,  // An attempt timed out.
  room,     // A call timed out waiting for the bulkhead.
  retry,    // A call's backoff has ended.
  hedge,    // A call is slow enough to hedge.
  probe,    // The next health check is due.
  silence,  // A health check timed out.
  gather,   // A multi-shard scan has reached its deadline.
  lookup,   // The list of instances has expired, or the registry has not answered.
};
constexpr auto names(UpstreamTimer) {
  return std::array<std::string_view, 8>{"attempt", "room",    "retry",  "hedge",
                                         "probe",   "silence", "gather", "lookup"};
}
constexpr UpstreamTimer retry_timer(UpstreamTimer) { return UpstreamTimer::retry; }

}  // namespace serving
