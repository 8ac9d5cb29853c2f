// Kafka's wire format: the requests of Kafka 0.11, which brought record batches of format 2.
#pragma once
#include <array>
#include <map>

#include "labs/gateways/wire.h"
#include "mechanisms/messaging/log/messages.h"

namespace gateways::kafka {

inline constexpr std::size_t kMaxRequest = 2u << 20;
inline constexpr std::size_t kMaxOther = 64 * 1024;  // For any request except Produce.

enum class Api : std::int16_t {
  produce,
  fetch,
  list_offsets,
  metadata,
  offset_commit = 8,
  offset_fetch,
  find_coordinator,
  join_group,
  heartbeat,
  leave_group,
  sync_group,
  api_versions = 18
};
// Some clients do not negotiate each request: they infer a release of Kafka from these ranges, and
// use that release's versions.
struct ApiVersionRange {
  Api api{};
  std::int16_t oldest = 0, newest = 0;
  std::int16_t throttled = 99;  // From this version on, the response begins with a throttle time.
};
inline constexpr std::array kVersions{
    ApiVersionRange{Api::produce, 3, 3},          ApiVersionRange{Api::fetch, 4, 4, 1},
    ApiVersionRange{Api::list_offsets, 1, 1},     ApiVersionRange{Api::metadata, 0, 4, 3},
    ApiVersionRange{Api::offset_commit, 2, 3, 3}, ApiVersionRange{Api::offset_fetch, 1, 1},
    ApiVersionRange{Api::find_coordinator, 0, 0}, ApiVersionRange{Api::join_group, 0, 2, 2},
    ApiVersionRange{Api::heartbeat, 0, 1, 1},     ApiVersionRange{Api::leave_group, 0, 1, 1},
    ApiVersionRange{Api::sync_group, 0, 1, 1},    ApiVersionRange{Api::api_versions, 0, 2}};
bool is_supported(Api api, std::int16_t version);

enum Error : std::uint16_t {
  kNone = 0,
  kOffsetOutOfRange = 1,
  kCorruptMessage = 2,
  kUnknownTopicOrPartition = 3,
  kLeaderNotAvailable = 5,
  kTimedOut = 7,
  kMessageTooLarge = 10,
  kCoordinatorNotAvailable = 15,
  kIllegalGeneration = 22,
  kInconsistentProtocol = 23,
  kUnknownMember = 25,
  kInvalidSessionTimeout = 26,
  kRebalanceInProgress = 27,
  kUnsupportedVersion = 35,
  kUnsupportedCompression = 76,
  kGroupFull = 81,
  kInvalidRecord = 87,
};

// What a request says about one partition.
struct PartitionRequest {
  std::string topic;
  std::int32_t index = 0;   // From 0.
  std::int64_t offset = 0;  // In ListOffsets, a time; -1: the end; -2: the start.
  std::vector<messaging::Message> messages{};
  Error error = kNone;  // Why the messages cannot be accepted.
  bool at_end = false;  // A Fetch has found no record at its offset.
};
struct GroupRequest {
  std::string name, member;
  std::int32_t generation = 0, session_ms = 0;
  // JoinGroup: metadata by protocol. SyncGroup: assignment by member.
  std::vector<std::pair<std::string, std::string>> entries;
};
struct ApiRequest {
  Api api{};
  std::int16_t version = 0;
  std::int32_t correlation = 0;
  std::int16_t acks = -1;                          // Produce.
  std::int32_t wait_ms = 0;                        // Fetch.
  std::optional<std::vector<std::string>> topics;  // Metadata; nullopt: all topics.
  GroupRequest group;
  std::vector<PartitionRequest> partitions;
};

bool begins_with_throttle_time(const ApiRequest& request);
// Returns the length of the first request; 0: it is incomplete. Throws BadWire.
std::size_t read_request(std::string_view bytes, ApiRequest& request);
// A batch that covers the offsets from `from` to before `next`. `epoch_ms`: the Unix time at which
// the world began.
std::string encode_record_batch(const std::vector<messaging::Record>& records,
                                messaging::Offset from, messaging::Offset next,
                                std::int64_t epoch_ms);
std::int64_t to_world_millis(core::Time time);

}  // namespace gateways::kafka
