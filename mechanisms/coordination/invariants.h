// The invariants of a coordination service (service.h), checked after every step of any server.
#pragma once
#include <map>
#include <span>
#include <string>
#include <vector>

#include "mechanisms/coordination/server.h"

namespace coordination {

class Invariants {
 public:
  // `all` is in group order, with null for a server that is down. Describes the invariant that the
  // step of `all[stepped]` violated, or returns an empty string.
  std::string after(std::span<const Server* const> servers, std::size_t stepped) {
    return servers[stepped] == nullptr
               ? ""
               : after(stepped, servers[stepped]->service().state(), servers[stepped]->name());
  }

 private:
  std::string after(std::size_t server, const State& state, const std::string& name);

  std::map<Index, std::uint64_t> digests_;  // The state's digest after each command.
  std::vector<Index> last_checked_;         // By server: the last state checked.
};

}  // namespace coordination
