// Message counts by type and link: counted per block of rows, with cumulative sums every few
// blocks.
#pragma once
#include <vector>

#include "labs/engine/timeline/chunk_cache.h"
#include "labs/engine/timeline/in_flight_index.h"
#include "labs/engine/timeline/key_interner.h"
#include "labs/engine/timeline/timeline.h"

namespace timeline {

class TrafficIndex {
 public:
  static constexpr std::size_t kBlock = record::kChunkRows;

  TrafficIndex(ChunkCache& chunks, const InFlightIndex& flights, std::size_t nodes)
      : chunks_(chunks), flights_(flights), nodes_(nodes) {}

  void on_send(std::size_t row, const record::Chunk& chunk);
  void adjust_lost(std::size_t send_row, int more);  // -1 reverses an earlier call.
  void advance_to(std::size_t rows);                 // No more sends come before this row.

  // For the messages sent in rows [begin, end).
  std::vector<LinkTraffic> traffic_between(std::size_t begin, std::size_t end) const;
  // Whether visit(from, to) is true for any link used by a message sent in a block. Blocks are
  // numbered from 0; the last may be partial.
  template <class Visit>
  bool any_link_in_block(std::size_t block, const Visit& visit) const {
    if (block >= blocks_.size()) return true;
    for (const Count& count : blocks_[block])
      if (count.sent > count.lost && visit(sender_of(count.kind), receiver_of(count.kind)))
        return true;
    return false;
  }
  std::size_t memory_usage() const;

 private:
  struct Count {
    std::uint32_t kind;                       // Its number in kinds_.
    std::uint16_t sent, lost, again, failed;  // A block's row count fits in this type.
  };
  struct Sum {
    std::uint64_t sent = 0, lost = 0, again = 0, failed = 0;
    template <class Counted>
    void operator+=(const Counted& more) {
      sent += more.sent;
      lost += more.lost;
      again += more.again;
      failed += more.failed;
    }
    void operator-=(const Sum& less) {
      sent -= less.sent;
      lost -= less.lost;
      again -= less.again;
      failed -= less.failed;
    }
  };
  static constexpr std::size_t kBlocksPerSum = 16;

  std::uint32_t flow_id(const record::Chunk& chunk, std::size_t i) const;
  bool is_countable(const record::Chunk& chunk, std::size_t i) const;
  static std::uint64_t pack_key(core::NodeId from, core::NodeId to, record::NameId type) {
    return std::uint64_t{from} << 48 | std::uint64_t{to} << 32 | type;
  }
  core::NodeId sender_of(std::uint32_t kind) const {
    return static_cast<core::NodeId>(kinds_.key(kind) >> 48);
  }
  core::NodeId receiver_of(std::uint32_t kind) const {
    return static_cast<core::NodeId>(kinds_.key(kind) >> 32 & 0xffff);
  }
  record::NameId type_of(std::uint32_t kind) const {
    return static_cast<record::NameId>(kinds_.key(kind));
  }
  void close_block();
  const std::vector<std::uint32_t>& sorted_flow_ids() const;
  void sum_rows(std::size_t begin, std::size_t end, std::vector<Sum>& sums) const;
  void sum_blocks(std::size_t begin, std::size_t end, std::vector<Sum>& sums) const;

  ChunkCache& chunks_;
  const InFlightIndex& flights_;
  std::size_t nodes_;                          // At most 65,535.
  KeyInterner kinds_;                          // Numbers each (from, to, type).
  mutable std::vector<std::uint32_t> by_key_;  // Their numbers in key order, as of the last query.
  std::vector<Count> open_counts_;             // For the current partial block, by kind.
  std::vector<std::uint32_t> active_flows_;    // The kinds with a non-zero count.
  std::vector<Sum> running_sums_;              // For all blocks including the current one, by kind.
  std::vector<std::vector<Count>> blocks_;     // The full ones, by kind.
  std::vector<std::vector<Sum>> sums_{{}};  // sums_[k]: of blocks [0, k * kBlocksPerSum), by kind.
};

}  // namespace timeline
