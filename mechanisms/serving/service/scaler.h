// Decides whether a node of a service is in service. The group has a fixed number of machines, and
// those that are not needed stand by. A node that is taken out finishes what it has, and tells its
// callers to go elsewhere, so nothing fails (Beyer and others, Site Reliability Engineering, 2016,
// chapter 20: the lame duck state). A node that is added needs `startup` before it takes requests.
//
// The autoscaler runs on the group's first node, by the rule of Kubernetes' Horizontal Pod
// Autoscaler: as many nodes as would bring the utilization to its target; more at once, and fewer
// only when fewer would have been enough for a while. It replaces nodes that fall silent. While its
// own node is down, the group keeps its size.
#pragma once
#include <deque>
#include <map>
#include <vector>

#include "mechanisms/core/settings.h"
#include "mechanisms/core/step.h"

namespace serving {

struct AutoscaleSettings {
  bool on = false;
  double target = 60;
  core::Duration every = std::chrono::seconds(1);
  core::Duration cooldown = std::chrono::seconds(10);
  FIELDS(AutoscaleSettings, on, target, every, cooldown)
  static constexpr std::array kDeclared{
      core::Setting{"on", "", "", "",
                    "Put as many of the group's nodes in service as the load needs, and at least "
                    "`running`. The size of the group is the maximum."},
      core::Setting{"target", "1", "100", "percent",
                    "The worker utilization to aim for. A message counts as a worker until its "
                    "handler ends."},
      core::as_period(core::Setting{"every", "10ms", "1h", "", "How often the load is measured."}),
      core::Setting{"cooldown", "0", "24h", "",
                    "A node is taken out of service when it has not been needed for this long."}};
};

struct ScalingSettings {
  static constexpr bool kFlattenSettings = true;
  std::uint32_t running = 0;
  core::Duration startup = std::chrono::seconds(2);
  AutoscaleSettings autoscale;
  FIELDS(ScalingSettings, running, startup, autoscale)
  static constexpr std::array kDeclared{
      core::Setting{"running", "0", "1000", "nodes",
                    "How many nodes are in service; the others stand by. 0: all, or with the "
                    "autoscaler, one at first."},
      core::Setting{"startup", "0", "1h", "",
                    "How long a node that is added needs before it takes requests."}};
  // How many are always in service.
  std::size_t minimum(std::size_t nodes) const {
    if (running == 0) return autoscale.on ? 1 : nodes;
    return std::min<std::size_t>(running, nodes);
  }
};

struct LoadReport {
  std::uint32_t busy_percent{};
  bool in_service{};
  FIELDS(LoadReport, busy_percent, in_service)
};
struct WantedNodes {
  std::vector<core::NodeId> nodes;
  FIELDS(WantedNodes, nodes)
};

enum class ScalerTimer : std::uint8_t { started, report_load, scale };
constexpr auto names(ScalerTimer) {
  return std::array<std::string_view, 3>{"started", "report_load", "scale"};
}

inline constexpr core::Metric kWantedNodes{"autoscaler_nodes", core::Metric::Kind::gauge, "nodes",
                                           "How many nodes the autoscaler wants in service."};

inline constexpr core::Metric kMissingNodes{
    "autoscaler_missing_nodes",
    core::Metric::Kind::gauge,
    "nodes",
    "How many more nodes the autoscaler would put in service if the group had them.",
    core::BetterDirection::lower,
    {},
    "all nodes in use; needs % more"};

class Scaler {
 public:
  enum class Phase : std::uint8_t { standby, starting, serving };
  // What the node's workers have done since it started.
  struct Work {
    core::Duration busy_time{};
    // The sum over its messages of how long each was open. A subscriber takes only a few at once,
    // so it can be at its limit while its workers wait for calls.
    core::Duration message_time{};
    std::uint32_t workers = 1;
  };

  Scaler(const core::Roster& roster, const ScalingSettings& settings);
  void start(core::Step& step) { restart_measuring(step, {}); }
  void set(core::Step& step, const ScalingSettings& settings, Work work);
  void on_message(core::Step&, core::NodeId from, const LoadReport& m);
  void on_message(core::Step& step, core::NodeId from, const WantedNodes& m);
  void on_timer(core::Step& step, ScalerTimer timer, Work work);

  Phase phase() const { return phase_; }
  bool is_serving() const { return phase_ == Phase::serving; }
  friend bool operator==(const Scaler&, const Scaler&) = default;

 private:
  static constexpr std::uint32_t kMaxMissedReports = 2;
  struct Peer {
    LoadReport report;
    std::uint32_t missed = 0;
    friend bool operator==(const Peer&, const Peer&) = default;
  };

  bool is_within_minimum() const;
  void set_wanted(core::Step& step, bool wanted);
  void restart_measuring(core::Step& step, Work work);
  void report_load(core::Step& step, Work work);
  std::size_t wanted_count(core::Time now);
  void scale(core::Step& step);

  core::NodeId self_;
  std::vector<core::NodeId> group_;
  ScalingSettings settings_;
  Phase phase_;
  core::Time measured_at_{};
  core::Duration busy_time_{}, message_time_{};  // Until then.

  // Of the autoscaler: the nodes that report, and the sizes that were needed within the cooldown.
  std::map<core::NodeId, Peer> peers_;
  std::deque<std::pair<core::Time, std::size_t>> needed_;
};

}  // namespace serving
