#include "mechanisms/membership/gossip/invariants.h"

namespace gossip {
namespace {

std::string describe_rumor(RumorId id) {
  return "rumor " + std::to_string(id.number) + " of node " + std::to_string(id.author);
}

}  // namespace

std::string check_stops_spreading(const Gossiper& node) {
  if (node.settings().stop_rule != StopRule::counter) return "";
  for (const auto& [id, in_vain] : node.hot_rumors())
    if (in_vain >= node.settings().stop_after)
      return "Still spreads " + describe_rumor(id) + ", which it has sent redundantly " +
             std::to_string(in_vain) + " times";
  return "";
}

std::string Invariants::after(std::span<const Gossiper* const> nodes, std::size_t stepped) {
  rumor_counts_.resize(nodes.size());
  const Gossiper* const node = nodes[stepped];
  std::size_t& previous_count = rumor_counts_[stepped];
  if (node == nullptr) {
    previous_count = 0;  // A crash lost rumors that were not on disk yet.
    return "";
  }
  if (node->arrival_order().size() < previous_count) return "A node has forgotten a rumor";
  for (; previous_count < node->arrival_order().size(); ++previous_count) {
    const Rumor& rumor = node->known_rumors().at(node->arrival_order()[previous_count]);
    const auto [first, is_new] = ever_.emplace(rumor.id, rumor);
    if (!is_new && !(first->second == rumor))
      return "Two different rumors have the same id: " + describe_rumor(rumor.id);
  }
  return check_stops_spreading(*node);
}

}  // namespace gossip
