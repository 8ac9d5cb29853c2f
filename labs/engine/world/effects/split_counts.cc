#include "labs/engine/world/effects/split_counts.h"

#include "labs/engine/world/groups/groups.h"
#include "labs/text/strings.h"

namespace world {
namespace {

// A mirror gives itself away with its first addition, so later requests need not be remembered.
constexpr std::size_t kMaxRequests = 20'000;

}  // namespace

SplitCounts::SplitCounts(const System& system) {
  for (const Group& group : system.groups) {
    if (group.cells == 1) continue;
    const Nodes nodes = nodes_of(system, group.name);
    for (std::size_t i = 0; i < nodes.size(); ++i)
      cells_[nodes[i]] = i * group.cells / nodes.size();
  }
}

void SplitCounts::on_request(std::uint64_t id) {
  if (first_stores_.size() < kMaxRequests) first_stores_.try_emplace(id);
}

void SplitCounts::on_stored(const EffectCheck::Step& step, const std::string& key,
                            std::int64_t number) {
  const auto cell = cells_.find(step.node);
  numbers_[key][{step.group.name, cell != cells_.end() ? cell->second : 0}] = number;
  roles_.try_emplace(step.group.name);
}

void SplitCounts::on_added(const core::ActionFact& fact) {
  const auto role = roles_.find(fact.store);
  if (role == roles_.end()) return;
  const auto request = first_stores_.find(fact.trace);
  if (request == first_stores_.end()) {
    // It comes from a timer or a change feed, unless the request is too late to be remembered.
    if (first_stores_.size() < kMaxRequests) role->second = Role::mirrors;
    return;
  }
  if (request->second.empty()) request->second = fact.store;
  if (request->second != fact.store) role->second = Role::mirrors;
  else if (role->second == Role::unknown) role->second = Role::counts;
}

std::optional<SplitCounts::Total> SplitCounts::total_of(const std::string& key) const {
  Total total;
  std::vector<std::string> stores;
  std::size_t places = 0;
  for (const auto& [place, number] : numbers_.at(key)) {
    if (roles_.at(place.first) != Role::counts) continue;
    ++places;
    total.sum += number;
    if (const std::string name = "`" + place.first + "`"; !std::ranges::contains(stores, name))
      stores.push_back(name);
  }
  if (places < 2) return std::nullopt;
  total.places = (places > stores.size() ? "in the cells of " : "in ") + strings::join_list(stores);
  return total;
}

}  // namespace world
