// A value has a size apart from its bytes, so that a video costs what it should without being held.
// A large one ends with a mark that says how much is left out: `3.1.17<4999985B>`.
//
// The mark is part of the value. It therefore survives whatever a protocol does with its values
// (batches, log entries, snapshots), and the world finds it in any message or durable write.
#pragma once
#include <cstdint>
#include <string>
#include <string_view>

#include "mechanisms/core/codec.h"

namespace core {

inline constexpr std::uint64_t kMaxHeldValue = 64 << 10;

// Makes it this long, unless it is longer: with dashes up to kMaxHeldValue, and beyond with a mark.
std::string padded_value(std::string value, std::uint64_t size);

// What all the marks in these bytes stand for.
std::uint64_t unheld_size(std::string_view bytes);
inline std::uint64_t unheld_size(BytesView bytes) {
  return unheld_size(std::string_view(reinterpret_cast<const char*>(bytes.data()), bytes.size()));
}
inline std::uint64_t full_size(std::string_view bytes) { return bytes.size() + unheld_size(bytes); }
inline std::uint64_t full_size(BytesView bytes) { return bytes.size() + unheld_size(bytes); }

// For what changes a value beyond recognition, such as a cipher. Empty for 0 bytes.
std::string size_mark(std::uint64_t unheld);
std::string_view without_last_mark(std::string_view value);

}  // namespace core
