// Which timers were set at any point in time. Each timer records the row that ended it. The set of pending timers is checkpointed
// periodically; later ones are found in the rows.
#pragma once
#include <map>
#include <vector>

#include "labs/engine/timeline/blocks.h"
#include "labs/engine/timeline/chunks.h"
#include "labs/engine/timeline/timeline.h"

namespace timeline {

class Rings {
 public:
  Rings(Chunks& chunks, std::size_t nodes) : chunks_(chunks), set_(nodes) {}

  void read(const record::Chunk& chunk, std::size_t i);  // For an event that sets, cancels or fires a timer, or a crash.
  void look(std::size_t rows);                           // Writes a checkpoint if one is due.
  // Adds the timers pending after rows [0, rows) to their nodes' moments, earliest first.
  void at(std::size_t rows, std::vector<NodeMoment>& nodes) const;
  std::size_t memory() const;

 private:
  // A pending timer, and the arm event that set it.
  struct Set {
    core::NodeId node;
    std::uint32_t arm;
    Ring ring;
  };
  struct Checkpoint {
    std::size_t row, arms;  // How many rows and arm events precede it.
    std::vector<Set> set;
  };
  using Timers = std::map<std::pair<record::NameId, std::uint64_t>, Set>;  // By name and key.

  void arm(const record::Chunk& chunk, std::size_t i, std::uint32_t row);
  void rang(Timers& timers, record::NameId timer, double key, std::uint32_t row);
  void end(Timers& timers, Timers::iterator timer, std::uint32_t row);

  static constexpr std::uint32_t kStill = 0xffffffff;
  Chunks& chunks_;
  std::vector<Timers> set_;     // The pending timers after the last row read, by node.
  std::size_t count_ = 0;       // Of these.
  Blocks<std::uint32_t> ends_;  // Per arm event: the row that ended its timer, or kStill. For a cancel, its own row.
  std::vector<Checkpoint> checkpoints_;
  std::size_t next_look_ = kSpacing;
  static constexpr std::size_t kSpacing = 4096;    // Minimum rows between checkpoints; more if needed
  static constexpr std::size_t kRowsPerRing = 32;  // to keep them within 1.5 bytes per row.
};

}  // namespace timeline
