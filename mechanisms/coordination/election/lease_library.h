// The lock interface (interfaces/call.h) on a lease election. Each holder is a candidate for its lock:
// it asks all nodes for a lease, holds the lock with a majority, and renews the lease until it is
// done. Without a majority it gives its grants back and tries again later. This is Redlock
// (Sanfilippo, 2015), with the fencing tokens that Kleppmann found missing in it (2016).
//
// It needs no leader and takes one round trip. But there is no queue, so waiters are served in no
// order, and a lock that many want is often free while they back off.
//
// Guarantees
//   1. While clocks run at a steady rate, no two holders have the same lock at the same time.
//   2. Whatever the clocks do, each token is higher than those granted before it: any two
//      majorities share a node.
#pragma once
#include <map>
#include <set>
#include <span>

#include "mechanisms/coordination/election/messages.h"
#include "mechanisms/coordination/election/settings.h"
#include "mechanisms/coordination/recipes/lock_settings.h"
#include "mechanisms/coordination/steady_clocks.h"
#include "mechanisms/core/step.h"
#include "mechanisms/interfaces/call.h"

namespace election {

class LeaseLibrary {
 public:
  struct Settings {
    core::Duration answer_timeout = std::chrono::milliseconds(200);
    double max_drift = 0.05;
    FIELDS(Settings, answer_timeout, max_drift)
    static constexpr std::array kDeclared{
        core::Setting{"answer_timeout", "1ms", "1h", "", "How long a holder waits for a majority.",
                      "1s"},
        core::Setting{"max_drift", "0", "0.4", "",
                      "The maximum clock drift, as a fraction. A holder gives up slightly early to "
                      "allow for it."}};
  };
  struct Insides {
    std::uint64_t holders{};
    FIELDS(Insides, holders)
  };
  // Each is keyed by its holder.
  enum class TimerKind : std::uint8_t {
    ask,         // Try again, or renew.
    unanswered,  // No majority has answered.
    end,         // The caller no longer waits, or the lease has expired.
  };
  friend constexpr auto names(TimerKind) {
    return std::array<std::string_view, 3>{"ask", "unanswered", "end"};
  }
  // The first guarantee.
  class Invariants {
   public:
    std::string after(std::span<const LeaseLibrary* const> libraries, std::size_t stepped,
                      const core::GroundTruth& truth);

   private:
    coordination::SteadyClocks clocks_;
    core::Duration longest_lease_{};
  };
  using Messages = core::Types<interfaces::Call, LockReply>;
  using Timers = core::Types<TimerKind>;
  using Durable = core::NoDurableState;
  using Step = core::Step;
  static constexpr std::array kMetrics{&coordination::kAcquired, &coordination::kLost,
                                       &coordination::kWait};

  LeaseLibrary(const core::Roster& roster, const Settings& settings, Durable)
      : id_(roster.self), servers_(roster.servers()), settings_(settings) {}
  void start(Step&) {}
  void on_message(Step& step, core::NodeId, const interfaces::Call& m);
  void on_message(Step& step, core::NodeId from, const LockReply& m);
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_settings(Step&, const Settings& settings) { settings_ = settings; }
  Insides insides() const { return {holders_.size()}; }
  core::RoleInfo role_info() const { return {"client", 0}; }

 private:
  struct Holder {
    interfaces::Call call;
    core::Time began{};
    resilience::Backoff backoff;
    std::uint64_t token = 0;
    std::optional<core::Time> holds_until{};
    // Of the round of requests that is open, if `number` is not 0.
    std::uint64_t number = 0;
    core::Time asked{};
    core::Duration lease{};  // The shortest that was granted.
    std::set<core::NodeId> grants{}, refusals{};
  };
  using Entry = std::map<std::uint64_t, Holder>::iterator;

  void ask(Step& step, Entry entry);
  void on_majority(Step& step, Entry entry);
  void on_no_majority(Step& step, Entry entry);
  void release_grants(Step& step, const Holder& holder) const;
  void remove(Step& step, Entry entry);

  core::NodeId id_;
  std::vector<core::NodeId> servers_;
  Settings settings_;
  std::map<std::uint64_t, Holder> holders_;
  std::uint64_t highest_token_ = 0;  // That it has used or heard of.
};

}  // namespace election
