// The settings and metrics of a store's ranges.
#pragma once
#include <array>
#include <string>

#include "mechanisms/core/metric.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/core/time.h"

namespace consensus {

struct RangeFlaws {
  bool split_keeps_keys{}, split_forgets_sessions{}, merge_without_freeze{}, moves_ignore_zones{};
  FIELDS(RangeFlaws, split_keeps_keys, split_forgets_sessions, merge_without_freeze,
         moves_ignore_zones)
  static constexpr std::array kDeclared{
      core::Setting{"split_keeps_keys", "", "", "",
                    "After a split, the old range keeps serving the keys it gave away."},
      core::Setting{"split_forgets_sessions", "", "", "",
                    "A new range does not know which requests were applied before the split."},
      core::Setting{"merge_without_freeze", "", "", "",
                    "A range keeps accepting writes while it is being merged into its neighbor."},
      core::Setting{"moves_ignore_zones", "", "", "",
                    "A copy moves to the emptiest node, even if its zone has another copy."}};
};

struct RangeSettings {
  static constexpr bool kFlattenSettings = true;
  std::uint32_t ranges = 4;
  std::uint32_t copies = 0;
  core::Duration rebalance_leaders{};
  core::Duration rebalance{};
  std::uint32_t split_load = 0;
  std::uint32_t split_keys = 0;
  std::uint32_t merge_load = 0;
  core::Duration replace_after{};
  RangeFlaws flaws;
  FIELDS(RangeSettings, ranges, copies, rebalance_leaders, rebalance, split_load, split_keys,
         merge_load, replace_after, flaws)
  static constexpr auto kDeclared = std::array{
      // Limits cost, not a data structure: every range sends its own heartbeats. Splits may go
      // beyond it.
      core::Setting{
          "ranges", "1", "1000", "ranges",
          "Initial number of key ranges, each with its own replicated log. Read at startup."},
      core::Setting{"copies", "0", "15", "nodes",
                    "How many nodes hold a copy of each range; 0: all. Read at startup."},
      core::Setting{
          "rebalance_leaders", "0", "1h", "",
          "How often nodes that lead more ranges than others transfer some leaderships; 0: never."},
      core::as_deferral(core::Setting{
          "rebalance", "0", "1h", "",
          "How often nodes exchange range reports, and split, merge and move ranges; 0: never."}),
      core::Setting{"split_load", "0", "1000000", "/s",
                    "A range with a higher request rate is split so that each half gets half the "
                    "load; 0: never."},
      core::as_reserve(
          core::Setting{"split_keys", "0", "1000000", "keys",
                        "A range with more keys than this is split in the middle; 0: never."}),
      core::Setting{
          "merge_load", "0", "1000000", "/s",
          "Adjacent ranges whose combined request rate stays below this are merged; 0: never."},
      core::Setting{"replace_after", "0", "24h", "",
                    "When a node has been silent for this long, its copies are replaced on other "
                    "nodes; 0: never."}};
  std::string conflict() const {
    if (copies != 0 && rebalance == core::Duration{})
      return "`copies` requires nodes to exchange range reports: set `rebalance`";
    if (merge_load != 0 && split_load != 0 && merge_load * std::uint64_t{2} > split_load)
      return "with `merge_load` above half of `split_load`, ranges would be split and merged "
             "forever";
    if (replace_after != core::Duration{} && replace_after < 2 * rebalance)
      return "nodes report only once per `rebalance`: set `replace_after` to at least twice that";
    return "";
  }
};

namespace metrics {
inline constexpr core::Metric kRangesLed{"store_ranges_led", core::Metric::Kind::gauge, "ranges",
                                         "Ranges that this node leads."};
inline constexpr core::Metric kRangeCopies{"store_range_copies", core::Metric::Kind::gauge,
                                           "ranges", "Ranges of which this node has a copy."};
inline constexpr core::Metric kSplits{"store_splits_total", core::Metric::Kind::counter, "ranges",
                                      "Ranges that were split."};
inline constexpr core::Metric kMerges{"store_merges_total", core::Metric::Kind::counter, "ranges",
                                      "Ranges that were merged into their left neighbor."};
inline constexpr core::Metric kMoves{"store_moves_total", core::Metric::Kind::counter, "copies",
                                     "Copies that were ordered to move to another node."};
}  // namespace metrics
inline constexpr std::array kRangeMetrics{&metrics::kRangesLed, &metrics::kRangeCopies,
                                          &metrics::kSplits, &metrics::kMerges, &metrics::kMoves};

}  // namespace consensus
