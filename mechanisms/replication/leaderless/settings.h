// The settings of a node in a leaderless cluster, and the known bugs that can be switched on.
#pragma once
#include <array>

#include "mechanisms/core/settings.h"
#include "mechanisms/core/time.h"

namespace leaderless {

// Which nodes count towards W and R (section 4.6).
enum class QuorumMode : std::uint8_t {
  strict,  // Only the key's N replicas.
  sloppy,  // The first N nodes that respond, replicas or not.
  local,   // A majority of the key's replicas in the coordinator's region, whatever R and W are.
};
constexpr auto names(QuorumMode) {
  return std::array<std::string_view, 3>{"strict", "sloppy", "local"};
}

// How concurrent writes are resolved.
enum class ConflictResolution : std::uint8_t {
  siblings,  // All are kept, and the client merges them.
  newest,    // Last write wins: the latest stamp, by the coordinators' clocks, is kept.
};
constexpr auto names(ConflictResolution) {
  return std::array<std::string_view, 2>{"siblings", "newest"};
}

// Which node coordinates a request.
enum class CoordinatorPolicy : std::uint8_t {
  owners,  // A replica of the key. Other nodes forward the request to one (section 5).
  any,     // The node that received it, as in Cassandra. If it is not a replica, all N are remote.
};
constexpr auto names(CoordinatorPolicy) {
  return std::array<std::string_view, 2>{"keepers", "any"};
}

// Known bugs, each read at exactly one `if`. A test shows for each that an invariant catches it.
struct Flaws {
  bool forget_hints{};
  bool drop_siblings{};
  bool merge_by_clock{};
  bool count_hint_as_w{};
  bool stale_context{};
  bool leave_at_once{};
  bool collect_at_once{};
  bool count_remote_as_local{};
  bool ring_ignores_zones{};
  FIELDS(Flaws, forget_hints, drop_siblings, merge_by_clock, count_hint_as_w, stale_context,
         leave_at_once, collect_at_once, count_remote_as_local, ring_ignores_zones)
  static constexpr auto kDeclared = std::array{
      core::Setting{"forget_hints", "", "", "",
                    "Hints are kept only in memory, so a stand-in loses them when it crashes."},
      core::Setting{"drop_siblings", "", "", "", "Keeps only one of several concurrent versions."},
      core::Setting{"merge_by_clock", "", "", "",
                    "Claims to keep siblings, but keeps only the write with the latest timestamp."},
      core::Setting{"count_hint_as_w", "", "", "",
                    "Counts hints on stand-ins towards W, even with a strict quorum."},
      core::Setting{"stale_context", "", "", "",
                    "Answers a read with one sibling but the context of all, so the next write "
                    "replaces values its client never saw."},
      core::Setting{"leave_at_once", "", "", "",
                    "A node that leaves, or loses keys to other nodes, discards its data without "
                    "handing it over."},
      core::Setting{"collect_at_once", "", "", "",
                    "Removes a tombstone immediately, so a replica that missed the delete brings "
                    "the value back."},
      core::Setting{"count_remote_as_local", "", "", "",
                    "Counts answers from other regions towards a local quorum."},
      core::Setting{"ring_ignores_zones", "", "", "",
                    "Stores a key on the next N nodes of the ring, even if they share a zone."}};
};

struct Settings {
  std::uint32_t n = 3, r = 2, w = 2;
  QuorumMode quorum = QuorumMode::sloppy;
  ConflictResolution conflicts = ConflictResolution::siblings;
  CoordinatorPolicy coordinators = CoordinatorPolicy::owners;
  std::uint32_t virtual_nodes = 8;
  std::uint32_t members = 0;
  core::Duration timeout = std::chrono::milliseconds(100);
  core::Duration suspect = std::chrono::milliseconds(500);
  core::Duration max_suspect = std::chrono::seconds(10);
  bool hinted_handoff = true;
  core::Duration hint_expiry = std::chrono::hours(3);
  core::Duration handoff_every = std::chrono::seconds(1);
  double read_repair = 1;
  core::Duration anti_entropy_every{};
  core::Duration gossip_every = std::chrono::seconds(1);
  core::Duration tombstone_grace = std::chrono::hours(240);
  bool any_quorum = false;
  Flaws flaws;
  FIELDS(Settings, n, r, w, quorum, conflicts, coordinators, virtual_nodes, members, timeout,
         suspect, max_suspect, hinted_handoff, hint_expiry, handoff_every, read_repair,
         anti_entropy_every, gossip_every, tombstone_grace, any_quorum, flaws)
  static constexpr auto kDeclared = std::array{
      core::Setting{"n", "1", "100", "nodes", "How many nodes store each key."},
      core::Setting{"r", "1", "100", "nodes",
                    "How many replicas must respond before a read returns."},
      core::Setting{"w", "1", "100", "nodes",
                    "How many replicas must have a write before it is acknowledged."},
      core::Setting{"quorum", "", "", "",
                    "Whether other nodes may stand in for unresponsive replicas. local: a majority "
                    "of the replicas in the nearest region is enough."},
      core::Setting{"conflicts", "", "", "", "How concurrent writes are resolved."},
      core::Setting{"coordinators", "", "", "",
                    "Whether a node that does not store a key forwards its requests to a replica, "
                    "or coordinates them itself."},
      core::Setting{"virtual_nodes", "1", "1024", "points",
                    "How many points each node has on the ring. Read at startup."},
      core::Setting{
          "members", "0", "1000", "nodes",
          "How many nodes are on the ring initially; the rest stand by. 0: all. Read at startup."},
      core::Setting{"timeout", "1ms", "1h", "",
                    "How long a coordinator waits for a node before it suspects it.", "1s"},
      core::Setting{
          "suspect", "1ms", "1h", "",
          "How long a suspected node is skipped; doubles each time it still does not respond."},
      core::Setting{"max_suspect", "1ms", "24h", "",
                    "The longest time that a suspected node is skipped."},
      core::Setting{
          "hinted_handoff", "", "", "",
          "Another node stores writes for an unresponsive replica and hands them over later."},
      core::Setting{"hint_expiry", "1ms", "8760h", "",
                    "A hint is discarded if its target node has not returned within this time."},
      core::Setting{"handoff_every", "1ms", "24h", "",
                    "How often hints are offered to their target nodes again."},
      core::Setting{"read_repair", "0", "1", "",
                    "Probability that a read updates the replicas that returned stale data."},
      core::as_period(
          core::Setting{"anti_entropy_every", "0", "24h", "",
                        "How often a node compares hash trees with a random peer; 0: never."}),
      core::Setting{"gossip_every", "1ms", "24h", "",
                    "How often a node tells a random peer which nodes have joined and left."},
      core::Setting{"tombstone_grace", "0", "8760h", "",
                    "Minimum age of a tombstone before it can be removed, once all replicas of the "
                    "key have it."},
      core::Setting{"any_quorum", "", "", "",
                    "Allow values of R and W that can never be reached, to see what happens."}};

