// Clients that take turns. Each queues for a lock, a semaphore or a barrier in a coordination
// service, and holds it for a while. A client that never releases the lock is an elected leader.
//
// Guarantee: while clocks run at a steady rate, no two clients with `check_lease` believe that they
// hold the same lock at the same time. What an earlier holder has sent can still arrive late;
// fencing tokens protect against that (`fenced` in interfaces/endpoint/handler.h).
#pragma once
#include <array>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "mechanisms/coordination/recipes/lock_queue.h"
#include "mechanisms/coordination/session_client.h"
#include "mechanisms/core/ground_truth.h"
#include "mechanisms/core/picture.h"
#include "mechanisms/traffic/clients/clients.h"
#include "mechanisms/traffic/clients/metrics.h"
#include "mechanisms/traffic/clients/outcomes.h"

namespace coordination {

struct LockFlaws {
  bool trust_service_clock{};
  FIELDS(LockFlaws, trust_service_clock)
  static constexpr std::array kDeclared{
      core::Setting{"trust_service_clock", "", "", "",
                    "Compares its own clock with a session expiry time that was measured by the "
                    "service's clock."}};
};

// Whether a client takes a second lock while it holds one, and what it does about deadlocks.
enum class NestedLockMode : std::uint8_t {
  none,
  any_order,  // No deadlock handling.
  detect,     // It publishes what it waits for, and backs off if that closes a cycle.
  ascending,  // It takes the lower lock first, so that there is no cycle.
};
constexpr auto names(NestedLockMode) {
  return std::array<std::string_view, 4>{"none", "any-order", "detect", "ascending"};
}

struct LockSettings {
  bool active = true;
  Recipe recipe = Recipe::lock;
  std::uint32_t permits = 2;
  double readers = 0.5;
  std::uint32_t locks = 1;
  NestedLockMode nesting = NestedLockMode::none;
  bool watch_all = false;
  core::Duration think = std::chrono::milliseconds(100);
  core::Duration hold = std::chrono::milliseconds(200);
  core::Duration check_every = std::chrono::milliseconds(50);
  bool check_lease = true;
  double max_drift = 0.01;
  SessionSettings session;
  LockFlaws flaws;
  FIELDS(LockSettings, active, recipe, permits, readers, locks, nesting, watch_all, think, hold,
         check_every, check_lease, max_drift, session, flaws)
  static constexpr std::array kDeclared{
      core::Setting{"active", "", "", "", "The client keeps queueing for a lock on its own."},
      core::Setting{"recipe", "", "", "", "What the clients share."},
      core::Setting{
          "permits", "1", "1000", "clients",
          "How many clients may hold the semaphore, or must arrive before the barrier opens."},
      core::Setting{"readers", "0", "1", "",
                    "With a read-write lock: the share of acquisitions that are for reading."},
      core::Setting{"locks", "1", "1000", "locks",
                    "Number of locks. Each time, a client picks one at random."},
      core::Setting{"nesting", "", "", "",
                    "With several plain locks: take two at a time, in any order, with deadlock "
                    "detection, or in ascending order."},
      core::Setting{"watch_all", "", "", "",
                    "Every waiter watches the whole queue. Off: each watches its predecessor."},
      core::Setting{"think", "0", "1h", "", "How long a client waits before it queues again."},
      core::Setting{"hold", "0", "1000h", "", "How long it holds the lock."},
      core::Setting{"check_every", "1ms", "1h", "", "How often a holder checks its lease."},
      core::Setting{"check_lease", "", "", "",
                    "A holder checks by its own clock whether its session may "
                    "have ended."},
      core::Setting{"max_drift", "0", "0.4", "",
                    "The maximum clock drift, as a fraction. A holder gives up slightly early to "
                    "allow for it."}};
};

inline constexpr core::Metric kAcquired{"lock_acquired_total", core::Metric::Kind::counter, "locks",
                                        "How often it acquired the lock.",
                                        core::BetterDirection::higher};
inline constexpr core::Metric kLost{"lock_lost_total", core::Metric::Kind::counter, "locks",
                                    "How often a holder lost its lock before it was done.",
                                    core::BetterDirection::lower};
inline constexpr core::Metric kWait{"lock_wait_ms", core::Metric::Kind::timing, "ms",
                                    "Time from queueing to acquiring the lock.",
                                    core::BetterDirection::lower};
inline constexpr core::Metric kDeadlocks{"lock_deadlocks_total", core::Metric::Kind::counter, "",
                                         "How often it backed off to break a cycle of waits.",
                                         core::BetterDirection::lower};

class LockClient {
 public:
  enum class TimerKind : std::uint8_t { queue_up, check_lease, let_go };
  friend constexpr auto names(TimerKind) {
    return std::array<std::string_view, 3>{"queue_up", "check_lease", "let_go"};
  }
  struct Insides {
    std::string lock, place;
    std::uint64_t token{};
    std::uint64_t acquired{}, lost{};
    SessionId session{};
    core::NodeId server{};
    FIELDS(Insides, lock, place, token, acquired, lost, session, server)
    friend core::Picture picture(const Insides& shown) {
      if (shown.token != 0)
        return {.locks = {{shown.lock, {"token " + std::to_string(shown.token)}, {}}}};
      if (!shown.place.empty()) return {.locks = {{shown.lock, {}, {shown.place}}}};
      return clients::outcomes_picture(shown.acquired - std::min(shown.acquired, shown.lost),
                                       shown.lost);
    }
  };
  class Invariants {
   public:
    std::string after(std::span<const LockClient* const> nodes, std::size_t stepped,
                      const core::GroundTruth& truth);

