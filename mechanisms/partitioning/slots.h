// Redis Cluster's 16,384 slots: a key's slot is fixed, and a slot's owner can change. Adding a node
// moves whole slots, and the slot map locates every key. See the Redis Cluster specification, "Key
// distribution model" and "Hash tags".
//
// Guarantees
//   1. A key's slot is CRC16 (XMODEM) of its hash tag, or of the whole key when it has none, modulo
//      16,384.
//   2. Keys with the same hash tag have the same slot.
//   3. rebalance() evens out the slot counts to within one, moving as few slots as possible.
#pragma once
#include <cstdint>
#include <string_view>
#include <vector>

#include "mechanisms/core/ids.h"

namespace partitioning {

using Slot = std::uint16_t;
inline constexpr std::uint32_t kSlots = 16384;

// CRC-16 with polynomial 0x1021, most significant bit first, initial value 0, as in XMODEM and
// ZMODEM.
std::uint16_t crc16(std::string_view bytes);
// The hashed part of a key: the text between the first `{` and the next `}`, unless that is empty.
std::string_view hash_tag(std::string_view key);
Slot slot_of(std::string_view key);

class SlotMap {
 public:
  // Assigns equal contiguous runs of slots to the nodes in order, or all slots to kNobody if there
  // are none.
  explicit SlotMap(const std::vector<core::NodeId>& nodes = {});

  core::NodeId owner(Slot slot) const { return owners_[slot]; }
  std::uint32_t slots_owned_by(core::NodeId node) const;
  // Assigns the slots from `first` to `last`, inclusive.
  void assign(Slot first, Slot last, core::NodeId node);
  // Rebalances over exactly these nodes. Returns how many slots moved.
  std::uint32_t rebalance(const std::vector<core::NodeId>& nodes);

  friend bool operator==(const SlotMap&, const SlotMap&) = default;

 private:
  std::vector<core::NodeId> owners_;  // Indexed by slot.
};

}  // namespace partitioning