  std::string check_node_count(std::size_t nodes) const {
    const std::uint32_t needed = r > w ? r : w;
    if (any_quorum || needed <= nodes) return "";
    return "R = " + core::text(r) + " and W = " + core::text(w) + " need at least " +
           core::text(needed) + " nodes";
  }
  std::string conflict() const {
    if (quorum == QuorumMode::sloppy && !hinted_handoff)
      return "a sloppy quorum needs hinted_handoff: without it, writes stored on stand-ins would "
             "never reach their replicas";
    if (coordinators == CoordinatorPolicy::any && conflicts != ConflictResolution::newest)
      return "a coordinator that does not store the key cannot number its writes for siblings: "
             "coordinators = any needs "
             "conflicts = newest";
    if (suspect > max_suspect) return "suspect must not be longer than max_suspect";
    if (tombstone_grace < hint_expiry)
      return "tombstone_grace must not be shorter than hint_expiry: a hint could bring back a "
             "value after its tombstone is "
             "removed";
    if (any_quorum) return "";
    if (w > n)
      return "W = " + core::text(w) + " acknowledgements can never come from N = " + core::text(n) +
             " nodes";
    if (r > n)
      return "R = " + core::text(r) + " answers can never come from N = " + core::text(n) +
             " nodes";
    return "";
  }
};

}  // namespace leaderless
