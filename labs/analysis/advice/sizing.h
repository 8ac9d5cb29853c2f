// Gives an architecture its places, its numbers of nodes and shards, and timeouts that suit its distances.
#pragma once
#include "labs/analysis/advice/needs.h"

namespace advice {

struct Blueprint {
  std::string system{};                 // With variables such as $nodes: see assets/docs/advice.md.
  std::vector<std::string> settings{};  // Likewise: `store.timeout=$timeout`.
  Layout layout{};
  std::size_t nodes_per_place = 1;
  // The CPU time of a request at the busiest node of a shard.
  double read_cpu = 50, write_cpu = 150;  // In microseconds.
};

// The fewest of the largest machines that hold three copies of the data, with room to spare.
std::size_t nodes_for_data(const Needs& needs);
bool fits_in_a_system(const Needs& needs);
std::size_t shards_for(const Blueprint& blueprint, const Needs& needs);
std::string fill_in(std::string text, const Blueprint& blueprint, const Needs& needs);
// A `system` block.
std::string build_system(const Blueprint& blueprint, const Needs& needs);

}  // namespace advice
