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
  bool is_known() const { return !metadata_.leaders.empty(); }
  // Empty if there is no such topic, or it is not known yet.
  PartitionRange partitions_of(const std::string& topic) const {
    const auto it = metadata_.topics.find(topic);
    if (it == metadata_.topics.end()) return {};
    const PartitionRange range = it->second;
    return std::size_t{range.first} + range.count <= metadata_.leaders.size() ? range
                                                                              : PartitionRange{};
  }
  // Of the topic `events`.
  Partition partition_count() const { return partitions_of(kEventsTopic).count; }
  const Topics& topics() const { return metadata_.topics; }
  friend bool operator==(const PartitionLeaders&, const PartitionLeaders&) = default;

 private:
  std::vector<core::NodeId> brokers_;
  std::size_t request_count_ = 0;
  Leaders metadata_;
};

}  // namespace messaging
