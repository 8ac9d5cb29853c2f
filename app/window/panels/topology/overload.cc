#include "app/window/panels/topology/overload.h"

#include <algorithm>
#include <cmath>

#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/text.h"

namespace window {
namespace {

constexpr double kTooMuch = 2;  // Load as a multiple of capacity.

struct OfferedLoad {  // Per second.
  double requests = 0, messages = 0;
};

// Over the last second. Only messages from calling groups count as requests, not responses or peer
// traffic.
OfferedLoad offered_load(const RunView& view, const ClusterLayout& places, core::NodeId node) {
  OfferedLoad asked;
  const core::Time from = std::max(core::kStart, view.at - std::chrono::seconds(1));
  const double seconds = std::max(0.1, std::chrono::duration<double>(view.at - from).count());
  for (const auto& flow : view.line.traffic_between(from, view.at + core::Duration(1))) {
    if (flow.to != node || flow.from < 1 || flow.from > places.site_of.size()) continue;
    const auto& knows = places.group_of(flow.from).to;
    const bool request =
        std::find(knows.begin(), knows.end(), places.site_for(node).group) != knows.end();
    asked.messages += static_cast<double>(flow.sent) / seconds;
    if (request) asked.requests += static_cast<double>(flow.sent) / seconds;
  }
  return asked;
}

// Two digits, as a person would type it.
std::string seconds_text(double seconds) {
  const double ms = std::clamp(seconds * 1000, 0.1, 3'600'000.0);
  const double unit = std::pow(10, std::floor(std::log10(ms)) - 1);
  return core::text(core::Duration(std::llround(std::ceil(ms / unit) * unit * 1e3) * 1000));
}

std::string value_of(const NodeSettings& values, std::string_view setting) {
  const auto it = values.find(setting);
  return it == values.end() ? "" : it->second;
}

}  // namespace

// A node with workers gets slower workers, so its queue fills and its configured overload handling
// applies. Any other node gets slower steps.
OverloadCommand overload_command(const RunView& view, const ClusterLayout& places, const Ids& nodes,
                                 const std::vector<NodeSettings>& now,
                                 const std::vector<NodeSettings>& first) {
  const std::string them = format_node_list(view.run.header().nodes, nodes);
  double slowest = 0;  // Target seconds per request or step.
  bool slow = false;
  std::string usual, present;
  const auto* const kind = catalog::find_kind(view.run.header().nodes[nodes.front() - 1].kind);
  const auto named = kind != nullptr ? kind->descriptor.workers : core::WorkerSettings{};
  const bool works = now[nodes.front() - 1].count(named.time) > 0;
  for (const core::NodeId node : nodes) {
    const OfferedLoad asked = offered_load(view, places, node);
    double workers = 1;
    if (works) core::parse(value_of(now[node - 1], named.count), workers);
    const double rate = works ? asked.requests : asked.messages;
    if (rate >= 1) slowest = std::max(slowest, kTooMuch * workers / rate);
    slow = slow || view.moment.nodes[node - 1].around.slow != core::Duration{};
    usual = value_of(first[node - 1], named.time);
    present = value_of(now[node - 1], named.time);
  }
  const std::string set_time = "set " + them + " " + std::string(named.time) + "=";
  OverloadCommand command;
  if (works && present != usual) command.relax = set_time + usual;
  if (!works && slow) command.relax = "slow " + them + " off";
  if (slowest > 0)
    command.give =
        works ? set_time + seconds_text(slowest) : "slow " + them + " " + seconds_text(slowest);
  return command;
}

}  // namespace window
