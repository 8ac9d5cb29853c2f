// The lock interface (interfaces/call.h) on a coordination service, by ZooKeeper's recipe (Hunt and
// others, 2010, section 2.4). Each holder creates an ephemeral sequential node under /locks/NAME
// and watches the one before it. The index at which its node was created is its fencing token.
//
// Each holder has a session to itself until it releases the lock. If its node crashes or pauses,
// the session expires and the next holder goes on. What the old one has sent can still arrive late:
// that is what tokens are for.
//
// Guarantee: while clocks run at a steady rate, no two holders with `check_lease` believe that they
// have the same lock at the same time.
#pragma once
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "mechanisms/coordination/keys.h"
#include "mechanisms/coordination/recipes/lock_settings.h"
#include "mechanisms/coordination/session_client.h"
#include "mechanisms/coordination/steady_clocks.h"
#include "mechanisms/interfaces/call.h"

namespace coordination {

enum class LockTimer : std::uint8_t {
  deadline,  // Per holder: its caller no longer waits for the lock.
  lease,     // Per holder: its session may have ended.
};
constexpr auto names(LockTimer) {
  return std::array<std::string_view, 2>{"lock_deadline", "lease"};
}

// A session that is unused for this long is closed, to save its keep-alives.
inline constexpr core::Duration kMaxIdleTime = std::chrono::seconds(10);

class LockHolders {
 public:
  using Step = core::Step;
  // The keys of its session timers start here, after those of its owner's sessions.
  static constexpr std::uint64_t kFirstTimerKey = std::uint64_t{1} << 32;

  static constexpr std::array kMetrics{&kAcquired, &kLost, &kWait, &kDeadlocks};
  // The guarantee.
  class Invariants {
   public:
    std::string after(std::span<const LockHolders* const> nodes, const LockHolders& stepped,
                      const core::GroundTruth& truth);

   private:
    bool clocks_are_steady(std::span<const LockHolders* const> nodes,
                           const core::GroundTruth& truth);
    SteadyClocks clocks_;
  };

  explicit LockHolders(const core::Roster& roster)
      : self_(roster.self), names_(roster.names), servers_(roster.servers()) {}
  void configure(const LockSettings& settings, const SessionSettings& sessions,
                 std::size_t max_holders);
  void acquire(Step& step, const interfaces::Call& call);
  // It goes on after the call's timeout, until the node is gone.
  void release(Step& step, const interfaces::Call& call);
  void on_reply(Step& step, core::NodeId from, const SessionReply& m);
  void on_timer(Step& step, core::Timer<SessionTimer> timer);
  void on_timer(Step& step, core::Timer<LockTimer> timer);

 private:
  enum class Stage : std::uint8_t {
    idle,
    announcing,  // Its wait, since its caller holds another lock.
    checking,    // Whether that wait closes a cycle.
    creating,    // Its node.
    listing,     // The lock's queue.
    watching,    // It is setting a watch on the node before its own.
    waiting,     // For that watch.
    holding,
    removing,  // Its node.
    cleaning,  // It is removing the lock's own node, which fails if others are queued.
  };
  struct Holder {
    std::uint64_t index = 0;
    SessionClient session;
    Stage stage = Stage::idle;
    bool wants_lock = false;
    interfaces::Call call{};     // Its last acquire or release.
    bool unanswered = false;     // That call.
    std::string node{}, wait{};  // The paths of what it has created.
    core::Time asked{};
    Index token = 0;
    bool watches_queue = false;  // Since its last listing.
    // It has watched a node that was already gone. Only the end of the session removes that watch.
    bool has_dead_watch = false;
    core::Time idle_since{};
  };

  Holder* find_holder(const interfaces::Call& call);
  Holder* allocate_holder();
  void submit(Step& step, Holder& holder, Stage stage, SessionClient::Call call);
  void open_session(Step& step, Holder& holder);
  void queue_up(Step& step, Holder& holder);
  void check_for_deadlock(Step& step, Holder& holder, const SessionReply& m);
  void create_node(Step& step, Holder& holder);
  void list_queue(Step& step, Holder& holder);
  void on_answer(Step& step, Holder& holder, const SessionReply& m);
  void on_queue_listed(Step& step, Holder& holder, const SessionReply& m);
  // By the node's own clock.
  core::Time lease_end(const Holder& holder) const;
  bool assumes_lock(const Holder& holder, core::Time now) const;
  void lose_lock(Step& step, Holder& holder, const std::string& why);
  void on_node_lost(Step& step, Holder& holder);
  void leave_queue(Step& step, Holder& holder);
  void become_idle(Step& step, Holder& holder);
  void answer(Step& step, Holder& holder, interfaces::CallResult result);

  core::NodeId self_;
  core::NodeNames names_;
  std::vector<core::NodeId> servers_;
  LockSettings settings_;
  SessionSettings sessions_;
  std::size_t max_holders_ = 0;
  std::vector<Holder> holders_;
};

}  // namespace coordination
