// What peers send each other, and keep on disk.
#pragma once
#include <optional>

#include "mechanisms/core/step.h"
#include "mechanisms/partitioning/chord/routing_table.h"

namespace chord {

struct Item {
  std::string key{};
  std::optional<std::string> value{};  // None: it is deleted.
  core::Time written{};                // The later write wins.
  FIELDS(Item, key, value, written)
};
struct DropItem {
  std::string key;
  FIELDS(DropItem, key)
};

// --- Lookups are iterative: the peer that began one asks each hop itself.

struct FindSuccessor {
  std::uint64_t lookup{};
  Point point{};
  std::set<core::NodeId> silent{};
  FIELDS(FindSuccessor, lookup, point, silent)
};
struct NextHop {
  std::uint64_t lookup{};
  Hop hop{};
  static constexpr bool kReply = true;
  FIELDS(NextHop, lookup, hop)
};

enum class Access : std::uint8_t { read, write, hand_over };
constexpr auto names(Access) {
  return std::array<std::string_view, 3>{"read", "write", "hand_over"};
}

// The last hop, to the key's owner.
struct AccessItem {
  std::uint64_t lookup{};
  Access access{};
  Item item{};
  FIELDS(AccessItem, lookup, access, item)
};
struct ItemReply {
  std::uint64_t lookup{};
  Item item{};
  static constexpr bool kReply = true;
  FIELDS(ItemReply, lookup, item)
};

// --- Stabilization. The question also notifies the successor.

struct Stabilize {
  FIELDS(Stabilize)
};
struct Neighbors {
  core::NodeId predecessor{};
  std::vector<core::NodeId> successors{};
  static constexpr bool kReply = true;
  FIELDS(Neighbors, predecessor, successors)
};

// --- Copies on the owner's successors.

// Of the owner's items, but for the latest, whose copies may still be on their way.
struct ArcDigest {
  Arc arc{};
  core::Time before{};
  std::uint64_t digest{};
  FIELDS(ArcDigest, arc, before, digest)
};
struct FetchArc {
  Arc arc{};
  FIELDS(FetchArc, arc)
};
struct CopyItems {
  std::vector<Item> items{};
  FIELDS(CopyItems, items)
};

}  // namespace chord
