// The ZooKeeper wire format: the jute records (zookeeper.jute of ZooKeeper 3.8) for requests and
// replies. Numbers are big-endian; variable-length fields and whole messages are length-prefixed.
#pragma once
#include <cstdint>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "mechanisms/coordination/messages.h"

namespace gateways {

// A malformed request. The start of the next one cannot be determined.
struct BadZookeeper : std::runtime_error {
  using std::runtime_error::runtime_error;
};

enum class ZkOpCode : std::int32_t {
  create = 1,
  remove = 2,
  exists = 3,
  get_data = 4,
  set_data = 5,
  get_acl = 6,
  get_children = 8,
  sync = 9,
  ping = 11,
  get_children_with_stat = 12,
  check = 13,
  multi = 14,
  create_with_stat = 15,
  create_container = 19,  // Curator's recipes create their parent nodes this way.
  auth = 100,
  set_watches = 101,
  close = -11,
};
enum class ZkError : std::int32_t {
  ok = 0,
  system = -1,
  inconsistent = -2,  // Another change in the same request failed.
  unimplemented = -6,
  bad_arguments = -8,
  no_node = -101,
  bad_version = -103,
  under_ephemeral = -108,
  exists = -110,
  not_empty = -111,
  expired = -112,
};
ZkError error_of(coordination::Status status);

// The xid of watch events.
// Used in place of a request number.
constexpr std::int32_t kZkEvent = -1, kZkPing = -2, kZkAuth = -4, kZkSetWatches = -8;

struct ZkConnect {
  std::int64_t seen = 0;
  std::int32_t timeout_ms = 0;
  std::int64_t session = 0;
  std::string password;
};
struct ZkRequest {
  std::int32_t number = 0;
  ZkOpCode code{};
  std::vector<coordination::Change> changes;  // For create, remove, set_data, check and multi,
  std::vector<ZkOpCode> codes;                // and the code of each change.
  coordination::Read read;                    // For all read requests.
  std::int64_t seen = 0;                      // set_watches: report changes after this point.
  std::vector<coordination::Watch> watches;
};

struct ZkLimits {
  std::size_t message = (1u << 20) + 4096;  // Like jute.maxbuffer, plus some overhead.
  std::size_t changes = 1000;               // Of one multi.
  std::size_t watches = 10'000;             // Per set_watches.
};

// The length of the message at the start of `bytes`, including its length prefix; 0 if it is
// incomplete. Throws BadZookeeper.
std::size_t zk_frame_length(std::string_view bytes, const ZkLimits& limits = {});
// Parse one message without its length prefix. Both throw BadZookeeper.
ZkConnect read_zk_connect(std::string_view message);
ZkRequest read_zk_request(std::string_view message, const ZkLimits& limits = {});

// Encode complete messages. Times are since 1970 if `epoch_ms` is the run's start.
std::string encode_connect_response(std::int32_t timeout_ms, std::int64_t session,
                                    const std::string& password);
std::string encode_zk_reply(std::int32_t number, coordination::Index index, ZkError error,
                            const std::string& content = "");
std::string encode_watch_event(const coordination::NodeEvent& happened);
// The body of the reply to a successful request.
std::string encode_reply_body(const ZkRequest& request, const coordination::SessionReply& answer,
                              std::int64_t epoch_ms);
// For a failed multi: the result of each change.
std::string encode_multi_errors(const ZkRequest& request, const coordination::SessionReply& answer);

}  // namespace gateways
