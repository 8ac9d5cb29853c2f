// Dotted version vectors, stored as one set per key: the key's current values, and the writes that
// each value has seen. A plain per-server version vector cannot distinguish two clients writing
// concurrently through the same server from one client overwriting a value. A dot, which identifies
// a single write, can (Preguica, Baquero, Almeida, Fonte, Goncalves: Dotted Version Vectors, 2012;
// the compact set: Almeida et al., Scalable and Accurate Causality Tracking for Eventually
// Consistent Stores, 2014, section 5).
//
// Guarantees
//   1. A write replaces exactly the values that its client had read: those whose dots its context
//      covers.
//   2. Concurrent writes are kept as siblings, even if they go through the same server.
//   3. sync() is commutative, associative and idempotent: replicas that have seen the same writes
//      are equal.
//   4. The size grows with the servers that write the key and with the siblings, never with clients
//      or writes.
//
// Not implemented: values without a dot (the paper's anonymous values, from clients that write
// without a server).
#pragma once
#include <algorithm>
#include <cstdint>
#include <map>
#include <vector>

#include "mechanisms/time/clocks/vector_clock.h"

namespace clocks {

template <class Value>
struct DottedVersionSet {
  // The known writes to this key through one server.
  struct Writes {
    std::uint64_t count{};      // The server's writes 1 .. count are all known here.
    std::vector<Value> values;  // Surviving values, newest first; older ones were replaced.
    FIELDS(Writes, count, values)
  };
  std::map<core::NodeId, Writes> by_server;
  FIELDS(DottedVersionSet, by_server)

  // The context that a reader passes back with its next write.
  VectorClock context() const {
    VectorClock clock;
    for (const auto& [server, writes] : by_server) clock.counts[server] = writes.count;
    return clock;
  }

  // The siblings: a single value, unless there were concurrent writes.
  std::vector<Value> values() const {
    std::vector<Value> result;
    for (const auto& [server, writes] : by_server)
      result.insert(result.end(), writes.values.begin(), writes.values.end());
    return result;
  }

  // Writes through `server` for a client whose context is `seen`. Replaces the values it had seen
  // and keeps the rest.
  void write(core::NodeId server, const VectorClock& context, Value value) {
    discard(context);
    // The context may cover more of this server's writes than are stored here (after data loss, or
    // learned from another replica). The new dot must not have been used anywhere.
    Writes& mine = by_server[server];
    mine.count = std::max(mine.count, context.of(server)) + 1;
    mine.values.insert(mine.values.begin(), std::move(value));
    for (const auto& [other, count] : context.counts)
      by_server[other].count = std::max(by_server[other].count, count);
  }

  // Merges both sets. A value survives if the other side has not seen its write, or still has the
  // value.
  void sync(const DottedVersionSet& other) {
    for (const auto& [server, theirs] : other.by_server) {
      const auto [it, is_new] = by_server.emplace(server, theirs);
      if (!is_new) it->second = merge_writes(it->second, theirs);
    }
  }

 private:
  // Removes the values whose writes `seen` covers.
  void discard(const VectorClock& context) {
    for (auto& [server, writes] : by_server) {
      const std::uint64_t counter = context.of(server);
      const std::uint64_t unknown = writes.count > counter ? writes.count - counter : 0;
      if (writes.values.size() > unknown) writes.values.resize(unknown);
    }
  }

  // Merges two lists of one server's newest writes, keeping the values that neither has replaced.
  static Writes merge_writes(const Writes& a, const Writes& b) {
    const Writes& newer = a.count >= b.count ? a : b;
    const Writes& older = a.count >= b.count ? b : a;
    // The last write whose value has been replaced on either side.
    const auto replaced = [](const Writes& w) {
      return w.count - std::min<std::uint64_t>(w.count, w.values.size());
    };
    const std::uint64_t gone = std::max(replaced(newer), replaced(older));
    Writes both = newer;
    both.values.resize(std::min<std::uint64_t>(both.values.size(), newer.count - gone));
    return both;
  }
};

}  // namespace clocks
