// Kafka's classic group protocol: all members join, one of them computes the assignment, and all
// fetch their share of it. The brokers speak the newer protocol, so membership lives in the
// gateway; committed offsets live in the cluster.
#pragma once
#include <functional>

#include "labs/gateways/kafka/kafka_codec.h"

namespace gateways::kafka {

// Takes a reply without its header. Must not call back into Groups.
using ResponseCallback = std::function<void(const WireWriter&)>;

class GroupCoordinator {
 public:
  static constexpr std::size_t kMaxMembers = 256;  // In all groups together.

  void join(core::Time now, const GroupRequest& request, const ResponseCallback& respond);
  void sync(const GroupRequest& request, const ResponseCallback& respond);
  Error heartbeat(core::Time now, const GroupRequest& request);
  Error leave(core::Time now, const GroupRequest& request);
  Error validate_commit(const GroupRequest& request) const;
  void expire(core::Time now);

 private:
  enum class Phase { joining, syncing, stable };
  struct Member {
    GroupRequest joined;
    core::Time deadline{};
    ResponseCallback awaits_join, awaits_sync;  // Empty: not waiting.
    std::string assignment;
    void renew_session(core::Time now) {
      deadline = now + std::chrono::milliseconds(joined.session_ms);
    }
  };
  struct Group {
    std::int32_t generation = 0;
    Phase phase{};
    std::string protocol;                   // One that all members support.
    std::map<std::string, Member> members;  // The first computes the assignment.
  };
  Error validate_member(const GroupRequest& request) const;
  static void rebalance(core::Time now, Group& group);

  std::map<std::string, Group> groups_;
  std::uint64_t last_member_ = 0;
};

}  // namespace gateways::kafka
