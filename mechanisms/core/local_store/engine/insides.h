// What a storage engine shows of itself.
#pragma once
#include "mechanisms/core/local_store/engine/durable.h"
#include "mechanisms/core/picture.h"

namespace storage {

struct FilterStats {
  std::uint64_t misses{};           // A filter was asked for a key that is not behind it,
  std::uint64_t false_positives{};  // and let it pass.
  double expected{};                // The false positives that its formula predicts.
  FIELDS(FilterStats, misses, false_positives, expected)
  double measured_error() const { return share_of(static_cast<double>(false_positives)); }
  double expected_error() const { return share_of(expected); }
  double share_of(double count) const {
    return misses == 0 ? 0 : count / static_cast<double>(misses);
  }
};

// One level of a tree, as of the last checkpoint.
struct LevelSummary {
  static constexpr std::size_t kFilesShown = 4;
  std::uint64_t files{};
  std::vector<std::pair<FileId, std::uint64_t>> first{};  // With the number of their keys.
  bool has_merged_filter{};
  FIELDS(LevelSummary, files, first, has_merged_filter)
  void add(FileId id, const File& file) {
    if (++files <= kFilesShown) first.emplace_back(id, file.rows.size());
  }
};

struct EngineInsides {
  EngineType engine{};
  std::uint64_t unsaved{};   // Writes that are in no file yet.
  std::uint64_t logged{};    // Writes in the log.
  std::uint64_t replayed{};  // From the log, when the node started.
  std::vector<LevelSummary> levels{};
  FilterType filter{};
  FilterStats filter_stats{};
  FIELDS(EngineInsides, engine, unsaved, logged, replayed, levels, filter, filter_stats)
  void add_to(core::Picture& picture) const;
};

}  // namespace storage
