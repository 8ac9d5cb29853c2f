// Role history: each node's spells in a group, as bars. Role names come from the mechanism. A real
// leader is distinguished from a stale one that others have superseded with a higher epoch. The
// same bars also show gauges whose values are states, such as a circuit breaker's.
#pragma once
#include <string>
#include <vector>

#include "labs/engine/timeline/timeline.h"
#include "labs/output/charts/axis.h"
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
  std::size_t row = 0;  // The event with which it began.
};

struct RoleRow {
  core::NodeId node{};
  std::string name;
  std::vector<RoleBar> bars;
  std::string epoch_word = "epoch";  // The kind's word for an epoch.
};

// Whether this is the kind's leading role, as declared by its mechanism.
bool is_leader_role(std::string_view kind, std::string_view role);
// The mechanism's word for a leader's epoch, such as "term".
std::string epoch_noun(std::string_view kind);
// `time` is in the run's own time. Never produces more bars than pixels, however long the run is.
std::vector<RoleRow> role_rows(const timeline::Timeline& line, const std::string& group,
                               const TimeAxis& time, core::Time until);
// The same for a state gauge, for each node that has it.
std::vector<RoleRow> state_gauge_rows(const timeline::Timeline& line, const MetricInfo& info,
                                      const TimeAxis& time, core::Time until);
std::string role_text(const RoleRow& row, const RoleBar& bar);

}  // namespace charts
