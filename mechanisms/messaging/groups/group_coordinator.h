// The coordinator of consumer groups. It tracks each group's members and assigns every partition to
// one of them. It runs on the broker that leads the offsets log (log/broker.h).
//
// Guarantee: a partition is not reassigned until its previous owner has released it, or has been
// silent for so long that it must have stopped on its own.
#pragma once
#include <array>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "mechanisms/core/settings.h"
#include "mechanisms/messaging/groups/messages.h"

namespace messaging {

enum class RebalanceProtocol : std::uint8_t {
  eager,        // All members release all partitions, then get a new assignment.
  cooperative,  // Only the partitions that move are paused.
};
constexpr auto names(RebalanceProtocol) {
  return std::array<std::string_view, 2>{"eager", "cooperative"};
}

struct GroupSettings {
  static constexpr bool kFlattenSettings = true;
  RebalanceProtocol rebalance = RebalanceProtocol::cooperative;
  core::Duration session_timeout = std::chrono::seconds(1);
  FIELDS(GroupSettings, rebalance, session_timeout)
  static constexpr auto kDeclared =
      std::array{core::Setting{"rebalance", "", "", "",
                               "When members join or leave: pause all partitions until all are "
                               "released, or only those that move."},
                 core::Setting{"session_timeout", "1ms", "1h", "",
                               "A consumer that is silent for this long loses its partitions. A "
                               "new coordinator waits this long before it "
                               "assigns any.",
                               "5s"}};
};

class GroupCoordinator {
 public:
  struct Assignment {
    std::uint64_t generation = 0;
    std::set<Partition> may_have;
  };
  // `partitions`: those of all topics that the group reads, ascending.
  Assignment on_heartbeat(core::Time now, core::NodeId member, const GroupHeartbeat& m,
                          const std::vector<Partition>& partitions, const GroupSettings& settings);
  // Whether this member may still commit offsets.
  bool owns_partition(const std::string& group, core::NodeId member, Partition partition) const;
  std::size_t member_count() const;
  std::uint64_t rebalance_count() const { return rebalances_; }
  friend bool operator==(const GroupCoordinator&, const GroupCoordinator&) = default;

 private:
  struct Member {
    core::Time heard{};
    std::uint64_t number = 0;          // The number of that heartbeat.
    std::vector<Partition> claimed{};  // The partitions it claimed then.
    std::set<Partition> holds;  // The partitions it has claimed, plus those assigned to it since.
    friend bool operator==(const Member&, const Member&) = default;
  };
  struct Group {
    std::uint64_t generation = 0;
    core::Time ready{};     // No new assignments before this time.
    bool stopping = false;  // Until all partitions are released.
    std::map<core::NodeId, Member> members;
    std::map<Partition, core::NodeId> shares;
    friend bool operator==(const Group&, const Group&) = default;
  };

  static void assign_partitions(Group& group, const std::vector<Partition>& partitions,
                                RebalanceProtocol how);
  static bool is_owned_by_other(const Group& group, core::NodeId member, Partition partition);

  std::map<std::string, Group> groups_;
  std::uint64_t rebalances_ = 0;
};

}  // namespace messaging
