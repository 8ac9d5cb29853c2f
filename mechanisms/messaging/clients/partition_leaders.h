// A client's view of the partition leaders. It asks the brokers in turn until one knows.
#pragma once
#include <vector>

#include "mechanisms/core/step.h"
#include "mechanisms/messaging/log/messages.h"

namespace messaging {

// With no leader: an election takes about this long.
inline constexpr core::Duration kAskAgain = std::chrono::milliseconds(20);

class PartitionLeaders {
 public:
  explicit PartitionLeaders(std::vector<core::NodeId> brokers) : brokers_(std::move(brokers)) {}

  void request_metadata(core::Step& step) {
    if (!brokers_.empty()) step.send(brokers_[request_count_++ % brokers_.size()], AskLeaders{});
  }
  void on_metadata(const Leaders& m) {
    if (m.version >= metadata_.version) metadata_ = m;
  }
  // kNobody if it has no leader, or the leader is not known yet.
  core::NodeId leader_of(Partition partition) const {
    return partition < metadata_.leaders.size() ? metadata_.leaders[partition] : core::kNobody;
  }
  // The topic's partition count; 0: not known yet.
  Partition partition_count() const {
    return metadata_.leaders.empty()
               ? 0
               : static_cast<Partition>(metadata_.leaders.size() - 1) - first_result_partition();
  }
  // The partitions of Topic::results follow these.
  Partition first_result_partition() const {
    return metadata_.results < metadata_.leaders.size() ? metadata_.results : 0;
  }
  friend bool operator==(const PartitionLeaders&, const PartitionLeaders&) = default;

 private:
  std::vector<core::NodeId> brokers_;
  std::size_t request_count_ = 0;
  Leaders metadata_;
};

}  // namespace messaging
