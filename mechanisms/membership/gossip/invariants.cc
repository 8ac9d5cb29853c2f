#include "mechanisms/membership/gossip/invariants.h"

namespace gossip {
namespace {

std::string name(RumorId id) {
  return "rumor " + std::to_string(id.number) + " of node " + std::to_string(id.author);
}

}  // namespace

std::string check_stops_spreading(const Gossiper& node) {
  if (node.settings().stop_rule != StopRule::counter) return "";
  for (const auto& [id, in_vain] : node.hot_rumors())
    if (in_vain >= node.settings().stop_after)
      return "Still spreads " + name(id) + ", which it has sent redundantly " +
             std::to_string(in_vain) + " times";
  return "";
}

std::string Invariants::after(std::span<const Gossiper* const> all, std::size_t stepped) {
  rumor_counts_.resize(all.size());
  const Gossiper* const node = all[stepped];
  std::size_t& known = rumor_counts_[stepped];
  if (node == nullptr) {
    known = 0;  // A crash lost rumors that were not on disk yet.
    return "";
  }
  if (node->arrival_order().size() < known) return "A node has forgotten a rumor";
  for (; known < node->arrival_order().size(); ++known) {
    const Rumor& rumor = node->known_rumors().at(node->arrival_order()[known]);
    const auto [first, is_new] = ever_.emplace(rumor.id, rumor);
    if (!is_new && !(first->second == rumor))
      return "Two different rumors have the same id: " + name(rumor.id);
  }
  return check_stops_spreading(*node);
}

}  // namespace gossip
