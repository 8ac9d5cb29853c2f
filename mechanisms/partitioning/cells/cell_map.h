// Which cell has which user. A user is a key, and is hashed to a cell unless they were moved.
#pragma once
#include <map>
#include <optional>
#include <span>
#include <string>

#include "mechanisms/core/fingerprint.h"
#include "mechanisms/core/step.h"

namespace cells {

using Cell = std::uint32_t;  // From 0; people count from 1.

// The first router changes it, and sends it to the others. Each keeps it on disk.
struct CellMap {
  static constexpr std::size_t kMaxMoved = 1024;

  std::uint64_t version{};
  std::map<std::string, Cell> moved{};
  std::optional<std::string> frozen{};  // The key that is being moved. Its requests wait.
  bool may_write{};                     // A move's own put or delete may still be on its way.
  FIELDS(CellMap, version, moved, frozen, may_write)

  using Writes = core::Types<CellMap>;
  void apply(const CellMap& write) { *this = write; }
  void write_snapshot(core::Step& step) const { step.persist(*this); }

  // `allowed`: the cells that may have the key; not empty.
  Cell cell_of(const std::string& key, std::span<const Cell> allowed) const {
    // Not the hash by which a cell's own shards are chosen, or it would use only one of them.
    constexpr std::uint64_t kSeed = 0x43454c4c;
    const auto pinned = moved.find(key);
    return pinned != moved.end() ? pinned->second
                                 : allowed[core::fingerprint(kSeed, key) % allowed.size()];
  }
};

// The sender has this version on disk, and no request for its frozen key is open.
struct CellMapApplied {
  std::uint64_t version{};
  static constexpr bool kReply = true;
  FIELDS(CellMapApplied, version)
};

}  // namespace cells
