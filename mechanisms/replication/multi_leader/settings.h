// The settings of a multi-leader store. All of them can be changed while it runs.
#pragma once
#include "mechanisms/core/settings.h"
#include "mechanisms/replication/multi_leader/merge_rule.h"

namespace multi_leader {

// Kleppmann: Designing Data-Intensive Applications, 2017, chapter 5.
enum class Topology : std::uint8_t {
  all_to_all,
  ring,  // Each node passes updates on to the next.
  star,  // The first node passes them on to all others.
};
constexpr auto names(Topology) {
  return std::array<std::string_view, 3>{"all_to_all", "ring", "star"};
}

// See crdt/map.h.
enum class Shipping : std::uint8_t { deltas, operations, states };
constexpr auto names(Shipping) {
  return std::array<std::string_view, 3>{"deltas", "operations", "states"};
}

struct Flaws {
  bool apply_duplicates = false;
  bool ignore_causes = false;
  bool collect_early = false;
  bool ignore_session = false;
  FIELDS(Flaws, apply_duplicates, ignore_causes, collect_early, ignore_session)
  static constexpr auto kDeclared = std::array{
      core::Setting{
          "apply_duplicates", "", "", "",
          "An update that arrives twice is applied twice. Deltas bear that; operations do not."},
      core::Setting{"ignore_causes", "", "", "",
                    "An operation is applied before the updates that it depends on."},
      core::Setting{"collect_early", "", "", "",
                    "A tombstone is dropped while an older write may still arrive."},
      core::Setting{"ignore_session", "", "", "",
                    "A node serves a user although it lacks updates that the user has seen."}};
};

struct Settings {
  MergeRule merge = MergeRule::crdt;
  Topology topology = Topology::all_to_all;
  bool causal = false;
  Shipping ship = Shipping::deltas;
  core::Duration sync_every = std::chrono::milliseconds(250);
  std::uint32_t log_bytes = 1 << 20;
  Flaws flaws;
  FIELDS(Settings, merge, topology, causal, ship, sync_every, log_bytes, flaws)
  static constexpr auto kDeclared = std::array{
      core::Setting{"merge", "", "", "",
                    "Concurrent writes: the newest wins, all stay, their words are united, or "
                    "counters and sets merge."},
      core::Setting{"topology", "", "", "",
                    "Who sends updates to whom. The first node is a star's hub."},
      core::Setting{"causal", "", "", "",
                    "An update waits for all updates that its origin had applied before it."},
      core::Setting{"ship", "", "", "",
                    "Send each change or each operation at once, or the whole state at each sync."},
      core::as_deferral(
          core::Setting{"sync_every", "1ms", "1h", "",
                        "How often a node offers its neighbors the updates that they lack."}),
      core::Setting{
          "log_bytes", "0", "8388608", "bytes",
          "Updates kept for nodes that lack them. One that is further behind gets the state."}};
};

}  // namespace multi_leader
