// What one key holds: a register, a set and a counter. Most keys use only one of them, but two
// replicas may use the same key differently, and even then they must converge.
#pragma once
#include <string>
#include <vector>

#include "mechanisms/replication/crdt/counter.h"

namespace crdt {

// One write of a register.
struct Version {
  std::uint64_t stamp{};              // Greater than that of every write that its replica had seen.
  std::optional<std::string> text{};  // Empty: a tombstone.
  Counter counted{};                  // The adds that it overwrote. Concurrent ones still count.
  FIELDS(Version, stamp, text, counted)
};

struct Value {
  // A multi-value register: a write replaces the versions that its replica had seen, so those that
  // remain are concurrent. Reading only the newest makes it a last-write-wins register.
  Dotted<Version> versions{};
  // An observed-remove set (Bieniusa et al.: An Optimized Conflict-free Replicated Set, 2012). A
  // removal takes only the inserts that its replica had seen, so a concurrent insert wins.
  Dotted<std::string> elements{};
  Counter counter{};
  FIELDS(Value, versions, elements, counter)

  void join(const Value& other, JoinContexts seen);
  // The dots of the versions, the newest first. Equal stamps are ordered by replica.
  std::vector<Dot> newest_first() const;
  // Without any version, a tombstone with stamp 0.
  Version newest() const;
  std::set<std::string> members() const;
};

}  // namespace crdt
