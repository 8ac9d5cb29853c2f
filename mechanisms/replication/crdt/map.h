// An observed-remove map from keys to values (value.h), with one causal context for all of them
// (Almeida, Shoker and Baquero, 2018, section 7). Replicas that have the same updates are equal,
// in whichever of three ways the updates reached them:
//
//   by state       join(map)                     in any order, any number of times
//   by delta       join(key, delta)              likewise, and only as large as the change
//   by operation   apply(key, operation, ..)     exactly once, and after everything that it had seen
#pragma once
#include <variant>

#include "mechanisms/replication/crdt/value.h"

namespace crdt {

// Replaces the whole value.
struct Assign {
  Version version{};
  FIELDS(Assign, version)
};
struct Add {
  std::int64_t amount{};
  std::uint64_t
      share{};  // Counter::open_share. With 0, a new share replaces the replica's old one.
  FIELDS(Add, amount, share)
};
struct Insert {
  std::string element{};
  FIELDS(Insert, element)
};
struct Remove {
  std::string element{};
  FIELDS(Remove, element)
};
// Drops a tombstone, and the older versions and the shares that it hides.
struct Collect {
  FIELDS(Collect)
};
using Operation = std::variant<Assign, Add, Insert, Remove, Collect>;

// A small state: what an operation added, and a context of that and of what it removed.
struct Delta {
  Value added{};
  CausalContext context{};
  FIELDS(Delta, added, context)
};

class Map {
 public:
  // An empty value if the key has none.
  const Value& at(const std::string& key) const;
  const std::map<std::string, Value>& values() const { return values_; }

  // The effect here of the operation named `dot`, whose replica had applied `seen`.
  Delta delta_of(const std::string& key, const Operation& operation, Dot dot,
                 const VersionVector& seen) const;
  void apply(const std::string& key, const Operation& operation, Dot dot,
             const VersionVector& seen) {
    join(key, delta_of(key, operation, dot, seen));
  }
  void join(const std::string& key, const Delta& delta);
  void join(const Map& other);
  FIELDS(Map, values_, context_)

 private:
  std::map<std::string, Value> values_;  // None is empty.
  CausalContext context_;
};

}  // namespace crdt
