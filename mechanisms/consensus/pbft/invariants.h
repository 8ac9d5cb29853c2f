// The safety property of PBFT (pbft.h), checked after every step of an honest replica: all execute
// the same requests in order.
#pragma once
#include <map>
#include <span>
#include <string>

#include "mechanisms/consensus/pbft/pbft.h"

namespace pbft {

class Invariants {
 public:
  // `all` is in cluster order, with null for a replica that is down or Byzantine. Returns a
  // description of the invariant that the step of `all[stepped]` violated, or an empty string.
  std::string after(std::span<const Replica* const> replicas, std::size_t stepped) {
    const Replica* const replica = replicas[stepped];
    if (replica == nullptr) return "";
    const auto [it, fresh] = stores_.emplace(replica->last_executed(), replica->store().digest());
    if (it->second == replica->store().digest()) return "";
    return "Agreement: replica " + replica->name() +
           " has executed different requests up to number " +
           std::to_string(replica->last_executed()) + " than another honest replica";
  }

 private:
  // The first store fingerprint seen after each sequence number.
  std::map<Sequence, std::uint64_t> stores_;
};

}  // namespace pbft
