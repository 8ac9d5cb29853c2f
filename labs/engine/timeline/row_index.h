// Finds rows by time or event id, and counts a node's events. It indexes small blocks of rows, so
// only the ends of a range are read from the recording, and for a long range not even those.
#pragma once
#include <vector>

#include "labs/engine/timeline/block_vector.h"
#include "labs/engine/timeline/chunk_cache.h"
#include "labs/engine/timeline/time_buckets.h"

namespace timeline {

class RowIndex {
 public:
  RowIndex(ChunkCache& chunks, std::size_t nodes);

  // Positions in the chunk.
  void add_rows(const record::Chunk& chunk, std::size_t begin, std::size_t end);
  std::size_t count() const { return count_; }
  core::Time end() const { return time_from_nanos(last_); }
  std::size_t first_at_or_after(std::int64_t at) const;  // count(): none.
  // Rows [0, after) happened up to and including `at`.
  std::size_t first_row_after(core::Time at) const;
  std::size_t row_of(std::uint64_t event_id) const;  // Timeline's kNone: not recorded.
  void event_counts(const TimeBuckets& parts, core::NodeId node,
                    std::vector<std::uint32_t>& out) const;
  std::size_t memory_usage() const;

 private:
  static constexpr std::size_t kBlock = 128;  // Divides kChunkRows.
  struct Block {
    std::int64_t at;  // The time of its first row.
    std::uint64_t id;
  };
  std::size_t find_in_block(std::size_t block, std::int64_t at) const;
  void count_rows(const TimeBuckets& parts, core::NodeId node, std::size_t begin, std::size_t end,
                  std::vector<std::uint32_t>& out) const;
  double estimate_rows_before(core::NodeId node, std::int64_t at) const;
  std::size_t rows_before_block(std::size_t count_block, core::NodeId node) const;

  ChunkCache& chunks_;
  std::size_t nodes_;
  std::size_t rows_per_count_;  // A multiple of kBlock, chosen to cost about a byte per row.
  std::size_t count_ = 0;
  std::int64_t last_ = 0;
  std::uint64_t last_id_ = 0;
  BlockVector<Block> blocks_;
  // Per count block and node (kNobody first): the rows before it.
  BlockVector<std::uint32_t> counts_;
  std::vector<std::uint32_t> running_;  // The running totals.
};

}  // namespace timeline
