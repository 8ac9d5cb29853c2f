// The work in progress on a node of a leaderless cluster, and the state it exposes for display.
#pragma once
#include <algorithm>
#include <array>
#include <map>
#include <string_view>
#include <vector>

#include "mechanisms/core/picture.h"
#include "mechanisms/partitioning/ownership_picture.h"
#include "mechanisms/replication/leaderless/durable.h"

namespace leaderless {

enum class TimerKind : std::uint8_t {
  operation,  // An operation timed out before all nodes responded.
  probe,      // A node has not responded, or has been skipped for long enough.
  handoff,  // Offer hints again and drop expired ones; also offer keys that belong to other nodes.
  entropy,  // Compare hash trees.
  gossip,   // Tell a peer about joins and leaves.
};
constexpr auto names(TimerKind) {
  return std::array<std::string_view, 5>{"operation", "probe", "handoff", "entropy", "gossip"};
}

struct Insides {
  MemberState standing{};
  std::uint64_t keys{}, siblings{};
  std::uint64_t hints{};  // Held for other nodes.
  std::uint64_t open{};   // Operations that it coordinates.
  std::vector<core::NodeId> suspected;
  // At most eight keys: those with siblings, and the most recently changed.
  std::vector<core::KeyState> newest;
  partitioning::KeyOwnership owners;
  std::uint32_t n{};  // Replicas per key.
  FIELDS(Insides, standing, keys, siblings, hints, open, suspected, newest, owners, n)
  friend core::Picture picture(const Insides& shown) {
    core::Picture result;
    result.keys = core::KeysSummary{shown.keys, shown.newest};
    for (const auto node : shown.suspected)
      result.members.push_back({node, core::Belief::suspected});
    return result;
  }
  friend core::Ring ring(const Insides& shown) {
    std::vector<std::string> keys;
    for (const auto& item : shown.newest) keys.push_back(item.key);
    return partitioning::make_ring_picture(shown.owners, shown.n, keys);
  }
};

struct Target {  // A node that the request was sent to.
  // The node it stands in for; kNobody: it is a replica itself.
  core::NodeId owner = core::kNobody;
  bool answered = false;
  friend bool operator==(const Target&, const Target&) = default;
};

struct Operation {  // An operation that this node coordinates.
  core::NodeId client = core::kNobody;
  Request request;
  // The key's N replicas; for a write, also its future owners.
  std::vector<core::NodeId> preferred;
  std::uint64_t ring = 0;           // Digest of the ring they were chosen from.
  std::uint32_t n = 0, needed = 0;  // N, and W or R.
  std::uint32_t taking_over = 0;    // Responses needed in addition to W.
  std::map<core::NodeId, Target> targets;
  Versions versions;  // The versions to write, or the merged responses.
  std::map<core::NodeId, Versions> answers;
  bool told = false;     // The client has been answered.
  bool widened = false;  // Stand-ins were asked to replace unresponsive nodes.
  friend bool operator==(const Operation&, const Operation&) = default;
};

struct SentReply {  // A response that was sent to a client.
  core::NodeId client{};
  Request request;
  std::uint64_t operation{};
  std::uint32_t n{}, needed{};  // The number of replicas, and how many had to respond,
  std::uint64_t ring{};         // on which ring.
  Reply reply;
  friend bool operator==(const SentReply&, const SentReply&) = default;
};

struct PendingForward {  // A request waiting for confirmation that the next coordinator is alive.
  core::NodeId to{}, client{};
  Request request;
  friend bool operator==(const PendingForward&, const PendingForward&) = default;
};

struct TransferPlan {  // Which nodes must confirm that they have a key, and why.
  enum class Reason : std::uint8_t { none, hand_over, give_up, collect };
  Reason why = Reason::none;
  std::vector<core::NodeId> to;
};

struct OfferBatch {  // A batch of unanswered offers.
  std::size_t open = 0;
  RingKey last;
  friend bool operator==(const OfferBatch&, const OfferBatch&) = default;
};

inline bool contains_node(const std::vector<core::NodeId>& nodes, core::NodeId node) {
  return std::ranges::contains(nodes, node);
}

}  // namespace leaderless
