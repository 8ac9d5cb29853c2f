// The one figure that tells how a group is doing. Its frame and the header of its plot both show
// it, so they cannot disagree.
#pragma once
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "labs/engine/timeline/timeline.h"
#include "mechanisms/core/descriptor.h"

namespace charts {

struct KeyFigure {
  std::string value;  // With its unit, unless it is a count: `62 %`, `9.2 s`, `140`, `open`.
  std::string_view caption;
  bool is_alarming = false;
  std::optional<double> share{};  // From 0 to 1, if it is a percentage.
};

// Covers the stretch of `line.recent_outcome(at)`, and the nodes that are up at `at`. A state, such
// as a breaker's, is the worst one at `at`. Nullopt if none of the nodes has a value.
std::optional<KeyFigure> key_figure(const timeline::Timeline& line,
                                    std::span<const core::NodeId> nodes,
                                    const core::KeyMetric& metric, core::Time at);

// The stretch that all figures at this moment cover: that of `line.recent_outcome(at)` or, if nobody has made a
// request in it, the last second.
std::pair<core::Time, core::Time> recent_stretch(const timeline::Timeline& line, core::Time at);
// The increase per second of a node's counter in that stretch.
double recent_rate(const timeline::Timeline& line, core::NodeId node, record::NameId counter,
                   core::Time at);

// A value in a metric's unit, rounded so that it can be read while it changes.
std::string figure_text(double value, std::string_view unit);

}  // namespace charts
