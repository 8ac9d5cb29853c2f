// What an editor has on its disk: a checkpoint, and the changes since.
#pragma once
#include "mechanisms/core/step.h"
#include "mechanisms/editing/editor/change_log.h"

namespace editing {

struct TextCheckpoint {
  ChangeLog log{};
  core::Bytes fugue{};
  Transformation transformation{};
  std::uint32_t next_counter{}, highest_counter{};
  FIELDS(TextCheckpoint, log, fugue, transformation, next_counter, highest_counter)
};

// All that one step has changed. A torn write must not keep a client's change without the server's
// repetition of it.
struct SaveEdits {
  std::vector<Change> changes{};
  LastWrite last_write{};
  FIELDS(SaveEdits, changes, last_write)
};

struct Durable {
  std::optional<TextCheckpoint> checkpoint;
  std::vector<Change> changes;
  LastWrite last_write;

  using Writes = core::Types<TextCheckpoint, SaveEdits>;
  void apply(const TextCheckpoint& write) {
    checkpoint = write;
    changes.clear();
  }
  void apply(const SaveEdits& write) {
    changes.insert(changes.end(), write.changes.begin(), write.changes.end());
    last_write = write.last_write;
  }
  void write_snapshot(core::Step& step) const {
    if (checkpoint) step.persist(*checkpoint);
    step.persist(SaveEdits{.changes = changes, .last_write = last_write});
  }
  friend bool operator==(const Durable&, const Durable&) = default;
};

}  // namespace editing
