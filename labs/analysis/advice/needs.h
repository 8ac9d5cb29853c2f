// The questions of the decision tree, answered from the requirements, and where nodes must be for them.
#pragma once
#include <set>

#include "labs/analysis/review/design.h"

namespace advice {

enum class Need : std::uint8_t {
  sessions,  // More than eventual consistency. Each of these four includes those before it.
  causal,
  strong,
  transactions,
  copies,  // To outlive a node, a zone or a region, if only for the availability. Likewise.
  zones,
  regions,
  partitions,     // Every side of one is served.
  durability,     // No acknowledged write is lost in a restart.
  safe_writes,    // Nor with a node.
  remote_writes,  // Nor with a region.
  no_errors,      // Not even during a failover.
  four_nines,
  busy,       // More than one app server should take.
  large,      // More than 10,000 requests a second.
  much_data,  // More than one machine should be trusted with.
  mostly_reads,
  mostly_writes,
  cache,         // So many of them, or from so far away, that it is usual to have one.
  global,        // Users are in several regions.
  nearby_reads,  // There is no time to ask a leader in the home region.
  nearby_writes,
  one_zone,  // There is no time to change zones at each tier, and no need to outlive one.
  standby,   // A write must wait for a second copy, or loses little time by doing so.
};
constexpr auto names(Need) {
  return std::array<std::string_view, 24>{
      "sessions",   "causal",     "strong",       "transactions",  "copies",        "zones",
      "regions",    "partitions", "durability",   "safe-writes",   "remote-writes", "no-errors",
      "four-nines", "busy",       "large",        "much-data",     "mostly-reads",  "mostly-writes",
      "cache",      "global",     "nearby-reads", "nearby-writes", "one-zone",      "standby"};
}

// Where a store has its nodes.
enum class Layout : std::uint8_t {
  single,      // In one zone.
  majority,    // In three zones or regions, as close together as the faults allow.
  followers,   // Likewise, and near all users.
  everywhere,  // In each place that must work by itself.
  regional,    // Likewise, in two regions at least.
};
constexpr auto names(Layout) {
  return std::array<std::string_view, 5>{"single", "majority", "followers", "everywhere",
                                         "regional"};
}

struct Needs {
  Needs(const review::Requirements& given, const review::Assumptions& assumed);

  bool has(Need need) const { return all.contains(need); }
  // Such as `strong and not large or transactions`, in which `and` binds more tightly. An empty one holds.
  bool satisfy(std::string_view condition) const;
  std::vector<core::Location> places(Layout layout) const;  // The home region is first.
  // Of the requests that the latency requirement is about.
  double timed_write_share() const;

  review::Requirements requirements;
  review::Assumptions assumptions;
  std::vector<core::Region> users;  // Never empty.
  core::Region home{};              // The users' region that is closest to all the others.
  double write_share = 0;
  std::set<Need> all;
};

// Within a region: between two of its zones.
core::Duration round_trip_between(core::Region a, core::Region b);
// All regions, the nearest first. That is `from` itself.
std::vector<core::Region> regions_around(core::Region from);

}  // namespace advice
