// What the stage says about the thing under the mouse, in sentences. The inspector has the fields.
#pragma once
#include <string>
#include <vector>

#include "app/window/panels/topology/build_drawing.h"

namespace window {

std::vector<std::string> node_tooltip(const RunView& view, const DrawnNode& node,
                                      const core::Picture& picture);
std::vector<std::string> group_tooltip(const GroupLayout& group, std::size_t nodes,
                                       std::size_t down);
// `place`: the region or the zone under the mouse, if it is not a cell.
std::string container_tooltip(const RunView& view, const ClusterLayout& places,
                              const GroupFrame& container, core::Location place);
std::string message_tooltip(const RunView& view, std::size_t send_row);
std::string loss_tooltip(const RunView& view, const DrawnMessageLoss& loss);
std::string link_tooltip(const RunView& view, const DrawnLink& link);
std::string connection_tooltip(const Drawing& drawing, const DrawnConnection& line);
std::string shard_tooltip(const RunView& view, const DrawnShard& shard);
std::string flow_tooltip(const RunView& view, const DrawnFlow& flow);

}  // namespace window
