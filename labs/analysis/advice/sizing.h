// Gives an architecture its places, its numbers of nodes and shards, and timeouts that suit its distances.
#pragma once
#include "labs/analysis/advice/needs.h"

namespace advice {

struct Blueprint {
  std::string system{};                 // With variables such as $nodes: see assets/docs/advice.md.
  std::vector<std::string> settings{};  // Likewise: `store.timeout=$timeout`.
  Layout layout{};
  std::size_t nodes_per_place = 1;
  // How many messages the busiest node of a shard handles for each request.
  double read_messages = 1, write_messages = 1;
};

std::size_t shards_for(const Blueprint& blueprint, const Needs& needs);
std::string fill_in(std::string text, const Blueprint& blueprint, const Needs& needs);
// A `system` block.
std::string build_system(const Blueprint& blueprint, const Needs& needs);

}  // namespace advice
