// Who has led each shard of a group, over the whole run. A shard is a set of peers, or a numbered
// part of their nodes that has a leader of its own, such as `range 7`.
#pragma once
#include <string>
#include <vector>

#include "labs/engine/timeline/timeline.h"

namespace charts {

class LeaderHistory {
 public:
  struct Tenure {
    core::Time since{};
    core::NodeId leader = core::kNobody;  // Of those that claim to lead, with the highest epoch.
    double epoch = 0;
  };
  struct Shard {
    std::string name, label;  // `shard 7` and `7`.
    std::vector<Tenure> tenures;
  };

  // Costs little unless a role has changed.
  void catch_up(const timeline::Timeline& line, const std::string& group);
  // One for a plain cluster; none if the group's kind has no leader.
  const std::vector<Shard>& shards() const { return shards_; }
  const std::string& epoch_word() const { return epoch_word_; }

 private:
  std::uint64_t line_ = 0;
  std::string group_;
  std::size_t changes_ = 0;  // How many changes of roles `shards_` reflects.
  std::vector<Shard> shards_;
  std::string epoch_word_;
};

// Whether the kind of this group has a leading role.
bool has_leaders(const record::Recording& run, const std::string& group);

}  // namespace charts
