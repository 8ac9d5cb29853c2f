// What a user has seen of the stores. It travels with the user's requests, as a cookie does, so that
// session guarantees (Terry et al., 1994) hold whichever node of whichever service gets a request.
//
// A request carries all that its user has seen, and a reply what that request has added. Only a
// store's client library knows what its counters mean. They never decrease, so anybody can join two
// tokens, in any order.
#pragma once
#include <compare>
#include <map>
#include <string>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/ids.h"

namespace interfaces {

struct SessionToken {
  struct CounterId {
    std::uint8_t meaning{};
    core::NodeId replica{};  // For an entry of a version vector: whose it is,
    std::uint64_t life{};    // and in which of its lives.
    FIELDS(CounterId, meaning, replica, life)
    friend std::strong_ordering operator<=>(const CounterId&, const CounterId&) = default;
  };
  using Counters = std::map<CounterId, std::uint64_t>;
  // A store, or one shard of it, is named by its first node.
  using ByStore = std::map<core::NodeId, Counters>;

  ByStore positions{};
  // By key: the versions that this request has read from a store that keeps siblings. A write of the
  // key replaces only those (Dynamo, section 4.4). They are dropped when the request ends.
  std::map<std::string, ByStore> contexts{};
  FIELDS(SessionToken, positions, contexts)

  // Empty if the user has seen nothing of this store.
  const Counters& position_in(core::NodeId store) const;
  // Null if the request has not read this key there.
  const Counters* context_of(const std::string& key, core::NodeId store) const;
  // Without the contexts of other keys.
  SessionToken for_key(const std::string& key) const;
  void join(const SessionToken& other);
  void join_positions(const SessionToken& other);
};

}  // namespace interfaces
