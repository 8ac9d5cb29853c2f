// The work in progress on a node of a leaderless cluster, and the state it exposes for display.
#pragma once
#include <algorithm>
#include <array>
#include <map>
#include <string_view>
#include <vector>

#include "mechanisms/core/picture.h"
#include "mechanisms/partitioning/owners.h"
#include "mechanisms/replication/leaderless/durable.h"

namespace leaderless {

enum class Alarm : std::uint8_t {
  operation,  // An operation timed out before all nodes responded.
  probe,      // A node has not responded, or has been skipped for long enough.
  handoff,    // Offer hints again and drop expired ones; also offer keys that belong to other nodes.
  entropy,    // Compare hash trees.
  gossip,     // Tell a peer about joins and leaves.
};
constexpr auto names(Alarm) { return std::array<std::string_view, 5>{"operation", "probe", "handoff", "entropy", "gossip"}; }

struct Insides {
  Standing standing{};
  std::uint64_t keys{}, siblings{};
  std::uint64_t hints{};  // Held for other nodes.
  std::uint64_t open{};   // Operations that it coordinates.
  std::vector<core::NodeId> suspected;
  std::vector<core::KeyState> newest;  // At most eight keys: those with siblings, and the most recently changed.
  partitioning::Owners owners;
  std::uint32_t n{};  // Replicas per key.
  FIELDS(Insides, standing, keys, siblings, hints, open, suspected, newest, owners, n)
  friend core::Picture picture(const Insides& shown) {
    core::Picture all;
    all.keys = core::Keys{shown.keys, shown.newest};
    for (const auto node : shown.suspected) all.members.push_back({node, core::Belief::suspected});
    return all;
  }
  friend core::Ring ring(const Insides& shown) {
    std::vector<std::string> keys;
    for (const auto& one : shown.newest) keys.push_back(one.key);
    return partitioning::ring_of(shown.owners, shown.n, keys);
  }
};

struct Target {                        // A node that the request was sent to.
  core::NodeId owner = core::kNobody;  // The node it stands in for; kNobody: it is a replica itself.
  bool answered = false;
  friend bool operator==(const Target&, const Target&) = default;
};

struct Operation {  // An operation that this node coordinates.
  core::NodeId client = core::kNobody;
  Request request;
  std::vector<core::NodeId> preferred;  // The key's N replicas; for a write, also its future owners.
  std::uint64_t ring = 0;               // Digest of the ring they were chosen from.
  std::uint32_t n = 0, needed = 0;      // N, and W or R.
  std::uint32_t taking_over = 0;        // Responses needed in addition to W.
  std::map<core::NodeId, Target> targets;
  Versions versions;  // The versions to write, or the merged responses.
  std::map<core::NodeId, Versions> answers;
  bool told = false;     // The client has been answered.
  bool widened = false;  // Stand-ins were asked to replace unresponsive nodes.
  friend bool operator==(const Operation&, const Operation&) = default;
};

struct Answer {  // A response that was sent to a client.
  core::NodeId client{};
  Request request;
  std::uint64_t operation{};
  std::uint32_t n{}, needed{};  // The number of replicas, and how many had to respond,
  std::uint64_t ring{};         // on which ring.
  Reply reply;
  friend bool operator==(const Answer&, const Answer&) = default;
};

struct Passing {  // A request waiting for confirmation that the next coordinator is alive.
  core::NodeId to{}, client{};
  Request request;
  friend bool operator==(const Passing&, const Passing&) = default;
};

struct Errand {  // Which nodes must confirm that they have a key, and why.
  enum class Why : std::uint8_t { none, hand_over, give_up, collect };
  Why why = Why::none;
  std::vector<core::NodeId> to;
};

struct Batch {  // A batch of unanswered offers.
  std::size_t open = 0;
  Place last;
  friend bool operator==(const Batch&, const Batch&) = default;
};

inline bool among(const std::vector<core::NodeId>& nodes, core::NodeId node) {
  return std::find(nodes.begin(), nodes.end(), node) != nodes.end();
}

}  // namespace leaderless
