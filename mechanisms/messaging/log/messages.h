// Messages between brokers, their controller and their clients.
#pragma once
#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "mechanisms/core/operation.h"
#include "mechanisms/core/step.h"
#include "mechanisms/messaging/log/segmented_log.h"

namespace messaging {

// Partitions are numbered from 1, through all topics. Partition 0 is the log of the consumer
// groups' offsets.
using Partition = std::uint32_t;
inline constexpr Partition kOffsets = 0;

struct PartitionRange {
  Partition first{}, count{};
  FIELDS(PartitionRange, first, count)
  bool contains(Partition partition) const {
    return partition >= first && partition - first < count;
  }
};
using Topics = std::map<std::string, PartitionRange>;

// Every cluster has the topic `events`, from partition 1 on. It can set the last of those
// partitions aside as the topic `results`, for what consumers compute from the events.
inline constexpr char kEventsTopic[] = "events", kResultsTopic[] = "results";

inline std::string_view topic_of(const Topics& topics, Partition partition) {
  for (const auto& [name, range] : topics)
    if (range.contains(partition)) return name;
  return kEventsTopic;
}
inline std::string partition_name(std::string_view topic, Partition partition) {
  return (topic == kEventsTopic ? "p" : std::string(topic) + "/p") + std::to_string(partition);
}

// --- The controller decides who leads.
struct PartitionState {
  std::uint64_t version{};  // Counts its changes.
  Epoch epoch{};
  core::NodeId leader{};  // 0: no eligible replica.
  bool unclean{};  // The leader was out of sync when elected, and may lack acknowledged records.
  // The brokers with a copy; the first is the preferred leader.
  std::vector<core::NodeId> replicas;
  std::vector<core::NodeId> in_sync;  // The replicas that have every acknowledged record.
  FIELDS(PartitionState, version, epoch, leader, unclean, replicas, in_sync)
};
inline bool contains_node(const std::vector<core::NodeId>& nodes, core::NodeId node) {
  return std::ranges::contains(nodes, node);
}
// No broker knows both how long every partition is and how far the groups have read, so the
// controller's heartbeats pass each one's share around. Only metrics and pictures use it.
struct PartitionExtent {
  Offset start{}, watermark{};
  FIELDS(PartitionExtent, start, watermark)
};
struct OffsetReport {
  std::map<Partition, PartitionExtent> extents;                  // From their leaders.
  std::map<std::string, std::map<Partition, Offset>> committed;  // By group, from the coordinator.
  FIELDS(OffsetReport, extents, committed)
};
struct Metadata {
  std::uint64_t version{};                 // Increases with each change.
  std::vector<PartitionState> partitions;  // By number.
  core::Duration lease{};  // The receiver is not replaced for this long after `alive_at`.
  // From its last Alive. Counting from arrival would let a delayed message renew an expired lease.
  core::Time alive_at{};
  OffsetReport progress{};
  Topics topics{};
  FIELDS(Metadata, version, partitions, lease, alive_at, progress, topics)
};
struct BrokerHeartbeat {
  std::uint64_t version{};  // The version of its metadata.
  core::Time at{};          // By its own clock.
  OffsetReport progress{};
  FIELDS(BrokerHeartbeat, version, at, progress)
};
// A leader reports that followers have fallen behind or caught up.
struct ChangeIsr {
  Partition partition{};
  std::uint64_t version{};  // The version of the state to change.
  std::vector<core::NodeId> in_sync;
  FIELDS(ChangeIsr, partition, version, in_sync)
};

// --- Replication. Fetching from an offset confirms that everything before it is on the follower's
// disk.
struct Fetch {
  std::uint64_t number{};
  Epoch epoch{};
  Offset offset{};
  Epoch last_epoch{};  // The epoch of the record before the offset.
  Offset watermark{};  // As known to the follower.
  FIELDS(Fetch, number, epoch, offset, last_epoch, watermark)
};
struct FetchReply {
  std::uint64_t number{};
  Epoch epoch{};
  // The logs diverge where this epoch ends: truncate there and fetch again.
  std::optional<EpochStart> parted;
  Offset start{};                  // The start of the leader's log.
  Offset watermark{};              // Everything before it is on all in-sync replicas.
  std::vector<EpochStart> epochs;  // The epochs that begin in these records.
  std::vector<Record> records;
  static constexpr bool kReply = true;
  FIELDS(FetchReply, number, epoch, parted, start, watermark, epochs, records)
};
// Asks other replicas for the records of a damaged segment.
struct RepairSegment {
  Offset base{}, end{};
  Epoch epoch{};  // The epoch of the last record.
  FIELDS(RepairSegment, base, end, epoch)
};
struct RepairSegmentReply {
  Offset base{}, end{};
  core::Bytes data;
  static constexpr bool kReply = true;
  FIELDS(RepairSegmentReply, base, end, data)
};

// --- Clients.
enum class Acks : std::uint8_t {
  none,    // No reply is sent.
  leader,  // When it is on the leader's disk.
  all,     // When it is on the disks of all in-sync replicas.
};
constexpr auto names(Acks) { return std::array<std::string_view, 3>{"none", "leader", "all"}; }

enum class Status : std::uint8_t {
  ok,
  not_leader,
  too_few_replicas,  // Fewer than `min_in_sync` replicas are in sync: rejected and not appended.
  out_of_order,      // Earlier records from this producer are missing.
  out_of_range,      // The log does not hold this offset.
  not_a_member,      // Another group member owns this partition now.
  full,              // From a work queue: try again later.
  too_large,         // One message is over the limit, so none of the batch was appended.
  fenced,            // The transaction is over, or a newer writer has taken its transactional id.
};
constexpr auto names(Status) {
  return std::array<std::string_view, 9>{"ok",           "not_leader",   "too_few_replicas",
                                         "out_of_order", "out_of_range", "not_a_member",
                                         "full",         "too_large",    "fenced"};
}

struct Message {
  std::string key, value;
  bool urgent{};          // A work queue handles it first. A log ignores this.
  std::uint64_t trace{};  // A header: the user's operation that caused it.
  FIELDS(Message, key, value, urgent, trace)
};
struct Produce {
  std::uint64_t number{};  // Echoed in the reply.
  Partition partition{};
  Acks acks{};
  std::uint64_t producer{};  // 0: the messages are not numbered, so a retry is appended again.
  std::uint64_t sequence{};  // The sequence number of the first message.
  std::vector<Message> messages;
  std::uint64_t operation{};  // The client operation that it belongs to.
  std::optional<TransactionTag> transaction{};
  FIELDS(Produce, number, partition, acks, producer, sequence, messages, operation, transaction)
  core::CallIds call() const { return {operation, number, false}; }
};
struct ProduceReply {
  std::uint64_t number{};
  Status status{};
  Offset offset{};  // The offset of the first message.
  static constexpr bool kReply = true;
  FIELDS(ProduceReply, number, status, offset)
  core::TrafficClass traffic() const {
    return status != Status::ok ? core::TrafficClass::failed : core::TrafficClass::ordinary;
  }
  core::CallIds call() const { return {0, number, true}; }
};
struct Poll {
  std::uint64_t number{};
  Partition partition{};
  Offset offset{};
  std::uint32_t most{};   // Records.
  bool read_committed{};  // Skip aborted transactions, and stop at the first open one.
  // Asks for no records, only for the offset (`next`) that the log had reached at this time.
  std::optional<core::Time> since{};
  FIELDS(Poll, number, partition, offset, most, read_committed, since)
};
struct PollReply {
  std::uint64_t number{};
  Status status{};
  Offset next{};  // Where to continue.
  Offset start{}, watermark{};
  std::vector<Record> records;
  static constexpr bool kReply = true;
  FIELDS(PollReply, number, status, next, start, watermark, records)
};
struct AskLeaders {
  FIELDS(AskLeaders)
};
struct Leaders {
  std::uint64_t version{};
  std::vector<core::NodeId> leaders;  // By partition; 0: none.
  Topics topics{};
  FIELDS(Leaders, version, leaders, topics)
};

}  // namespace messaging
