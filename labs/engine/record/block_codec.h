// Compresses consecutive events into one block of a run file, without loss.
//
// Events with the same kind, node, type and size form a series. Each field is stored as its
// difference from a prediction, in a column of variable-length integers, as in Gorilla (Pelkonen and
// others, 2015). Most differences are 0 or 1, and Zstandard compresses each column by itself.
//
//   row, id, time   from the previous event
//   stamp           from the previous event at the node
//   ref             none, the previous one, or the distance to the event's id or its series' last ref
//   value           from the previous event of the series
//   peer, body      as they are
#pragma once
#include <memory>
#include <vector>

#include "labs/engine/record/event.h"

namespace record {

// No block grows by more than this when it is unpacked, so a small file cannot fill the memory.
inline constexpr std::size_t kMaxExpansion = 64;

struct StoredEvent {
  std::int64_t row = 0;
  Event event{};
  core::BytesView body{};
};

class BlockEncoder {
 public:
  BlockEncoder();
  ~BlockEncoder();
  // The result is valid until the next call.
  core::BytesView encode(std::span<const StoredEvent> events);

 private:
  struct State;  // Kept to reuse its memory.
  std::unique_ptr<State> state_;
};

class BlockDecoder {
 public:
  BlockDecoder();
  ~BlockDecoder();
  // The result is valid until the next call. Throws core::Malformed unless the block has `count`
  // events. Whether they make sense is not checked.
  std::span<const StoredEvent> decode(core::BytesView block, std::size_t count);

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace record