   private:
    bool clocks_are_steady(std::span<const LockClient* const> nodes,
                           const core::GroundTruth& truth);
    std::map<core::NodeId, std::uint64_t> times_set_;
    std::optional<core::Time> disturbed_;
  };
  using Messages = core::Types<SessionReply>;
  using Requests = core::Types<Hello>;
  using Timers = core::Types<TimerKind, SessionTimer>;
  using Durable = core::NoDurableState;
  using Settings = LockSettings;
  using Step = core::Step;
  static constexpr std::array kAdminCommands{
      core::AdminCommand{"release", "Release the lock now."}};
  static constexpr std::array kMetrics{&kAcquired, &kLost, &kWait, &kDeadlocks, &clients::kRetries};
  static constexpr std::string_view kLeadingRole = "holder", kEpochWord = "token";

  LockClient(const core::Roster& roster, const Settings& settings, Durable);
  void start(Step& step) { on_settings(step, settings_); }
  void on_message(Step& step, core::NodeId from, const SessionReply& m);
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_timer(Step& step, core::Timer<SessionTimer> timer) {
    session_.on_timer(step, timer.kind);
  }
  void on_settings(Step& step, const Settings& settings);
  std::string on_admin_command(Step& step, std::string_view command_line);
  Insides insides() const;
  core::RoleInfo role_info() const;

  bool holds_lock() const { return stage_ == Stage::holding; }
  // Whether it would act now, by its own clock.
  bool assumes_lock_at(core::Time now) const { return holds_lock() && now < lease_end(); }
  friend bool operator==(const LockClient&, const LockClient&) = default;

 private:
  enum class Stage : std::uint8_t {
    idle,
    queueing,    // Creating its node.
    making,      // Creating the queue's parent node first.
    looking,     // Checking whose turn it is.
    asking,      // Checking whether its predecessor still exists.
    announcing,  // Holds its first lock, and is publishing which one it wants next.
    checking,    // Checking whether that closes a cycle.
    waiting,
    holding,
    leaving,
  };

  void request_lock(Step& step);
  void create_lock_node(Step& step);
  void list_queue(Step& step);
  void on_queue_listed(Step& step, const ReadResult& queue);
  void request_second_lock(Step& step);
  void check_deadlock(Step& step, const ReadResult& waits);
  void on_lock_acquired(Step& step);
  void check_lease(Step& step);
  void release_lock(Step& step);
  void on_lock_lost(Step& step, const std::string& why);
  void become_idle(Step& step);
  void on_answer(Step& step, const SessionReply& m);
  core::Time lease_end() const;

  core::NodeId id_;
  core::NodeNames names_;
  std::vector<core::NodeId> services_;
  Settings settings_;
  SessionClient session_;
  Stage stage_ = Stage::idle;
  std::string lock_, lock_node_;  // The paths of the queue and of its own node in it.
  std::string second_;            // The queue of the lock that it takes next, if any.
  // Its node in the queue of the first lock, and its published wait.
  std::vector<std::string> retained_nodes_;
  bool reads_ = false;
  std::uint64_t token_ = 0;
  core::Time queued_{};
  std::uint64_t acquired_ = 0, lost_ = 0;
};

}  // namespace coordination
