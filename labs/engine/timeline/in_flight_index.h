// The fate of every message, and which messages were in flight at any time. Each send row stores
// how many rows later it ended. The set in flight is checkpointed periodically, and queries read
// forward from a checkpoint, skipping the stretches whose messages had all ended.
#pragma once
#include <vector>

#include "labs/engine/timeline/block_vector.h"
#include "labs/engine/timeline/chunk_cache.h"
#include "labs/engine/timeline/timeline.h"

namespace timeline {

class InFlightIndex {
 public:
  explicit InFlightIndex(ChunkCache& chunks) : chunks_(chunks) {}

  enum class DeliveryState : std::uint8_t { no_send, under_way, delivered, lost };
  enum class StateChange : std::uint8_t { nothing, lost, delivered, delivered_after_all };

  // Adds this many rows, none marked as a send yet.
  void add_rows(std::size_t rows) {
    fates_.append(rows, kNoSend);
    stretches_.resize(fates_.size() / kStretchRows + 1);
  }
  void on_send(std::size_t row, const record::Chunk& chunk);
  StateChange end(std::size_t row, std::size_t send_row, bool dropped);
  void maybe_checkpoint(std::size_t rows);  // Writes a checkpoint if one is due.

  DeliveryState delivery_state(std::size_t row) const;
  std::size_t end_row_of(std::size_t row) const;  // kNone: not ended yet, or not a send.
  // The words from `row` to the end of its block of 4,096, for sequential reading.
  const std::uint32_t* packed_states_from(std::size_t row) const {
    return fates_.contiguous_from(row);
  }
  static bool has_ended(std::uint32_t word) { return word > kUnderWay; }
  static bool is_send(std::uint32_t word) { return word != kNoSend; }
  static bool was_lost(std::uint32_t word) { return word > kUnderWay && (word & 1) != 0; }
  static std::size_t end_row_of(std::size_t row, std::uint32_t word) { return row + (word >> 1); }

  // Those that were sent before row `rows` and had not ended before it.
  std::vector<InFlightMessage> in_flight_at(std::size_t rows, std::size_t at_most) const;
  std::size_t count_at(std::size_t rows) const;
  std::size_t memory_usage() const;

 private:
  // For a send, the word is 2 * (rows until its end) + (it was a drop), or one of:
  static constexpr std::uint32_t kNoSend = 0, kUnderWay = 1;
  struct OpenSend {
    std::uint32_t send;
    core::NodeId from, to;
    record::NameId type;
    std::int64_t left;
  };
  struct Checkpoint {
    std::size_t row;
    // The sends before `row` that ended at or after it, or have not ended.
    std::vector<OpenSend> open;
  };
  // The sends among kStretchRows consecutive rows.
  struct Stretch {
    std::uint32_t under_way = 0;  // How many have not ended.
    std::uint32_t last_end = 0;   // The row at which the last of the others did.
  };
  static constexpr std::size_t kStretchRows = 512;
  bool has_flights(std::size_t row, std::size_t rows) const {
    const Stretch& stretch = stretches_[row / kStretchRows];
    return stretch.under_way > 0 || stretch.last_end >= rows;
  }
  void append_from_checkpoint(const Checkpoint& checkpoint, std::size_t rows, std::size_t at_most,
                              std::vector<InFlightMessage>& messages) const;
  void append_from_rows(std::size_t row, std::size_t rows, std::size_t at_most,
                        std::vector<InFlightMessage>& messages) const;
  OpenSend make_open_send(std::size_t row, const record::Chunk& chunk) const;
  void look_up_ends(std::vector<InFlightMessage>& messages) const;
  void add_to_checkpoints(const OpenSend& open, std::size_t from, std::size_t to);
  const Checkpoint* checkpoint_before(std::size_t rows) const;
  // Whether an earlier row is in flight before row `rows`. A row that is not a send has word 0, so
  // it ends immediately.
  static std::uint32_t is_in_flight(std::size_t row, std::uint32_t word, std::size_t rows) {
    return static_cast<std::uint32_t>(word == kUnderWay) |
           static_cast<std::uint32_t>((word >> 1) >= static_cast<std::uint32_t>(rows - row));
  }

  ChunkCache& chunks_;
  BlockVector<std::uint32_t> fates_;
  std::vector<Stretch> stretches_;
  std::vector<Checkpoint> checkpoints_;
  std::vector<OpenSend> since_;      // The sends since the last checkpoint.
  std::size_t in_flight_count_ = 0;  // The known number of messages in flight.
  std::size_t next_checkpoint_ = kSpacing;
  static constexpr std::size_t kSpacing = 4096;  // Minimum rows between checkpoints; more if needed
  static constexpr std::size_t kRowsPerOpen = 16;  // to keep them within 1.5 bytes per row.
};

}  // namespace timeline
