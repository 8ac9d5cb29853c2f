// Role history: each node's spells in a group, as bars. Role names come from the mechanism. A real
// leader is distinguished from a stale one that others have superseded with a higher epoch. The
// same bars also show gauges whose values are states, such as a circuit breaker's.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "labs/engine/timeline/timeline.h"
#include "labs/output/charts/axis.h"
#include "labs/output/charts/dashboard/leader_history.h"
#include "labs/output/charts/plot_spec.h"

namespace charts {

struct RoleBar {
  // usual: the group's initial role. other: neither that nor leading. changing: too many spells for
  // the available pixels. worst: a gauge's last state.
  enum class Kind : std::uint8_t {
    usual,
    leading,
    outdated,
    other,
    worst,
    paused,
    down,
    changing
  } kind{};
  core::Time from{}, to{};
  std::string role;
  double epoch = 0;
  std::size_t row = 0;               // The event with which it began.
  std::optional<std::size_t> hue{};  // Of the node that leads a shard, in the theme's series.
  bool is_named = false;             // It shows its role even if that is the usual one.
};

struct RoleRow {
  core::NodeId node{};
  std::string name;
  std::vector<RoleBar> bars;
  std::string epoch_word = "epoch";  // The kind's word for an epoch.
  std::string shard{};  // If set, each bar is a leader of this shard, and its role is its name.
};

// Whether this is the kind's leading role, as declared by its mechanism.
bool is_leader_role(std::string_view kind, std::string_view role);
// The mechanism's word for a leader's epoch, such as "term".
std::string epoch_noun(std::string_view kind);
// `time` is in the run's own time. Never produces more bars than pixels, however long the run is.
std::vector<RoleRow> role_rows(const timeline::Timeline& line, const std::string& group,
                               const TimeAxis& time, core::Time until);
// The same for a state gauge, for each of the plot's nodes that has it.
std::vector<RoleRow> state_gauge_rows(const timeline::Timeline& line, const PlotSpec& spec,
                                      const MetricInfo& info, const TimeAxis& time,
                                      core::Time until);
// Such rows as one, with the worst state among the nodes that are up.
RoleRow worst_state_row(const timeline::Timeline& line, const std::vector<RoleRow>& rows);
// A row for each shard, with a bar for each leader.
std::vector<RoleRow> leader_rows(const timeline::Timeline& line, const LeaderHistory& leaders,
                                 const TimeAxis& time, core::Time until);
std::string role_text(const RoleRow& row, const RoleBar& bar);

}  // namespace charts
