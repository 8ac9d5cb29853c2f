#include "mechanisms/replication/multi_leader/invariants.h"

namespace multi_leader {

std::string Leader::Invariants::after(std::span<const Leader* const> all, std::size_t stepped) {
  if (all[stepped] == nullptr) return "";
  const Leader& node = *all[stepped];
  const auto name_of = [](const Leader& leader) {
    return leader.names_.display_name(leader.self_);
  };
  NodeHistory& history = histories_[node.self_];
  has_lost_a_disk_ |= history.life != 0 && history.life != node.disk_.id.life;
  if (history.boot != node.boot_) history = {.boot = node.boot_, .life = node.disk_.id.life};

  for (const std::string& key : node.changed_) {
    const crdt::Value& value = node.map().at(key);
    for (const Leader* other : all)
      if (other != nullptr && other != &node && other->applied() == node.applied() &&
          other->map().at(key) != value)
        return "Convergence: " + name_of(node) + " and " + name_of(*other) +
               " have the same updates, but differ in `" + key + "`";
    if (value.versions.empty() || has_lost_a_disk_) continue;
    const std::uint64_t stamp = value.newest().stamp;
    if (stamp < std::exchange(history.newest_stamps[key], stamp))
      return "Resurrection: on " + name_of(node) + ", `" + key + "` went back to an older version";
  }
  return "";
}

}  // namespace multi_leader
