#include "app/window/panels/topology/text/stage_tooltips.h"

#include <cmath>

#include "app/window/panels/topology/cuts.h"
#include "app/window/panels/topology/regions/region_state.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/event_text.h"
#include "labs/output/charts/state_bands.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace window {
namespace {

std::string role_sentence(const RunView& view, const record::NodeInfo& node) {
  const timeline::StateInterval& state = view.moment.nodes[node.id - 1].spell;
  const std::string length = " for " + strings::format_duration(view.at - state.since) + ".";
  if (!state.up) return node.name + " has been down" + length;
  if (state.paused) return node.name + " has been paused" + length;
  const std::string role = view.run.name(state.role);
  if (role.empty() || role == node.kind)
    return node.name + " is running in the group " + node.group + ".";
  const std::string epoch =
      state.epoch > 0 ? " in " + epoch_noun(node.kind) + " " + strings::format_count(state.epoch)
                      : "";
  return node.name + " has been " + role + epoch + length;
}

void add_fault_sentences(const timeline::NodeFaults& faults, std::vector<std::string>& lines) {
  if (faults.skew != core::Duration{})
    lines.push_back("Its clock is " + strings::format_duration(std::chrono::abs(faults.skew)) +
                    (faults.skew.count() > 0 ? " ahead." : " behind."));
  if (faults.drift_ppm != 0)
    lines.push_back("Its clock runs " +
                    strings::format_percent(std::abs(static_cast<double>(faults.drift_ppm)) / 1e6) +
                    (faults.drift_ppm > 0 ? " fast." : " slow."));
  if (faults.cpu_divisor != 1)
    lines.push_back("It has only 1/" + strings::format_count(faults.cpu_divisor) + " of its CPU.");
  if (faults.slow != core::Duration{})
    lines.push_back("Each of its steps takes " + strings::format_duration(faults.slow) + ".");
  if (!faults.disk.empty()) lines.push_back("Its disk is faulty (" + faults.disk + ").");
  if (!faults.lie.empty()) lines.push_back("It lies to the others (" + faults.lie + ").");
}

std::string route_text(const RunView& view, core::NodeId from, core::NodeId to) {
  return " from " + node_name(view.run, from) + " to " + node_name(view.run, to);
}

}  // namespace

std::vector<std::string> node_tooltip(const RunView& view, const DrawnNode& node,
                                      const core::Picture& picture) {
  const record::NodeInfo& info = *view.run.node(node.node);
  std::vector<std::string> lines{role_sentence(view, info)};
  if (node.look == DrawnNode::Appearance::stale)
    lines.push_back("It does not know yet that a later " + epoch_noun(info.kind) + " has begun.");
  if (const core::Location place = view.moment.nodes[node.node - 1].location;
      place.region != core::Region::none)
    lines.push_back("It is in " + location_title(place) + ".");
  std::string insides;
  if (node.look != DrawnNode::Appearance::down) charts::indicator_of(picture, &insides);
  if (!insides.empty()) lines.push_back("It " + insides + ".");
  if (!node.trouble.empty()) lines.push_back("It has a problem (" + node.trouble + ").");
  add_fault_sentences(view.moment.nodes[node.node - 1].around, lines);
  for (const DrawnTimerRing& ring : node.rings)
    lines.push_back("Its " + strings::replace_all(ring.timer, "_", " ") + " timer fires in " +
                    strings::format_duration(ring.remaining) + ".");
  if (!node.said.empty()) lines.push_back("It has just logged \"" + node.said + "\".");
  return lines;
}

std::vector<std::string> group_tooltip(const GroupLayout& group, std::size_t nodes,
                                       std::size_t down) {
  const std::string state =
      down == 0 ? "" : ", and " + std::to_string(down) + (down == 1 ? " is down" : " are down");
  return {"The group " + group.name + " has " + strings::format_integer(nodes, "node") +
              (nodes < group.nodes.size() ? " here" : "") + state + ".",
          "Double-click to open it."};
}

