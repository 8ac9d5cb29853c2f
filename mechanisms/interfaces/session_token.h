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
  FIELDS(SessionToken, positions)

  // Empty if the user has seen nothing of this store.
  const Counters& position_in(core::NodeId store) const;
  void join(const SessionToken& other);
};

}  // namespace interfaces
