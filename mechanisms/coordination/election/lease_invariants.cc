// At most one node leads at any time. Only the world knows the true time and what each node's clock
// reads then.
#include "mechanisms/coordination/election/lease_elector.h"

namespace election {

std::string LeaseElector::Invariants::after(std::span<const LeaseElector* const> nodes,
                                            std::size_t stepped, const core::GroundTruth& truth) {
  const bool promised = clocks_are_steady(nodes, truth);
  if (!promised || nodes[stepped] == nullptr) return "";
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

bool LeaseElector::Invariants::clocks_are_steady(std::span<const LeaseElector* const> nodes,
                                                 const core::GroundTruth& truth) {
  times_set_.resize(nodes.size());
  core::Duration longest{};
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    const LeaseElector* const node = nodes[i];
    if (node == nullptr) continue;
    const std::uint64_t set = truth.clock_change_count(node->id());
    const double drift = static_cast<double>(std::abs(truth.drift_ppm(node->id()))) / 1e6;
    if (std::exchange(times_set_[i], set) != set || drift > node->settings().max_drift)
      disturbed_ = truth.now();
    longest = std::max(longest, node->settings().lease);
  }
  // Any grant based on the wrong clock has expired after two lease periods.
  return !disturbed_ || truth.now() > *disturbed_ + 2 * longest;
}

}  // namespace election
