// The settings of a storage engine, and the known bugs that can be switched on.
#pragma once
#include <array>

#include "mechanisms/core/settings.h"

namespace storage {

enum class EngineType : std::uint8_t { map, btree, lsm };
constexpr auto names(EngineType) { return std::array<std::string_view, 3>{"map", "btree", "lsm"}; }

enum class FilterType : std::uint8_t { none, bloom, counting, quotient };
constexpr auto names(FilterType) {
  return std::array<std::string_view, 4>{"none", "bloom", "counting", "quotient"};
}

// The sizes are far smaller than in production, so that a lab fills several levels in seconds.
struct Settings {
  EngineType engine = EngineType::map;
  std::uint32_t log_size = 8192;
  std::uint32_t cache = 8;
  FilterType filter = FilterType::none;
  std::uint32_t filter_bits = 10;
  FIELDS(Settings, engine, log_size, cache, filter, filter_bits)
  static constexpr std::array kDeclared{
      core::Setting{"engine", "", "", "",
                    "Where each node keeps its data: in a map in memory, or in a B+ tree or an LSM "
                    "tree on disk."},
      core::Setting{"log_size", "64", "16777216", "bytes",
                    "The engine takes a checkpoint when its log is this long. Also the size of an "
                    "LSM tree's tables."},
      core::Setting{"cache", "0", "1024", "pages",
                    "How many pages of 1 KiB stay in memory after a read."},
      core::Setting{"filter", "", "", "",
                    "A filter in memory that rules out missing keys without a disk read."},
      core::Setting{"filter_bits", "4", "32", "bits",
                    "The filter's size for each key. A counting filter has that many counters."}};
};

// Each is read at exactly one `if`.
struct Flaws {
  bool skip_log{}, truncate_log_early{}, drop_tombstones_early{};
  FIELDS(Flaws, skip_log, truncate_log_early, drop_tombstones_early)
  static constexpr bool kFlattenSettings = true;
  static constexpr std::array kDeclared{
      core::Setting{"skip_log", "", "", "",
                    "The storage engine keeps no log, so a crash loses all writes since its last "
                    "checkpoint."},
      core::Setting{"truncate_log_early", "", "", "",
                    "The storage engine empties its log before the checkpoint is on disk."},
      core::Setting{
          "drop_tombstones_early", "", "", "",
          "An LSM tree drops a tombstone while an older value of its key is still on disk."}};
};

}  // namespace storage
