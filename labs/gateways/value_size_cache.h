// Which keys have large values, as far as the gateways of a world have written or read them. It
// tells a gateway how much room to reserve before it asks for a value (connection_server.h).
#pragma once
#include <algorithm>
#include <string_view>
#include <vector>

#include "mechanisms/core/fingerprint.h"

namespace gateways {

class ValueSizeCache {
 public:
  // 0 if the key is not known.
  std::size_t lookup(std::string_view key) const {
    const std::uint64_t print = core::fingerprint(0, key);
    const Slot& slot = slots_[print % kSlots];
    return slot.print == print ? slot.bytes : 0;
  }
  // Of two keys that share a slot, the one with the larger value is remembered.
  void record_size(std::string_view key, std::size_t bytes) {
    const std::uint64_t print = core::fingerprint(0, key);
    Slot& slot = slots_[print % kSlots];
    if (slot.print == print || bytes > slot.bytes) slot = {print, bytes};
  }
  // For a write that has only begun, and may fail.
  void record_min_size(std::string_view key, std::size_t bytes) {
    record_size(key, std::max(bytes, lookup(key)));
  }

 private:
  static constexpr std::size_t kSlots = 65'521;  // A prime.
  struct Slot {
    std::uint64_t print = 0;
    std::size_t bytes = 0;
  };
  std::vector<Slot> slots_{kSlots};
};

}  // namespace gateways
