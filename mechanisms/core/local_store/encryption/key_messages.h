// What a node with an encrypted disk (disk_encryption.h) and its key service send each other.
#pragma once
#include <cstdint>
#include <map>
#include <string>

#include "mechanisms/core/fields.h"

namespace encryption {

// By number. The last one encrypts, and all of them decrypt.
using KeyRing = std::map<std::uint64_t, std::string>;

inline constexpr std::size_t kMaxKeys = 64;  // In a ring.

struct WrapKeys {
  std::uint64_t id{};
  KeyRing wrapped{};  // All that the sender has on its disk.
  bool unwrap{};      // It does not have them in memory.
  bool add{};         // It wants one more.
  FIELDS(WrapKeys, id, wrapped, unwrap, add)
};
struct WrappedKeys {
  std::uint64_t id{};
  KeyRing wrapped{};  // Under the newest master key. Those that cannot be unwrapped are missing.
  KeyRing plain{};    // Those that were asked for.
  std::uint64_t master{};  // The number of that master key.
  static constexpr bool kReply = true;
  FIELDS(WrappedKeys, id, wrapped, plain, master)
};

}  // namespace encryption