std::string container_tooltip(const RunView& view, const ClusterLayout& places,
                              const GroupFrame& container, core::Location place) {
  if (!container.is_region()) return container.name + " shares no node with the other cells.";
  if (place.zone == core::Zone::any)
    return round_trips_from(container.region, places.frames) + "Right-click to take it down.";
  const Ids nodes = nodes_in(places, place);
  if (nodes.empty()) return location_title(place) + " is empty. Drag a node here.";
  return location_title(place) + " has " + format_node_list(view.run.header().nodes, nodes) +
         ".\nRight-click to take it down.";
}

std::string message_tooltip(const RunView& view, std::size_t send_row) {
  const record::Event sent = view.run.at(send_row).event;
  std::string text = view.run.name(sent.type) + " is on its way" +
                     route_text(view, sent.node, sent.peer) + ".\nIt left " +
                     strings::format_duration(view.at - sent.at) + " ago";
  if (const std::size_t end = view.line.delivery_or_drop_row(send_row); end < view.run.size()) {
    const record::Event ended = view.run.at(end).event;
    text += ended.kind == record::EventKind::drop
                ? " and will be lost (" + view.run.name(ended.type) + ")"
                : " and takes " + strings::format_duration(ended.at - sent.at);
  }
  return text + ". Click to read it." + wall_time_tooltip(view.run, sent.at);
}

std::string loss_tooltip(const RunView& view, const DrawnMessageLoss& loss) {
  return strings::format_integer(loss.count, "message") + route_text(view, loss.from, loss.to) +
         (loss.count == 1 ? " was" : " were") + " lost in the last " +
         strings::format_duration(fade_duration(view)) + " (" + view.run.name(loss.why) +
         ").\nThe latest was " + view.run.name(loss.type) + ".";
}

std::string link_tooltip(const RunView& view, const DrawnLink& link) {
  std::string text =
      "The link between " + node_name(view.run, link.from) + " and " + node_name(view.run, link.to);
  if (link.cut_there && link.cut_back) text += " is cut.";
  else if (link.cut_there) text += " is cut" + route_text(view, link.from, link.to) + ".";
  else if (link.cut_back) text += " is cut" + route_text(view, link.to, link.from) + ".";
  else text += link.faulty ? " is up." : " works normally.";
  if (link.faulty) text += " It is degraded (" + link.words + ").";
  return text + "\nRight-click to change it.";
}

std::string connection_tooltip(const Drawing& drawing, const DrawnConnection& line) {
  if (!line.has_arrow) {
    std::string text = "A round trip between " + drawing.frames[line.caller].name + " and " +
                       drawing.frames[line.callee].name + " takes " + line.label + ".";
    for (const auto& [connection, rate] : line.carried)
      text += "\n" + connection + ": " + strings::format_count(std::round(rate)) + "/s";
    return text + "\nDrag across the line to cut it.";
  }
  std::string text = strings::format_count(std::round(line.rate)) +
                     (line.carries_messages ? " messages" : " requests") + " per second go from " +
                     drawing.frames[line.caller].name + " to " + drawing.frames[line.callee].name +
                     ".";
  if (line.failed_share > 0)
    text += "\n" + strings::format_percent(line.failed_share, 0) + " of them fail.";
  if (line.retries > 0)
    text += "\n" + strings::format_count(std::round(line.retries)) + " per second are retried.";
  return text + "\nClick for its settings, or drag across it to cut it.";
}

std::string shard_tooltip(const RunView& view, const DrawnShard& shard) {
  if (shard.leader == core::kNobody) return "No node serves " + shard.name + ".";
  return node_name(view.run, shard.leader) + " serves " + shard.name +
         ". The bar shows how busy that node is.";
}

std::string flow_tooltip(const RunView& view, const DrawnFlow& flow) {
  std::string text = node_name(view.run, flow.from) + " sends " + node_name(view.run, flow.to) +
                     " " + strings::format_count(flow.rate) + " messages per second, mostly " +
                     view.run.name(flow.most) + ".";
  const auto add_share = [&](double rate, const char* predicate) {
    if (rate > 0)
      text += "\n" + strings::format_percent(rate / std::max(rate, flow.rate), 0) + " of them " +
              predicate;
  };
  add_share(flow.again, "are retries.");
  add_share(flow.failed, "report a failure.");
  add_share(flow.lost, "are lost.");
  return text;
}

}  // namespace window
