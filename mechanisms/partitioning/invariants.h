// The invariants of a sharded store, as functions of all nodes' state. Each returns a description
// of the violation, or an empty string.
#pragma once
#include <string>
#include <vector>

#include "mechanisms/partitioning/table.h"

namespace partitioning {

// A table's ranges cover all points in order, without gaps or overlaps.
std::string check_full_coverage(const Table& table);

// No point has two owners in the same epoch, among all shards that any node holds or knows of.
std::string check_single_owner(const std::vector<Shard>& shards);

// A shard's owner and replicas are on different nodes, so one crash cannot take two copies.
std::string check_replicas_distinct(const Table& table);

// A table's entry for a point never goes back to an older one.
std::string check_table_monotonic(const Table& before, const Table& after);

}  // namespace partitioning
