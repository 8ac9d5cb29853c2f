// Messages between the nodes of a leaderless cluster and their clients.
#pragma once
#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/operation.h"
#include "mechanisms/core/step.h"
#include "mechanisms/core/time.h"
#include "mechanisms/replication/leaderless/merkle_tree.h"
#include "mechanisms/time/clocks/dotted_version_set.h"

namespace leaderless {

struct Value {
  std::string text;
  bool gone{};         // A tombstone: kept as long as other nodes may have the deleted value.
  core::Time stamp{};  // By the clock of the node that coordinated the write.
  // What its client had read. The protocol needs only the dots; this records what the write was
  // entitled to replace.
  clocks::VectorClock seen{};
  FIELDS(Value, text, gone, stamp, seen)
};
// The state of one key: its values, and what each write had seen.
using Versions = clocks::DottedVersionSet<Value>;

// Whether all values are tombstones.
inline bool is_deleted(const Versions& versions) {
  bool any = false, all_deleted = true;
  for (const auto& [server, writes] : versions.by_server)
    for (const Value& value : writes.values) {
      any = true;
      all_deleted = all_deleted && value.gone;
    }
  return any && all_deleted;
}

// Its values in one text, as core::KeyFact has them. None if it has only tombstones.
std::optional<std::string> joined_siblings(const Versions& versions);

// The number of values beyond the first.
inline std::uint64_t sibling_count(const Versions& versions) {
  std::uint64_t values = 0;
  for (const auto& [server, writes] : versions.by_server) values += writes.values.size();
  return values > 1 ? values - 1 : 0;
}

enum class Function : std::uint8_t { get, put, del };
constexpr auto names(Function) { return std::array<std::string_view, 3>{"get", "put", "delete"}; }

enum class Status : std::uint8_t {
  ok,
  refused,  // Nothing was done; `why` gives the reason.
  // Too few nodes responded. A write may or may not have been applied, and may appear later.
  unavailable,
};
constexpr auto names(Status) {
  return std::array<std::string_view, 3>{"ok", "refused", "unavailable"};
}

// From a client to any node. n, r or w of 0: use the node's setting.
struct Request {
  std::uint64_t id{};
  Function function{};
  std::string key, value;
  // What the client has seen of the key: a write replaces exactly that.
  clocks::VectorClock context;
  std::uint32_t n{}, r{}, w{};
  FIELDS(Request, id, function, key, value, context, n, r, w)
  core::CallIds call() const {
    return {
        .operation = id, .number = id, .name = std::string(core::name_of(function)), .key = key};
  }
};
struct Reply {
  std::uint64_t id{};
  Status status{};
  std::string why;
  Versions versions;  // Of a read.
  static constexpr bool kReply = true;
  FIELDS(Reply, id, status, why, versions)
  core::TrafficClass traffic() const {
    return status != Status::ok ? core::TrafficClass::failed : core::TrafficClass::ordinary;
  }
  core::CallIds call() const { return {0, id, true}; }
};
// A node that does not store the key forwards the request to one that does (section 5).
struct Forward {
  core::NodeId client{};
  Request request;
  FIELDS(Forward, client, request)
};
// From the coordinator to the nodes that should store a write. `owner`: the node that a stand-in
// holds it for; 0: the receiver.
struct Store {
  std::uint64_t operation{};
  std::string key;
  Versions versions;
  core::NodeId owner{};
  std::uint32_t n{};  // As in the request.
  FIELDS(Store, operation, key, versions, owner, n)
};
struct Stored {
  std::uint64_t operation{};
  FIELDS(Stored, operation)
};
struct Fetch {
  std::uint64_t operation{};
  std::string key;
  FIELDS(Fetch, operation, key)
};
struct Fetched {
  std::uint64_t operation{};
  Versions versions;
  FIELDS(Fetched, operation, versions)
};
// To a replica that is, or may be, stale. It replies with any versions that the sender lacks.
struct Repair {
  std::string key;
  Versions versions;
  FIELDS(Repair, key, versions)
};
// From a stand-in to the node it held a write for (section 4.6).
struct Handoff {
  std::string key;
  Versions versions;
  FIELDS(Handoff, key, versions)
};
struct HandedOff {
  std::string key;
  Digest digest{};  // Of the versions handed over: the stand-in may have newer ones by now.
  FIELDS(HandedOff, key, digest)
};
struct Ping {
  FIELDS(Ping)
};
struct Pong {
  FIELDS(Pong)
};

// Anti-entropy (section 4.7). Each side replies with the children of the differing parts, or with
// the keys at the leaves.
struct Compare {
  partitioning::Arc arc;
  std::uint32_t level{};
  std::vector<MerkleTree::NodeDigest> parts;
  FIELDS(Compare, arc, level, parts)
};
struct KeyDigest {
  std::string key;
  Digest digest{};
  FIELDS(KeyDigest, key, digest)
};
struct LeafKeys {
  partitioning::Arc arc;
  std::vector<std::uint64_t> leaves;
  std::vector<KeyDigest> keys;
  FIELDS(LeafKeys, arc, leaves, keys)
};
struct RequestKeys {
  std::vector<std::string> keys;
  FIELDS(RequestKeys, keys)
};

// Ring membership (section 4.8). A node changes only its own entry and numbers the changes, so the
// higher number wins.
enum class MemberState : std::uint8_t {
  out,      // It stands by.
  joining,  // Receives writes and takes over its keys, but serves no reads yet.
  in,
  leaving,  // Keeps its keys until other nodes have all of them.
};
constexpr auto names(MemberState) {
  return std::array<std::string_view, 4>{"out", "joining", "in", "leaving"};
}
struct Member {
  core::NodeId node{};
  std::uint64_t change{};  // 0: as given by the settings.
  MemberState standing{};
  FIELDS(Member, node, change, standing)
};
// A node's view of the membership. A receiver with a newer view replies with it.
struct Members {
  std::vector<Member> history;
  FIELDS(Members, history)
};

// Asks a future owner whether it has these keys. (Section 4.9: keys move only after the receiver
// confirms that it needs them.)
struct OfferedKey {
  std::string key;
  Digest digest{};
  // A tombstone that the sender wants to remove: a node without the key does not need it.
  bool gone{};
  FIELDS(OfferedKey, key, digest, gone)
};
struct Offer {
  std::vector<OfferedKey> keys;
  FIELDS(Offer, keys)
};
// The keys that the receiver already has in that version, and those it needs.
struct Accept {
  std::vector<KeyDigest> has;
  std::vector<std::string> wants;
  FIELDS(Accept, has, wants)
};
// To a joining node: it now has all of its keys that the sender held.
struct HandedOver {
  std::uint64_t members{};  // Digest of the ring membership.
  FIELDS(HandedOver, members)
};

}  // namespace leaderless
