// The table `blocks` of a run file. Each row holds compressed events (block_codec.h) of one chunk,
// and says where they begin and end. Rows of the run are missing only in gaps.
#pragma once
#include <functional>
#include <limits>
#include <optional>

#include "labs/engine/record/block_codec.h"
#include "labs/engine/record/run_file.h"

namespace record {

// Where an event is in its run.
struct Position {
  std::int64_t row = -1, id = 0, ns = 0;  // By default, before the first.

  static Position of(const StoredEvent& stored);
  core::Time time() const { return core::Time(core::Duration(ns)); }
  bool can_follow(const Position& earlier) const;
  bool operator==(const Position&) const = default;
};

struct BlockBounds {
  Position first, last;
  std::size_t events = 0;
};

// Its methods throw StoreError, or BadRun for a damaged block. A block is among the rows
// [begin, end) if its first event is.
class BlockTable {
 public:
  static constexpr std::int64_t kEnd = std::numeric_limits<std::int64_t>::max();
  static constexpr std::size_t kBodyBytes = 4u << 20;  // A block ends once it has this many.
  using Events = std::span<const StoredEvent>;

  explicit BlockTable(Database& db) : db_(db) {}

  void insert(Events events);
  void erase(std::int64_t begin, std::int64_t end);
  // The events are in order, and valid during the call.
  void read(std::int64_t begin, std::int64_t end, const std::function<void(Events)>& visit);
  void read_bounds(const std::function<void(const BlockBounds&)>& visit);
  Position last_position();
  Position position_at_or_before(std::int64_t row);

 private:
  void insert_block(Events events);
  std::optional<BlockBounds> block_at_or_before(std::int64_t row);

  Database& db_;
  BlockEncoder encoder_;
  BlockDecoder decoder_;
};

[[noreturn]] void throw_damaged_event(std::int64_t row, const std::string& why);

}  // namespace record
