// A log-structured merge-tree (O'Neil and others, 1996) with leveled compaction, as in LevelDB and
// RocksDB. Writes collect in a memtable, which a checkpoint saves as a sorted table in level 0.
// Compaction merges tables into the next level, which is ten times as large. A write therefore reads
// nothing, but a lookup may search each table of level 0 and one of every other level.
//
// Compaction is not done in the background: the node waits for the disk, as in a write stall.
#pragma once
#include "mechanisms/core/local_store/engine/tree.h"

namespace storage {

class LsmTree {
 public:
  LsmTree(TreeContext& context, const Manifest& manifest);

  Value get(TreeContext& context, const std::string& key) const;
  void write(TreeContext&, const Row& row) { memtable_[row.key] = row.value; }
  void checkpoint(TreeContext& context, core::Step& step);
  void rebuild_filters(const TreeContext& context);
  KeyValues scan(const Pager& pager) const;
  std::vector<LevelSummary> summarize(const Pager& pager) const;
  friend bool operator==(const LsmTree&, const LsmTree&) = default;

 private:
  using SortedRows = std::map<std::string, Value>;  // A row without a value is a tombstone.
  // What stays in memory of a table.
  struct Table {
    Table(const TreeContext& context, FileId file_id);
    bool overlaps(const std::string& from, const std::string& to) const {
      return first <= to && from <= last;
    }
    friend bool operator==(const Table&, const Table&) = default;

    FileId id;
    std::string first, last;  // Keys.
    std::size_t bytes;
    KeyFilter filter;
  };
  using Level = std::vector<Table>;

  static const Row* search(const Level& level, const std::string& key, Pager& pager,
                           FilterStats& stats);
  void merge_level0_filters(const Settings& settings);
  bool needs_compaction(const Settings& settings, std::size_t level) const;
  Level::iterator cheapest_table(std::size_t level);
  Level take_inputs(std::size_t level);
  void compact(TreeContext& context, core::Step& step, std::size_t level);
  bool may_exist_from(std::size_t level, const std::string& key) const;
  void add_tables(TreeContext& context, std::size_t level, SortedRows rows);
  void commit(Pager& pager, core::Step& step) const;

  SortedRows memtable_;
  // A key's newer rows come before its older ones. The tables of level 0 may overlap, and those of
  // any other level do not.
  std::vector<Level> levels_;
  // The quotient filters of level 0 merged into one, so that one probe rules out all of its tables.
  std::optional<KeyFilter> level0_filter_;
};

}  // namespace storage
