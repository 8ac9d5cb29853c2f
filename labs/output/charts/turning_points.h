// The turning points of a run: an election, a failover, two simultaneous leaders, a breaker
// opening, a broken promise, or the start of trouble. They are derived from what every node kind
// declares (its leading role, a gauge's worst state, counters that rise only on errors), so neither
// this code nor the window depends on a specific mechanism.
#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "labs/engine/timeline/timeline.h"

namespace charts {

struct TurningPoint {
  core::Time at{};
  std::string text;  // "election in term 5"
  // False: trouble began, but nothing was decided. Worth a look, but not a pause.
  bool turned = true;
  core::NodeId node = core::kNobody;  // Where it happens, if at one node.
};

class TurningPoints {
 public:
  // Reads incrementally; starts over for a different run.
  void catch_up(const timeline::Timeline& line);
  const std::vector<TurningPoint>& all() const { return points_; }  // In order of time.
  // The last one at or before `at`; null if there is none.
  const TurningPoint* latest_at(core::Time at) const;
  // The first turning point in (`after`, `until`]; null if there is none.
  const TurningPoint* next_between(core::Time after, core::Time until) const;

 private:
  struct LeaderCandidate {  // A node in a group that has a leading role.
    const record::NodeInfo* info = nullptr;
    std::string_view leading_role, epoch_word;
    std::size_t read = 0;  // How many of its spells have been read.
    bool leads = false;
    double epoch = 0;
  };
  // A metric that indicates trouble by itself.
  struct AlertRule {
    const timeline::Series* series = nullptr;
    std::string text;
    // Above 0: a state gauge, in trouble from this value up. 0: a counter, in trouble when it
    // rises. Below 0: a gauge that names its trouble, in trouble from -worst up.
    double worst = 0;
    std::size_t read = 0;
    double before = 0;
    core::Time rose = core::Time::min();
  };
  void find_leader_candidates(const record::Recording& run);
  void scan_role_changes(const timeline::Timeline& line);
  void on_role_change(LeaderCandidate& member, const timeline::StateInterval& spell,
                      const timeline::Timeline& line);
  void find_alert_rules(const timeline::Timeline& line);
  void evaluate_alert(AlertRule& alarm);
  void scan_marks(const timeline::Timeline& line);

  std::uint64_t line_ = 0;
  std::vector<LeaderCandidate> members_;
  std::vector<AlertRule> alarms_;
  std::size_t series_ = 0, marks_ = 0;  // How many have been read.
  core::Time violated_ = core::Time::min();
  std::vector<TurningPoint> points_;
};

}  // namespace charts
