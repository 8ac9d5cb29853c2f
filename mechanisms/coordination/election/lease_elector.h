// Leader election with leases: a node that a majority has granted a lease leads until it expires,
// and renews it before then. A one-round variant of PaxosLease (Trencseni, Gazso, Reinhardt 2012):
// nothing is written to disk, and clocks need not agree, only run at about the same rate.
//
//   ask        A candidate asks all nodes, including itself, not to grant a lease to any other node
//              for `lease`.
//   grant      A node agrees if its previous grant to another node has expired.
//   lead       With a majority, the candidate leads from the time it asked until shortly before the
//              first grant can expire.
//   release    Without one, it releases its grants, backs off (resilience/backoff.h) and retries.
//
// Guarantee: at most one node leads at any time, provided that no clock is set, no clock drifts by
// more than `max_drift`, and `lease` is not changed. A paused node may believe that it still leads
// until it checks its clock.
//
// If all nodes ask at once, each grants itself and none has a majority. Without jitter in `retry`,
// this keeps repeating.
//
// The group also grants named locks to its callers, in the same way: see lease_library.h.
#pragma once
#include <array>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "mechanisms/coordination/election/lock_grants.h"
#include "mechanisms/coordination/election/messages.h"
#include "mechanisms/coordination/election/metrics.h"
#include "mechanisms/coordination/election/settings.h"
#include "mechanisms/coordination/steady_clocks.h"
#include "mechanisms/core/picture.h"
#include "mechanisms/core/step.h"

namespace election {

class LeaseElector {
 public:
  enum class TimerKind : std::uint8_t {
    ask,         // Try to acquire or renew the lease.
    unanswered,  // No majority has answered.
    end,         // Its own lease has expired.
  };
  friend constexpr auto names(TimerKind) {
    return std::array<std::string_view, 3>{"ask", "unanswered", "end"};
  }
  struct Insides {
    core::NodeId granted_to{};
    std::uint32_t grants{};     // That it has got itself.
    std::string holder_name{};  // Of `granted_to`; empty: nobody.
    std::vector<core::LockRow> locks{};
    FIELDS(Insides, granted_to, grants, holder_name, locks)
    friend core::Picture picture(const Insides& shown) {
      core::LockRow lease{"lease", {}, {}};
      if (!shown.holder_name.empty()) lease.held.push_back(shown.holder_name);
      core::Picture drawn{.locks = shown.locks};
      drawn.locks.insert(drawn.locks.begin(), lease);
      return drawn;
    }
  };
  // The guarantee.
  class Invariants {
   public:
    std::string after(std::span<const LeaseElector* const> nodes, std::size_t stepped,
                      const core::GroundTruth& truth);

   private:
    coordination::SteadyClocks clocks_;
  };
  using Messages = core::Types<LeaseRequest, Grant, Refusal, Release, LockRequest, LockRelease>;
  using Timers = core::Types<TimerKind>;
  using Durable = HighestTokens;
  using Settings = LeaseSettings;
  using Step = core::Step;
  static constexpr std::array kMetrics{&kStarted, &kWon, &kMessages, &kDuration};
  static constexpr std::string_view kLeadingRole = "leader";

  LeaseElector(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const LeaseRequest& m);
  void on_message(Step& step, core::NodeId from, const Grant& m);
  void on_message(Step& step, core::NodeId from, const Refusal& m);
  void on_message(Step& step, core::NodeId from, const Release& m);
  void on_message(Step& step, core::NodeId from, const LockRequest& m) {
    if (!locks_.abstains(step.now))
      step.send(from, locks_.grant_or_refuse(step, m, settings_.lease));
  }
  void on_message(Step&, core::NodeId, const LockRelease& m) { locks_.release(m); }
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_settings(Step& step, const Settings& settings);
  Insides insides() const {
    return {granted_to_, static_cast<std::uint32_t>(grants_.size()),
            granted_to_ == core::kNobody ? "" : names_.of(granted_to_), locks_.first_rows()};
  }
  core::RoleInfo role_info() const;

  core::NodeId id() const { return id_; }
  const Settings& settings() const { return settings_; }
  // By its own clock.
  bool is_leader_at(core::Time now) const { return leads_until_ && now < *leads_until_; }

 private:
  void request_lease(Step& step);
  void grant_or_refuse(Step& step, core::NodeId to, const LeaseRequest& ask);
  void on_grant(Step& step, core::NodeId from, std::uint64_t number);
  void abandon_attempt(Step& step);
  void schedule_retry(Step& step);
  bool is_peer(core::NodeId id) const;
  template <class M>
  void send(Step& step, core::NodeId to, const M& message) {
    step.count(kMessages);
    step.send(to, message);
  }

  core::NodeId id_;
  core::NodeNames names_;
  std::vector<core::NodeId> members_;
  Settings settings_;

  // What it has granted.
  core::NodeId granted_to_ = core::kNobody;
  std::uint64_t granted_number_ = 0;
  core::Time granted_until_{};
  LockGrants locks_;

  // What it has requested.
  std::uint64_t number_ = 0;  // 0: it is not asking.
  std::uint64_t last_number_ = 0;
  core::Time requested_at_{};
  core::Duration requested_lease_{};
  std::set<core::NodeId> grants_, refusals_;
  std::optional<core::Time> leads_until_;
  resilience::Backoff backoff_;
  std::optional<core::Time> missed_;  // When it lost track of the leader.
};

}  // namespace election
