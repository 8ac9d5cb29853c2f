// Brings the nodes of a service to the wanted version. Like a Kubernetes controller, it follows no script: in each round it compares what the nodes report with what they should run, and orders the next change. A rollback, a new wish in mid-release and a node that returns late are therefore no special cases.
//
// It runs on the group's first node, from the first release on. While that node is down, the release pauses.
//
// Guarantees
//   1. At most `batch` nodes are out of service for a release. A node that falls silent while it restarts still counts, since the new version may be the reason.
//   2. The last node in service is never taken out: it starts the new version beside the old one.
//   3. With canaries, no other node gets a new version before they have passed.
#pragma once
#include "mechanisms/serving/releases/messages.h"

namespace releases {

inline constexpr core::Metric kRollbacks{"release_rollbacks_total", core::Metric::Kind::counter,
                                         "rollbacks",
                                         "Canaries that have failed and were rolled back."};

class Controller {
 public:
  static constexpr core::Duration kRound = std::chrono::milliseconds(250);

  Controller(const core::Roster& roster, ReleaseState state);
  core::NodeId host() const { return group_.front(); }
  // Also when the node starts.
  void set(core::Step& step, Version wanted, const Settings& settings);
  void on_round(core::Step& step);
  void on_report(core::NodeId from, const ReleaseReport& report);

  // Of the current or the latest canary.
  const std::vector<core::Comparison>& comparisons() const { return comparisons_; }
  friend bool operator==(const Controller&, const Controller&) = default;

 private:
  static constexpr std::uint32_t kMaxMissedRounds = 8;
  struct Member {
    ReleaseReport report{};    // The latest. Round 0: none yet.
    std::uint32_t missed = 0;  // Rounds since then.
    bool is_silent() const { return missed > kMaxMissedRounds; }
    bool is_live() const { return report.round > 0 && !is_silent(); }
    friend bool operator==(const Member&, const Member&) = default;
  };

  // Which version is approved.
  void follow_wanted_version(core::Step& step);
  void begin_trial(const core::Locations& locations);
  void judge_trial(core::Step& step);
  void end_trial();
  void approve();
  void reject(core::Step& step, const std::string& reason);
  void choose_baseline(const core::Locations& locations);

  // How the nodes get there.
  void update_pending_orders();
  void roll();
  void switch_together();
  void send_orders(core::Step& step);
  void announce_completion(core::Step& step);
  Version version_for(core::NodeId node) const;
  std::vector<core::NodeId> outdated_nodes() const;
  std::vector<core::NodeId> serving_nodes() const;

  core::NodeId self_;
  std::vector<core::NodeId> group_;
  Settings settings_;
  Version wanted_ = kFirstVersion;
  ReleaseState state_;
  std::map<core::NodeId, Member> members_;  // All nodes, once its rounds have begun.
  std::uint64_t round_ = 0;
  bool is_changing_ = false;
  bool passed_first_check_ = false;  // The trial now waits only for `min_requests`.
  CanaryJudge judge_;
  std::set<core::NodeId> baseline_;
  core::Duration observed_{};  // How long all canaries have been serving.
  std::vector<core::Comparison> comparisons_;
};

}  // namespace releases
