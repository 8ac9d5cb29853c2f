// Settings, known bugs and metrics of an indexed table.
#pragma once
#include <array>

#include "mechanisms/core/metric.h"
#include "mechanisms/core/settings.h"

namespace indexes {

enum class IndexType : std::uint8_t {
  none,   // A find reads every row of every shard.
  local,  // Each shard indexes its own rows. A write stays on one shard, and a find asks all.
  // Sharded by value. A find asks one shard, and a write is a transaction over up to three.
  global,
  global_async,  // The same, updated after the write was acknowledged. Finds may be stale.
};
constexpr auto names(IndexType) {
  return std::array<std::string_view, 4>{"none", "local", "global", "global-async"};
}

struct Flaws {
  bool keep_old_entry{}, skip_locks{}, ignore_versions{};
  FIELDS(Flaws, keep_old_entry, skip_locks, ignore_versions)
  static constexpr std::array kDeclared{
      core::Setting{"keep_old_entry", "", "", "",
                    "An update adds the row's new index entry and leaves the old one."},
      core::Setting{"skip_locks", "", "", "",
                    "Commits a row before its entries in the global index are locked."},
      core::Setting{"ignore_versions", "", "", "",
                    "Applies index updates in the order in which they arrive."}};
};

struct Settings {
  IndexType index = IndexType::local;
  std::uint32_t rows = 200;
  std::uint32_t values = 20;
  core::Distribution read_cost = std::chrono::microseconds(100);
  core::Duration lag = std::chrono::milliseconds(100);
  core::Duration resend = std::chrono::milliseconds(100);
  Flaws flaws;
  FIELDS(Settings, index, rows, values, read_cost, lag, resend, flaws)
  static constexpr bool kFlattenSettings = true;  // Also as a replicated shard.
  static constexpr std::array kDeclared{
      core::Setting{"index", "", "", "",
                    "The index on values: none, one per shard, or one that is itself sharded by "
                    "value and updated with the row or later."},
      core::Setting{"rows", "0", "100000", "rows",
                    "A new table has the rows r1, r2, .. Read at the start."},
      core::Setting{"values", "1", "100000", "values",
                    "They have the values v1, v2, .. in turn. Read at the start."},
      core::Setting{"read_cost", "0", "1s", "",
                    "How long a find takes for each row, entry or tree level that it reads."},
      core::Setting{"lag", "0", "1m", "",
                    "How long after a write an asynchronous index is updated."},
      core::Setting{
          "resend", "1ms", "1m", "",
          "How long a shard waits for an acknowledgement before it repeats an index update.",
          "1s"}};
};

namespace metrics {
using Kind = core::Metric::Kind;
using core::BetterDirection;
inline constexpr core::Metric kRead{"index_reads_total", Kind::counter, "",
                                    "Rows, entries and tree levels that finds have read.",
                                    BetterDirection::lower};
inline constexpr core::Metric kWritten{"index_entries_written_total", Kind::counter, "entries",
                                       "Index entries that were added, locked or removed.",
                                       BetterDirection::lower};
inline constexpr core::Metric kBacklog{"index_backlog", Kind::gauge, "entries",
                                       "Updates that the global index has not acknowledged.",
                                       BetterDirection::lower};
inline constexpr core::Metric kCorrupt{"index_corrupt_entries",
                                       Kind::gauge,
                                       "entries",
                                       "Entries that the last check found missing from the tree.",
                                       BetterDirection::lower,
                                       "",
                                       "index corrupt: % missing"};
inline constexpr core::Metric kFindTime{"index_find_ms", Kind::timing, "ms",
                                        "How long a find took.", BetterDirection::lower};
inline constexpr core::Metric kWriteTime{"index_write_ms", Kind::timing, "ms",
                                         "How long a write took.", BetterDirection::lower};
inline constexpr core::Metric kMissed{
    "index_missed_total",
    Kind::counter,
    "finds",
    "Finds that missed the row which the client had just written.",
    BetterDirection::lower,
    "",
    "misses its own writes: %"};
}  // namespace metrics

}  // namespace indexes
