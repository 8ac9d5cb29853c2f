// A key's position in the order used to shard a store. A point is either the key itself or the key
// prefixed with its fixed-length hexadecimal hash. With any order, a shard is thus a range of
// points and is split, merged, scanned and moved the same way.
//
//   key    adjacent keys stay adjacent: range scans work, but ascending keys all hit the last shard
//          (TiKV, CockroachDB)
//   slot   by Redis Cluster slot (slots.h): keys with the same hash tag stay together
//   hash   by ring position (ring.h): evenly spread, and adjacent keys are separated (YugabyteDB's
//          hash sharding)
//
// modulo_bucket provides the oldest scheme, hash modulo N, which does not use ranges.
#pragma once
#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "mechanisms/core/fields.h"
#include "mechanisms/partitioning/ring.h"
#include "mechanisms/partitioning/slots.h"

namespace partitioning {

enum class KeyOrder : std::uint8_t { key, slot, hash };
constexpr auto names(KeyOrder) { return std::array<std::string_view, 3>{"key", "slot", "hash"}; }

std::string point_of(KeyOrder order, std::string_view key);
std::string_view key_of(KeyOrder order, std::string_view point);
// Adjusts `point` to a valid cut: never inside a slot, whose keys must stay together.
std::string align_split_point(KeyOrder order, std::string_view point);
// The first point of a slot or of a ring position.
std::string first_point(Slot slot);
std::string first_point(Position position);

// A key's bucket: its position (ring.h) modulo n. Going from n to n + 1 buckets moves n of every n
// + 1 keys.
std::size_t modulo_bucket(Position position, std::size_t n);

}  // namespace partitioning
