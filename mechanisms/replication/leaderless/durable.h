// The durable state of a node in a leaderless cluster: its keys, and the hints it holds for others.
#pragma once
#include <map>
#include <utility>

#include "mechanisms/core/step.h"
#include "mechanisms/replication/leaderless/messages.h"

namespace leaderless {

struct SaveKey {
  std::string key;
  Versions versions;
  FIELDS(SaveKey, key, versions)
};
struct SaveHint {
  core::NodeId owner{};
  std::string key;
  Versions versions;
  core::Time since{};
  FIELDS(SaveHint, owner, key, versions, since)
};
struct DropHint {
  core::NodeId owner{};
  std::string key;
  FIELDS(DropHint, owner, key)
};
// All replicas of the key have this node's versions of it.
struct DropKey {
  std::string key;
  FIELDS(DropKey, key)
};
// Those that were saved before an engine took over.
struct DropAllKeys {
  FIELDS(DropAllKeys)
};
struct SaveMember {
  Member member;
  FIELDS(SaveMember, member)
};
// A node that drops a key forgets which counters it used for its own writes to it, and no counter
// may be reused. If copies of those writes survive, the node continues under a new name, numbered
// by this count (like Riak's per-key actor epochs). If all were deleted, it continues above the
// highest counter.
struct WriterIdentity {
  std::uint32_t name{};
  // For that name: counters up to here may belong to writes whose tombstones are gone.
  std::uint64_t floor{};
  FIELDS(WriterIdentity, name, floor)
};
// A name is the node's id in these low bits, with the count above them.
inline constexpr unsigned kNameBits = 16;
struct SaveWriterIdentity {
  WriterIdentity minted;
  FIELDS(SaveWriterIdentity, minted)
};
// The largest N in any request: this many nodes may have been counted as replicas of a key.
struct SaveMaxReplicas {
  std::uint32_t n{};
  FIELDS(SaveMaxReplicas, n)
};

struct Hint {
  Versions versions;
  core::Time since{};  // When the stand-in last received a write for it, by the stand-in's clock.
  friend bool operator==(const Hint&, const Hint&) = default;
};

// Orders keys by ring position, so that the keys of an arc are adjacent.
using RingKey = std::pair<partitioning::Position, std::string>;
using Keys = std::map<RingKey, Versions>;
using Hints = std::map<std::pair<core::NodeId, std::string>, Hint>;

inline RingKey ring_key(const std::string& key) { return {partitioning::position_of(key), key}; }
// Never 0, which is the digest of an absent key.
Digest digest_of(const std::string& key, const Versions& versions);

struct Durable {
  Keys keys;
  Hints hints;
  std::map<core::NodeId, Member> members;  // Only members whose standing has ever changed.
  WriterIdentity minted;
  std::uint32_t widest = 0;

  using Writes = core::Types<SaveKey, SaveHint, DropHint, DropKey, DropAllKeys, SaveMember,
                             SaveWriterIdentity, SaveMaxReplicas>;
  void apply(const SaveKey& w) { keys[ring_key(w.key)] = w.versions; }
  void apply(const SaveHint& w) { hints[{w.owner, w.key}] = {w.versions, w.since}; }
  void apply(const DropHint& w) { hints.erase({w.owner, w.key}); }
  void apply(const DropKey& w) { keys.erase(ring_key(w.key)); }
  void apply(const SaveMember& w) { members[w.member.node] = w.member; }
  void apply(const SaveWriterIdentity& w) { minted = w.minted; }
  void apply(const SaveMaxReplicas& w) { widest = w.n; }
  void apply(const DropAllKeys&) { keys.clear(); }
  void write_snapshot(core::Step& step) const;
  friend bool operator==(const Durable&, const Durable&) = default;
};

}  // namespace leaderless
