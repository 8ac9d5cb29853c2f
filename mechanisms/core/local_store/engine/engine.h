// A storage engine: keys and values on one node's disk, for its local store. A write is appended
// to the write-ahead log, and changes the tree only in memory. When the log is long enough, a
// checkpoint saves the tree and empties the log. A restart opens the last checkpoint, and replays the
// log. Every page that is read from disk holds up the node.
//
// Read durable.h first, then b_tree.h and lsm_tree.h.
//
// Guarantees, provided that the disk does not lose synced writes:
//   1. A lookup returns the last value written. The local store checks this.
//   2. A crash at any write, even within a checkpoint, a compaction or a change of engine, loses
//      nothing that an earlier step wrote.
//
// With `engine = map` it is off, and the store keeps its data as it does without an engine.
#pragma once
#include <variant>

#include "mechanisms/core/local_store/engine/b_tree.h"
#include "mechanisms/core/local_store/engine/lsm_tree.h"
#include "mechanisms/core/local_store/engine/metrics.h"

namespace storage {

class Engine {
 public:
  explicit Engine(Durable durable = {});
  // When the node starts, and when its settings change. A new type of tree is filled from `data`.
  void configure(core::Step& step, const Settings& settings, const KeyValues& data,
                 Flaws flaws = {});
  bool is_on() const { return tree_.has_value(); }

  // These two require that it is on.
  Value get(core::Step& step, const std::string& key);
  KeyValues scan() const;
  // These two do nothing while it is off.
  void write(core::Step& step, const Row& row);
  void replace_all(core::Step& step, const KeyValues& data);

  std::uint64_t checkpoint_count() const { return checkpoints_; }
  std::optional<EngineInsides> insides() const;
  friend bool operator==(const Engine&, const Engine&) = default;

 private:
  // What the ratios in metrics.h are computed from.
  struct Totals {
    std::uint64_t lookups = 0, pages_read = 0;
    std::uint64_t data_bytes = 0, pages_written = 0;
    friend bool operator==(const Totals&, const Totals&) = default;
  };

  void open_tree(const Manifest& manifest);
  void finish_recovery(core::Step& step);
  void change_tree(core::Step& step, const KeyValues& data);
  void apply(const Row& row);
  void checkpoint(core::Step& step);
  void summarize_levels();
  core::Duration wait_for_pages(core::Step& step, std::uint64_t pages) const;

  TreeContext context_;
  std::optional<std::variant<BTree, LsmTree>> tree_;
  bool has_started_ = false;
  std::size_t unsaved_bytes_ = 0;  // Written since the last checkpoint.
  std::uint64_t checkpoints_ = 0;
  Totals totals_;
  EngineInsides shown_;
};

}  // namespace storage
