#include "mechanisms/membership/gossip/invariants.h"

namespace gossip {
namespace {

std::string name(RumourId id) { return "rumour " + std::to_string(id.number) + " of node " + std::to_string(id.author); }

}  // namespace

std::string tires(const Gossiper& node) {
  if (node.settings().tiring != Tiring::counter) return "";
  for (const auto& [id, in_vain] : node.spreading())
    if (in_vain >= node.settings().interest)
      return "Still spreads " + name(id) + ", which it has sent redundantly " + std::to_string(in_vain) + " times";
  return "";
}

std::string Invariants::after(std::span<const Gossiper* const> all, std::size_t stepped) {
  known_.resize(all.size());
  const Gossiper* const node = all[stepped];
  std::size_t& known = known_[stepped];
  if (node == nullptr) {
    known = 0;  // A crash lost rumours that were not on disk yet.
    return "";
  }
  if (node->order().size() < known) return "A node has forgotten a rumour";
  for (; known < node->order().size(); ++known) {
    const Rumour& rumour = node->known().at(node->order()[known]);
    const auto [first, is_new] = ever_.emplace(rumour.id, rumour);
    if (!is_new && !(first->second == rumour)) return "Two different rumours have the same id: " + name(rumour.id);
  }
  return tires(*node);
}

}  // namespace gossip
