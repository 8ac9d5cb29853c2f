#include "mechanisms/messaging/groups/group_coordinator.h"

#include <algorithm>

namespace messaging {

GroupCoordinator::Assignment GroupCoordinator::on_heartbeat(
    core::Time now, core::NodeId member, const GroupHeartbeat& m,
    const std::vector<Partition>& partitions, const GroupSettings& settings) {
  const auto [it, fresh] = groups_.try_emplace(m.group);
  Group& group = it->second;
  if (fresh) group.ready = now + settings.session_timeout;
  bool changed = !group.members.contains(member);
  Member& entry = group.members[member];
  // An overtaken heartbeat would release partitions that the member has taken since. The member
  // ignores the answer.
  const bool overtaken = m.number < entry.number && now - entry.heard <= settings.session_timeout;
  if (overtaken && m.owned != entry.claimed) return {group.generation, {}};
  if (!overtaken) entry.number = m.number;
  entry.claimed = m.owned;
  entry.heard = now;
  entry.holds = {m.owned.begin(), m.owned.end()};
  if (m.leaves) {
    group.members.erase(member);
    changed = true;
  }
  changed |=
      std::erase_if(group.members, [&](const auto& other) {
        return now > other.second.heard && now - other.second.heard > settings.session_timeout;
      }) > 0;
  if (changed || group.shares.size() != partitions.size()) {
    ++group.generation;
    ++rebalances_;
    assign_partitions(group, partitions, settings.rebalance);
    group.stopping = settings.rebalance == RebalanceProtocol::eager && now >= group.ready;
  }
  Assignment assignment{group.generation, {}};
  if (m.leaves) return assignment;
  if (now < group.ready) {  // A new coordinator changes nothing at first.
    for (const Partition p : entry.holds)
      if (!is_owned_by_other(group, member, p)) assignment.may_have.insert(p);
    return assignment;
  }
  group.stopping =
      group.stopping && std::any_of(group.members.begin(), group.members.end(),
                                    [](const auto& x) { return !x.second.holds.empty(); });
  if (group.stopping) return assignment;
  for (const auto& [partition, owner] : group.shares)
    if (owner == member && !is_owned_by_other(group, member, partition))
      assignment.may_have.insert(partition);
  entry.holds.insert(assignment.may_have.begin(), assignment.may_have.end());
  return assignment;
}

bool GroupCoordinator::is_owned_by_other(const Group& group, core::NodeId member,
                                         Partition partition) {
  return std::any_of(group.members.begin(), group.members.end(), [&](const auto& other) {
    return other.first != member && other.second.holds.contains(partition);
  });
}

// Equal shares. Cooperative rebalancing moves as few partitions as possible; the other mode
// reassigns them all.
void GroupCoordinator::assign_partitions(Group& group, const std::vector<Partition>& partitions,
                                         RebalanceProtocol how) {
  if (how == RebalanceProtocol::eager) group.shares.clear();
  std::erase_if(group.shares, [&](const auto& entry) {
    return !std::ranges::binary_search(partitions, entry.first) ||
           !group.members.contains(entry.second);
  });
  if (group.members.empty()) return;
  std::map<core::NodeId, std::size_t> count;
  for (const auto& [member, state] : group.members) count[member] = 0;
  const std::size_t members = group.members.size();
  const std::size_t most = (partitions.size() + members - 1) / members;
  const std::size_t full = partitions.size() % members == 0 ? members : partitions.size() % members;
  std::size_t at_most = 0;  // Members that already have the larger share.
  std::erase_if(group.shares, [&](const auto& entry) {
    std::size_t& has = count[entry.second];
    if (has + 1 > most || (has + 1 == most && at_most == full)) return true;
    at_most += ++has == most;
    return false;
  });
  for (const Partition p : partitions) {
    if (group.shares.contains(p)) continue;
    const auto least =
        std::min_element(count.begin(), count.end(),
                         [](const auto& a, const auto& b) { return a.second < b.second; });
    group.shares[p] = least->first;
    ++least->second;
  }
}

bool GroupCoordinator::owns_partition(const std::string& name, core::NodeId member,
                                      Partition partition) const {
  const auto group = groups_.find(name);
  if (group == groups_.end()) return false;
  const auto entry = group->second.members.find(member);
  return entry != group->second.members.end() && entry->second.holds.contains(partition);
}

std::size_t GroupCoordinator::member_count() const {
  std::size_t total = 0;
  for (const auto& [name, group] : groups_) total += group.members.size();
  return total;
}

}  // namespace messaging
