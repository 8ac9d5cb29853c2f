// The invariants of a write-back cache (paths/write_back.h), checked after every step.
//   1. Every acknowledged write is either at risk or stored: none is forgotten while the cache is
//      up.
//   2. A key's wait starts at its first unflushed write; rewriting it does not restart the wait.
//   3. A dirty key's cached value is its newest one, so an earlier fetch is not mistaken for it
//      after the flush.
#pragma once
#include <map>
#include <span>
#include <string>
#include <vector>

#include "mechanisms/caching/server/cache_server.h"

namespace serving {

class CacheServerInvariants {
 public:
  // `all` is in group order, with null for nodes that are down. Returns the violation, or an empty
  // string.
  std::string after(std::span<const CacheServer* const> nodes, std::size_t stepped);

 private:
  // A node's state when it was last observed.
  struct LastState {
    std::map<std::string, core::Time> since;  // Keys waiting to be flushed, and since when.
    std::uint64_t begun = 0;                  // Flushes started; writes waiting after one are new.
  };
  std::vector<LastState> last_states_;
};

}  // namespace serving
