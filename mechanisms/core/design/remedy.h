// What can be wrong with a design, and what a kind knows to do about it. A review applies a remedy,
// and runs the result before it recommends it.
#pragma once
#include <array>
#include <cstdint>
#include <string_view>

#include "mechanisms/core/enum_set.h"

namespace core {

enum class Weakness : std::uint8_t {
  bottleneck,
  hot_spot,
  backlog,
  errors,
  slow_path,
  single_point,
  slow_failover,
  no_headroom,
  one_zone,
  one_region,
  needs_quorum,
  lost_writes,
  stale_reads,
  retry_storm,
  needs_cache,
  cascade,
  double_failure,
  too_much_data,
  doubled_effect,
  lost_update,
  dual_write,
  broken_rule,
  late_fallback,
  full_pool
};
constexpr auto names(Weakness) {
  return std::array<std::string_view, 24>{
      "bottleneck",     "hot spot",       "backlog",
      "errors",         "slow path",      "single point of failure",
      "slow failover",  "no headroom",    "one zone",
      "one region",     "needs a quorum", "lost writes",
      "stale reads",    "retry storm",    "needs its cache",
      "cascade",        "double failure", "too much data",
      "doubled effect", "lost update",    "dual write",
      "broken rule",    "late fallback",  "full pool"};
}
using Weaknesses = EnumSet<Weakness>;

struct Remedy {
  enum class Order : std::uint8_t { first, usual, late, last_resort };
  enum class Action : std::uint8_t {
    none,
    spare,
    replicate,
    become,
    spread_zones,
    spread_regions,
    add_nodes,
    add_shards,
    add_workers,
    add_partitions,
    move_to_store,
    put_in_front,
    put_behind,
    remove
  };

  std::string_view title;  // `{}` is the group, and `{n}` the number that the action chooses.
  Weaknesses cures{};
  Order order = Order::usual;
  bool is_across_regions = false;  // It applies only to a group in several regions.
  std::string_view settings{};     // For the group: `n=3 r=2`.
  std::string_view callers{};      // For the connections to it.
  Action action{};
  std::string_view kind{};  // What the action brings in.
  std::size_t nodes = 0;    // The fewest that it leaves.
  friend bool operator==(const Remedy&, const Remedy&) = default;
};

}  // namespace core
