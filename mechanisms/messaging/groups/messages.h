// Messages between the members of a consumer group and its coordinator. Several times a second, a
// member reports the partitions it owns and receives its assignment. That is enough to join, leave,
// rebalance and detect failures (as in Kafka since KIP-848).
#pragma once
#include <compare>
#include <optional>
#include <string>
#include <vector>

#include "mechanisms/messaging/log/messages.h"

namespace messaging {

// A group's position in a partition. It can be rewound to read again; a rewound position supersedes
// all earlier ones.
struct Position {
  std::uint32_t rewinds{};  // How often it was rewound.
  Offset offset{};          // Everything before this offset is done.
  FIELDS(Position, rewinds, offset)
  friend auto operator<=>(const Position& a, const Position& b) {
    return a.rewinds != b.rewinds ? a.rewinds <=> b.rewinds : a.offset <=> b.offset;
  }
};

struct GroupHeartbeat {
  std::uint64_t number{};  // A member accepts only the reply to its latest heartbeat.
  std::string group;
  std::vector<Partition> owned;  // It is consuming these.
  bool leaves{};
  std::vector<std::string> topics{kEventsTopic};  // The same for all members of a group.
  FIELDS(GroupHeartbeat, number, group, owned, leaves, topics)
};
struct AssignedPartition {
  Partition partition{};
  // Where to resume. Empty if the group has not committed yet.
  std::optional<Position> committed{};
  FIELDS(AssignedPartition, partition, committed)
};
struct GroupReply {
  std::uint64_t number{};
  Status status{};
  std::uint64_t generation{};               // Counts how often the group was rebalanced.
  std::vector<AssignedPartition> assigned;  // It may consume these, and no others,
  core::Duration session{};  // and must stop on its own after this long without a reply.
  static constexpr bool kReply = true;
  FIELDS(GroupReply, number, status, generation, assigned, session)
};
struct Commit {
  std::uint64_t number{};
  std::string group;
  Partition partition{};
  Position position;
  FIELDS(Commit, number, group, partition, position)
};
struct CommitReply {
  std::uint64_t number{};
  Status status{};
  static constexpr bool kReply = true;
  FIELDS(CommitReply, number, status)
};

}  // namespace messaging
