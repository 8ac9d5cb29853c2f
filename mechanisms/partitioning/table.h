// The routing table: maps keys to shards and shards to nodes. Every client has a copy, so most
// copies are outdated; epochs make that harmless. A request carries the epoch it assumed, and a
// node with a newer one rejects it and returns the newer entry (`Moved`, messages.h).
//
// A shard's epoch is TiKV's region epoch: `version` counts range changes (split, merge), and
// `conf_version` counts ownership changes. Both halves of a split get the old version plus one, and
// a merged shard gets the greater version plus one. A point's epoch (compared by version first)
// therefore only rises, whichever shard it is in.
//
// Guarantees
//   1. A table that partitions all points still does after absorbing anything.
//   2. Absorbing never takes a point back to an older epoch.
//   3. Absorbing is commutative and idempotent: tables that absorbed the same pieces are equal
//      (provided that no two pieces claim a point in the same epoch, which invariants.h reports as
//      a violation).
#pragma once
#include <compare>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/ids.h"
#include "mechanisms/core/location.h"
#include "mechanisms/partitioning/point.h"

namespace partitioning {

// The points in [from, until). An empty `until` is unbounded.
struct Range {
  std::string from{};
  std::string until{};
  FIELDS(Range, from, until)

  bool contains(std::string_view point) const {
    return from <= point && (until.empty() || point < until);
  }
  bool empty() const { return !until.empty() && until <= from; }
  bool contains_range(const Range& other) const;
};
Range intersection(const Range& a, const Range& b);

struct Epoch {
  std::uint64_t version{};       // Raised by a split or merge.
  std::uint64_t conf_version{};  // Raised when another node gets the shard.
  FIELDS(Epoch, version, conf_version)
  friend auto operator<=>(const Epoch&, const Epoch&) = default;
};

using ShardId = std::uint64_t;

struct Shard {
  ShardId id{};
  Range range{};
  core::NodeId owner{};
  std::vector<core::NodeId> replicas{};  // The read replicas, excluding the owner.
  Epoch epoch{};
  FIELDS(Shard, id, range, owner, replicas, epoch)
};

struct Table {
  KeyOrder order{};
  // The whole table's version, set by its primary keeper. 0: not received yet.
  std::uint64_t version{};
  // Ordered by range. One shard may appear as several pieces if a newer shard covers its middle.
  std::vector<Shard> shards{};
  FIELDS(Table, order, version, shards)

  // The piece that contains a point; null if the table is empty.
  const Shard* find(std::string_view point) const;
  // The pieces that have a point of the range.
  std::span<const Shard> overlapping(const Range& range) const;
  // Whether merging this piece would change anything.
  bool is_behind(const Shard& piece) const;
  // Merges in whatever is newer in a piece or a whole table. Returns false if nothing was newer. An
  // empty table must start with a whole table, because a single piece would leave points uncovered.
  bool merge_newer(const Shard& piece);
  bool merge_newer(const Table& other);
};

// Initial tables. This one has `count` equal shards, by slot or hash, assigned to the nodes in
// turn.
Table even_table(KeyOrder order, std::size_t count, const std::vector<core::NodeId>& nodes,
                 std::size_t replicas = 0);
// By key, cut at these points.
Table range_table(const std::vector<std::string>& cuts, const std::vector<core::NodeId>& nodes,
                  std::size_t replicas = 0);
// A shard for each arc of a ring, with the nodes of its preference list.
Table ring_table(const Ring& ring, std::size_t replicas = 0);

// Chooses each shard's replicas anew from `nodes`, so that its copies are in different zones.
Table spread_over_zones(Table table, std::vector<core::NodeId> nodes,
                        const core::Locations& locations);

}  // namespace partitioning
