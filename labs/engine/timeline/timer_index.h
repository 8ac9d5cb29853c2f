// Which timers were set at any point in time. Each timer records the row that ended it. The set of
// pending timers is checkpointed periodically; later ones are found in the rows.
#pragma once
#include <map>
#include <vector>

#include "labs/engine/timeline/block_vector.h"
#include "labs/engine/timeline/chunk_cache.h"
#include "labs/engine/timeline/timeline.h"

namespace timeline {

class TimerIndex {
 public:
  TimerIndex(ChunkCache& chunks, std::size_t nodes) : chunks_(chunks), set_(nodes) {}

  // For an event that sets, cancels or fires a timer, or a crash.
  void on_timer_event(const record::Chunk& chunk, std::size_t i);
  void maybe_checkpoint(std::size_t rows);  // Writes a checkpoint if one is due.
  // Adds the timers pending after rows [0, rows) to their nodes' moments, earliest first.
  void fill_pending_timers(std::size_t rows, std::vector<NodeSnapshot>& nodes) const;
  std::size_t memory_usage() const;

 private:
  // A pending timer, and the arm event that set it.
  struct TimerEntry {
    core::NodeId node;
    std::uint32_t arm;
    PendingTimer ring;
  };
  struct Checkpoint {
    std::size_t row, arms;  // How many rows and arm events precede it.
    std::vector<TimerEntry> set;
  };
  // By name and key.
  using TimerMap = std::map<std::pair<record::NameId, std::uint64_t>, TimerEntry>;

  void on_timer_set(const record::Chunk& chunk, std::size_t i, std::uint32_t row);
  void on_timer_fired(TimerMap& timers, record::NameId timer, double key, std::uint32_t row);
  void end(TimerMap& timers, TimerMap::iterator timer, std::uint32_t row);

  static constexpr std::uint32_t kStill = 0xffffffff;
  ChunkCache& chunks_;
  std::vector<TimerMap> set_;  // The pending timers after the last row read, by node.
  std::size_t count_ = 0;      // Of these.
  // Per arm event: the row that ended its timer, or kStill. For a cancel, its own row.
  BlockVector<std::uint32_t> ends_;
  std::vector<Checkpoint> checkpoints_;
  std::size_t next_checkpoint_ = kSpacing;
  static constexpr std::size_t kSpacing = 4096;  // Minimum rows between checkpoints; more if needed
  static constexpr std::size_t kRowsPerRing = 32;  // to keep them within 1.5 bytes per row.
};

}  // namespace timeline
