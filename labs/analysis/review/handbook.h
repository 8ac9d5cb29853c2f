// What the review knows about mechanisms beyond their descriptors. It is data, so that no code here
// names a kind: see labs/course/design/review.toml.
#pragma once
#include "labs/analysis/review/report.h"
#include "mechanisms/core/roster.h"

namespace review {

struct Remedy {
  enum class Action : std::uint8_t {
    none,
    spare,
    replicate,
    become,
    spread_zones,
    spread_regions,
    add_nodes,
    add_shards,
    add_workers,
    put_in_front,
    put_behind,
    remove
  };
  std::vector<Weakness::Type> cures;
  std::vector<std::string> kinds;  // Of the groups that it applies to. Empty: all.
  bool is_across_regions = false;  // It applies only to a group with several places.
  std::string title;
  core::SettingValues settings;  // For the group,
  core::SettingValues callers;   // and for the connections to it.
  Action action{};
  std::string kind;       // What the action brings in,
  std::size_t nodes = 0;  // and the fewest nodes that it leaves.
};
constexpr auto names(Remedy::Action) {
  return std::array<std::string_view, 12>{
      "none",      "spare",      "replicate",   "become",       "spread zones", "spread regions",
      "add nodes", "add shards", "add workers", "put in front", "put behind",   "remove"};
}

struct Handbook {
  struct {
    std::vector<std::string> detection;
  } metrics;
  struct {
    std::string read_share, key_count, value_size;  // Settings,
    std::string weights;                            // and the prefix of some.
    core::SettingValues steady, own_mix, connections, traceable, uncached;
    std::string more_writes, no_more_writes;  // Commands.
    std::vector<core::SettingValues> contention;
    core::SettingValues no_contention, statements, transactions;
  } users;
  std::vector<Remedy> remedies;
};
const Handbook& handbook();

}  // namespace review
