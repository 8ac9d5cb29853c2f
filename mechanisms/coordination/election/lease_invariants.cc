// At most one node leads, and one holder has a lock, at any time. Only the world knows the true time
// and what each node's clock reads then.
#include "mechanisms/coordination/election/lease_elector.h"
#include "mechanisms/coordination/election/lease_library.h"

namespace election {

std::string LeaseElector::Invariants::after(std::span<const LeaseElector* const> nodes,
                                            std::size_t stepped, const core::GroundTruth& truth) {
  core::Duration longest{};
  for (const LeaseElector* node : nodes) {
    if (node == nullptr) continue;
    clocks_.look_at(truth, node->id(), node->settings().max_drift);
    longest = std::max(longest, node->settings().lease);
  }
  if (!clocks_.can_be_trusted(truth, longest) || nodes[stepped] == nullptr) return "";
  const LeaseElector* first = nullptr;
  for (const LeaseElector* node : nodes) {
    if (node == nullptr || !node->is_leader_at(truth.clock(node->id()))) continue;
    if (first != nullptr)
      return "nodes " + std::to_string(first->id()) + " and " + std::to_string(node->id()) +
             " lead at the same time";
    first = node;
  }
  return "";
}

std::string LeaseLibrary::Invariants::after(std::span<const LeaseLibrary* const> libraries,
                                            std::size_t, const core::GroundTruth& truth) {
  std::set<std::string_view> held;
  std::string shared;
  for (const LeaseLibrary* library : libraries) {
    if (library == nullptr) continue;
    clocks_.look_at(truth, library->id_, library->settings_.max_drift);
    for (const core::NodeId server : library->servers_)
      clocks_.look_at(truth, server, library->settings_.max_drift);
    for (const auto& [key, holder] : library->holders_) {
      if (!holder.holds_until || truth.clock(library->id_) >= *holder.holds_until) continue;
      if (!holder.grants.empty()) longest_lease_ = std::max(longest_lease_, holder.lease);
      if (!held.insert(holder.call.key).second) shared = holder.call.key;
    }
  }
  if (shared.empty() || !clocks_.can_be_trusted(truth, longest_lease_)) return "";
  return "two holders have the lock " + shared + " at the same time";
}

}  // namespace election
