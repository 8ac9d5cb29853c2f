// The lock interface (interfaces/call.h) on a coordination service, by ZooKeeper's recipe (Hunt and
// others, 2010, section 2.4). Each holder creates an ephemeral sequential node under /locks/NAME
// and watches the one before it. The index at which its node was created is its fencing token.
//
// Each holder has a session to itself until it releases the lock. If its node crashes or pauses,
// the session expires and the next holder goes on. The old one is not told: that is what tokens are
// for.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "mechanisms/coordination/session_client.h"
#include "mechanisms/interfaces/call.h"

namespace coordination {

enum class LockTimer : std::uint8_t {
  deadline,  // Per holder: its caller no longer waits for the lock.
};
constexpr auto names(LockTimer) { return std::array<std::string_view, 1>{"lock_deadline"}; }

inline constexpr std::string_view kLocksNode = "locks";
// A session that is unused for this long is closed, to save its keep-alives.
inline constexpr core::Duration kMaxIdleTime = std::chrono::seconds(10);

class LockHolders {
 public:
  using Step = core::Step;
  // The keys of its session timers start here, after those of its owner's sessions.
  static constexpr std::uint64_t kFirstTimerKey = std::uint64_t{1} << 32;

  explicit LockHolders(const core::Roster& roster)
      : self_(roster.self), servers_(roster.servers()) {}
  void configure(const SessionSettings& settings, std::size_t max_holders);
  void acquire(Step& step, const interfaces::Call& call);
  // It goes on after the call's timeout, until the node is gone.
  void release(Step& step, const interfaces::Call& call);
  void on_reply(Step& step, core::NodeId from, const SessionReply& m);
  void on_timer(Step& step, core::Timer<SessionTimer> timer);
  void on_timer(Step& step, core::Timer<LockTimer> timer);

 private:
  enum class Stage : std::uint8_t {
    idle,
    creating,  // Its node.
    listing,   // The lock's queue.
    watching,  // It is setting a watch on the node before its own.
    waiting,   // For that watch.
    holding,
    removing,  // Its node.
    cleaning,  // It is removing the lock's own node, which fails if others are queued.
  };
  struct Holder {
    std::uint64_t index = 0;
    SessionClient session;
    Stage stage = Stage::idle;
    bool wants_lock = false;
    interfaces::Call call{};  // Its last acquire or release.
    bool unanswered = false;  // That call.
    std::string node{};
    Index token = 0;
    // It has watched a node that was already gone. Only the end of the session removes that watch.
    bool has_dead_watch = false;
    core::Time idle_since{};
  };

  Holder* find_holder(const interfaces::Call& call);
  Holder* allocate_holder();
  void submit(Step& step, Holder& holder, Stage stage, SessionClient::Call call);
  void create_node(Step& step, Holder& holder);
  void list_queue(Step& step, Holder& holder);
  void on_answer(Step& step, Holder& holder, const SessionReply& m);
  void on_queue_listed(Step& step, Holder& holder, const SessionReply& m);
  void on_node_lost(Step& step, Holder& holder);
  void leave_queue(Step& step, Holder& holder);
  void become_idle(Step& step, Holder& holder);
  void answer(Step& step, Holder& holder, interfaces::CallResult result);

  core::NodeId self_;
  std::vector<core::NodeId> servers_;
  SessionSettings settings_;
  std::size_t max_holders_ = 0;
  std::vector<Holder> holders_;
};

}  // namespace coordination
