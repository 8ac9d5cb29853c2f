#include "mechanisms/core/local_store/engine/lsm_tree.h"

#include <algorithm>

#include "mechanisms/core/local_store/engine/metrics.h"

namespace storage {
namespace {

// RocksDB's defaults. Level 1 is as large as level 0.
constexpr std::size_t kLevel0Tables = 4, kLevelRatio = 10;

}  // namespace

LsmTree::Table::Table(const TreeContext& context, FileId file_id) : id(file_id) {
  const File& file = context.pager.peek(id);
  first = file.rows.at(0).key;
  last = file.rows.back().key;
  bytes = file.bytes();
  filter = KeyFilter(context.settings, file.rows.size());
  for (const Row& row : file.rows) filter.insert(row.key);
}

LsmTree::LsmTree(TreeContext& context, const Manifest& manifest)
    : levels_(std::max<std::size_t>(manifest.levels.size(), 1)) {
  for (std::size_t level = 0; level < manifest.levels.size(); ++level)
    for (const FileId id : manifest.levels[level]) levels_[level].emplace_back(context, id);
}

Value LsmTree::get(TreeContext& context, const std::string& key) const {
  if (const auto found = memtable_.find(key); found != memtable_.end()) return found->second;
  const Row* row = nullptr;
  auto level = levels_.begin();
  if (level0_filter_) {
    FilterStats uncounted;  // The formula does not hold for keys that have passed a filter already.
    row = level0_filter_->find(key, context.filter_stats,
                               [&] { return search(*level, key, context.pager, uncounted); });
    ++level;
  }
  for (; row == nullptr && level != levels_.end(); ++level)
    row = search(*level, key, context.pager, context.filter_stats);
  return row == nullptr ? std::nullopt : row->value;
}

const Row* LsmTree::search(const Level& level, const std::string& key, Pager& pager,
                           FilterStats& stats) {
  for (const Table& table : level) {
    if (!table.overlaps(key, key)) continue;
    const Row* const row = table.filter.find(key, stats, [&] {
      // A table's index is in memory, and leads to the one page that can have the key.
      const File& index = pager.peek(table.id);
      const std::size_t page = index.lower_bound(key) * pages_for(table.bytes) / index.rows.size();
      return pager.read(table.id, page).find(key);
    });
    if (row != nullptr) return row;
  }
  return nullptr;
}

void LsmTree::merge_level0_filters(const Settings& settings) {
  const Level& tables = levels_[0];
  level0_filter_.reset();
  if (settings.filter != FilterType::quotient || tables.size() < 2) return;
  level0_filter_ = tables[0].filter;
  for (std::size_t i = 1; i < tables.size(); ++i) level0_filter_->merge(tables[i].filter);
}

void LsmTree::checkpoint(TreeContext& context, core::Step& step) {
  add_tables(context, 0, std::exchange(memtable_, {}));
  commit(context.pager, step);
  for (std::size_t level = 0; level < levels_.size(); ++level) {
    while (needs_compaction(context.settings, level)) {
      compact(context, step, level);
      commit(context.pager, step);
    }
  }
  merge_level0_filters(context.settings);
  if (level0_filter_)
    step.log("merges the filters of " + core::counted(levels_[0].size(), "table"));
}

bool LsmTree::needs_compaction(const Settings& settings, std::size_t level) const {
  if (level == 0) return levels_[0].size() >= kLevel0Tables;
  std::size_t limit = kLevel0Tables * settings.log_size;
  for (std::size_t i = 1; i < level; ++i) limit *= kLevelRatio;
  std::size_t bytes = 0;
  for (const Table& table : levels_[level]) bytes += table.bytes;
  return bytes > limit;
}

// The one that rewrites the least of the next level for each of its own bytes.
LsmTree::Level::iterator LsmTree::cheapest_table(std::size_t level) {
  return std::ranges::min_element(levels_[level], {}, [&](const Table& table) {
    std::size_t rewritten = 0;
    for (const Table& below : levels_[level + 1])
      if (below.overlaps(table.first, table.last)) rewritten += below.bytes;
    return static_cast<double>(rewritten) / static_cast<double>(table.bytes);
  });
}

// All of level 0 or one table of another level, and then what that overlaps in the next level.
LsmTree::Level LsmTree::take_inputs(std::size_t level) {
  Level inputs;
  if (level == 0) {
    inputs.swap(levels_[0]);
  } else {
    const auto table = cheapest_table(level);
    inputs.push_back(std::move(*table));
    levels_[level].erase(table);
  }
  const std::string first = std::ranges::min_element(inputs, {}, &Table::first)->first;
  const std::string last = std::ranges::max_element(inputs, {}, &Table::last)->last;
  for (Table& table : std::exchange(levels_[level + 1], {}))
    (table.overlaps(first, last) ? inputs : levels_[level + 1]).push_back(std::move(table));
  return inputs;
}

void LsmTree::compact(TreeContext& context, core::Step& step, std::size_t level) {
  if (level + 1 == levels_.size()) levels_.emplace_back();
  Level inputs = take_inputs(level);
  if (inputs.size() == 1) return levels_[level + 1].push_back(std::move(inputs[0]));
  // Each table is one seek, and is then read in a row. The new tables are charged as writes.
  step.read_pages(inputs.size());
  step.count(kCompactions);
  SortedRows newest;
  for (const Table& table : inputs) {
    step.effort.read_bytes += table.bytes;
    File file = context.pager.remove(table.id);
    for (Row& row : file.rows) newest.try_emplace(std::move(row.key), std::move(row.value));
  }
  add_tables(context, level + 1, std::move(newest));
}

bool LsmTree::may_exist_from(std::size_t level, const std::string& key) const {
  for (; level < levels_.size(); ++level)
    for (const Table& table : levels_[level])
      if (table.overlaps(key, key)) return true;
  return false;
}

void LsmTree::add_tables(TreeContext& context, std::size_t level, SortedRows rows) {
  std::vector<File> files;
  std::size_t bytes = 0;  // Of the last file.
  for (auto& [key, value] : rows) {
    // Without its tombstone, an older value would come back.
    if (!value && (context.flaws.drop_tombstones_early || !may_exist_from(level, key))) continue;
    if (files.empty() || bytes >= context.settings.log_size) {
      files.emplace_back();
      bytes = 0;
    }
    files.back().rows.push_back({.key = key, .value = std::move(value)});
    bytes += files.back().rows.back().bytes();
  }
  for (File& file : files)
    levels_[level].emplace(levels_[level].begin(), context, context.pager.create(std::move(file)));
}

void LsmTree::commit(Pager& pager, core::Step& step) const {
  Manifest manifest{.engine = EngineType::lsm};
  for (const Level& level : levels_) {
    std::vector<FileId>& ids = manifest.levels.emplace_back();
    for (const Table& table : level) ids.push_back(table.id);
  }
  pager.commit(step, std::move(manifest));
}

void LsmTree::rebuild_filters(const TreeContext& context) {
  for (Level& level : levels_)
    for (Table& table : level) table = Table(context, table.id);
  merge_level0_filters(context.settings);
}

KeyValues LsmTree::scan(const Pager& pager) const {
  SortedRows newest = memtable_;
  for (const Level& level : levels_)
    for (const Table& table : level)
      for (const Row& row : pager.peek(table.id).rows) newest.try_emplace(row.key, row.value);
  KeyValues data;
  for (auto& [key, value] : newest)
    if (value) data.emplace_hint(data.end(), key, std::move(*value));
  return data;
}

std::vector<LevelSummary> LsmTree::summarize(const Pager& pager) const {
  std::vector<LevelSummary> summaries(levels_.size());
  for (std::size_t level = 0; level < levels_.size(); ++level)
    for (const Table& table : levels_[level]) summaries[level].add(table.id, pager.peek(table.id));
  summaries[0].has_merged_filter = level0_filter_.has_value();
  return summaries;
}

}  // namespace storage
