// The safety properties of Paxos (paxos.h), checked after every step of any server: no slot has two
// different chosen commands, and no generation has two different configurations.
#pragma once
#include <map>
#include <span>
#include <string>
#include <vector>

#include "mechanisms/consensus/paxos/paxos.h"

namespace paxos {

class Invariants {
 public:
  // `all` is in cluster order, with null for a server that is down. Returns a description of the
  // invariant that the step of `all[stepped]` violated, or an empty string.
  std::string after(std::span<const Server* const> servers, std::size_t stepped);

 private:
  // Fingerprint of the first command delivered for each slot.
  std::map<Index, std::uint64_t> chosen_;
  std::map<Generation, Configuration> configurations_;
  std::vector<Index> last_checked_;  // How far each server had delivered at its last check.
};

}  // namespace paxos
