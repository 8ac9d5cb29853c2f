// Redis streams in front of the replicated log. A stream is all records with its name as their key,
// and the record at offset 41 has the ID 42-0. A group commits the offset of its oldest
// unacknowledged entry. Only the gateway knows which consumer has which entry, so a new gateway
// redelivers everything from that offset.
#pragma once
#include "labs/gateways/log_client.h"

namespace gateways {

struct RespCall;

struct StreamGroup {
  messaging::Offset next = 0;  // Everything before was delivered.
  // Not acknowledged, with a hash of the consumer's name.
  std::map<messaging::Offset, std::size_t> pending;
};

struct RespStreams {
  static constexpr std::size_t kMaxPending = 10'000;  // In one group.
  explicit RespStreams(Gateway& gateway) : log(gateway) {}

  messaging::Partition partition(const std::string& stream) const;
  // `then` gets the group, or null and the error to reply with.
  void find_group(const std::string& stream, const std::string& name,
                  std::function<void(StreamGroup*, const std::string&)> then);
  void commit(const std::string& stream, const std::string& name, const StreamGroup& group,
              std::function<void(bool)> then);

  LogClient log;
  // By their names in the cluster. None is ever removed.
  std::map<std::string, StreamGroup> groups;
};

// The offset that follows the entry with this ID.
std::optional<messaging::Offset> offset_after_id(std::string_view id);
std::string encode_stream_entry(const messaging::Record& record);
inline constexpr const char* kBadStreamId =
    "-ERR Invalid stream ID specified as stream command argument\r\n";
inline constexpr const char* kLogUnavailable =
    "-ERR the log is unavailable or at a limit: the command may or may not have been done\r\n";

namespace resp {
void xadd(const RespCall& c);
void xread(const RespCall& c);  // Also XREADGROUP.
void xgroup_create(const RespCall& c);
void xack(const RespCall& c);
}  // namespace resp

}  // namespace gateways
