#include "app/window/panels/topology/tools/active_faults.h"

#include <map>

#include "app/window/panels/topology/build_drawing.h"
#include "app/window/panels/topology/cuts.h"
#include "app/window/panels/topology/tools/link_faults.h"
#include "labs/engine/timeline/overloads.h"
#include "labs/output/charts/key_figure.h"
#include "labs/text/format.h"

namespace window {
namespace {

using core::Duration;
using Unit = SliderSpec::Unit;

// A fault of a node, before it is known which other nodes share it.
struct NodeFault {
  std::string text;
  std::string verb, ending{};  // Of the command that ends it: `skew S1 off`.
  std::optional<SliderSpec> slider{};
  double amount = 0;
};

std::string sign_of(bool is_negative) { return is_negative ? "\u2212" : "+"; }

std::vector<NodeFault> faults_of_node(const timeline::NodeSnapshot& node) {
  const timeline::NodeFaults& around = node.around;
  std::vector<NodeFault> faults;
  if (!node.spell.up && node.spell.since > core::kStart) faults.push_back({"crashed", "restart"});
  if (node.spell.up && node.spell.paused) faults.push_back({"paused", "resume"});
  if (around.skew != Duration{})
    faults.push_back({"clock " + charts::figure_text(std::abs(core::to_ms(around.skew)), "ms") +
                          (around.skew < Duration{} ? " behind" : " ahead"),
                      "skew", " off", SliderSpec{"Skew", "", -10'000, 10'000, Unit::signed_ms},
                      core::to_ms(around.skew)});
  if (const double drift = static_cast<double>(around.drift_ppm) / 1e6; drift != 0)
    faults.push_back({"drift " + sign_of(drift < 0) + strings::format_percent(std::abs(drift)),
                      "drift", " off", SliderSpec{"Drift", "", -20, 20, Unit::signed_percent},
                      100 * drift});
  if (around.slow != Duration{})
    faults.push_back({"slow " + strings::format_duration(around.slow), "slow", " off",
                      SliderSpec{"Slow", "", 1, 2000, Unit::ms}, core::to_ms(around.slow)});
  if (around.cpu_divisor != 1)
    faults.push_back(
        {"1/" + strings::format_count(around.cpu_divisor) + " of CPU", "slow", " off"});
  if (!around.disk.empty()) faults.push_back({"disk " + around.disk, "disk", " ok"});
  if (!around.lie.empty()) faults.push_back({"lies: " + around.lie, "lie", " off"});
  return faults;
}

void add_node_faults(const RunView& view, const ClusterLayout& places, const GroupLayout& group,
                     std::vector<ActiveFault>& all) {
  constexpr std::size_t kMaxSingle = 3;
  std::map<std::string, std::pair<NodeFault, Ids>> by_text;
  for (const core::NodeId id : group.nodes)
    for (NodeFault& fault : faults_of_node(view.moment.nodes[id - 1])) {
      const std::string text = fault.text;
      by_text.try_emplace(text, std::move(fault), Ids{}).first->second.second.push_back(id);
    }
  const auto add = [&](const NodeFault& fault, const Ids& nodes, const std::string& who) {
    const std::string start = fault.verb + " " + format_node_list(view.run.header().nodes, nodes);
    ActiveFault& added =
        all.emplace_back(ActiveFault{who + fault.text, nodes, {start + fault.ending}});
    added.is_grave = fault.verb == "restart";
    added.slider = fault.slider;
    added.amount = fault.amount;
    if (added.slider) added.slider->before = start;
  };
  for (const auto& [text, entry] : by_text) {
    const auto& [fault, nodes] = entry;
    const bool is_whole = nodes == group.nodes && (places.is_system() || nodes.size() == 1);
    if (is_whole || nodes.size() > kMaxSingle)
      add(fault, nodes, is_whole ? "" : strings::format_count(nodes.size(), "node") + ": ");
    else
      for (const core::NodeId id : nodes)
        add(fault, {id}, places.site_for(id).node != id ? view.run.node(id)->name + " " : "");
  }
}

std::vector<std::string> link_fault_verbs(const world::LinkFaults& faults) {
  std::vector<std::string> verbs;
  for (const auto& [is_on, verb] :
       {std::pair{faults.delay != Duration{} || !faults.distribution.empty(), "delay"},
        {faults.jitter != Duration{}, "jitter"},
        {faults.loss > 0, "loss"},
        {faults.duplicate > 0, "duplicate"},
        {faults.reorder > 0, "reorder"},
        {faults.corrupt > 0, "corrupt"},
        {faults.bandwidth > 0, "bandwidth"},
        {faults.clogged, "clog"},
        {faults.attack != world::LinkAttack::off, "attack"}})
    if (is_on) verbs.emplace_back(verb);
  return verbs;
}

void add_link_faults(const RunView& view, const ClusterLayout& places,
                     std::vector<ActiveFault>& all) {
  const Nodes& nodes = view.run.header().nodes;
  for (const LinkFault& link : find_link_faults(view.moment, places)) {
    const std::string links =
        " " + format_node_list(nodes, link.near) + " <-> " + format_node_list(nodes, link.far);
    ActiveFault& fault = all.emplace_back(
        ActiveFault{link.text + (link.is_one_way ? " one way" : ""), link.near, {}, link.far});
    if (link.near.size() == 1 && places.site_for(link.near[0]).node != link.near[0])
      fault.text = nodes[link.near[0] - 1].name + " " + fault.text;
    for (const std::string& verb : link_fault_verbs(link.faults))
      fault.removal.push_back(verb + links + " off");
    if (link.is_one_way || fault.removal.size() > 1 || link.faults.delay == Duration{}) continue;
    fault.slider = SliderSpec{"Delay", "delay" + links, 1, 5000, Unit::ms};
    fault.amount = core::to_ms(link.faults.delay);
  }
}

Ids nodes_named(const Nodes& nodes, const std::vector<std::string>& names) {
  Ids ids;
  for (const record::NodeInfo& node : nodes)
    if (std::ranges::count(names, node.name) + std::ranges::count(names, node.group) > 0)
      ids.push_back(node.id);
  return ids;
}

// One that names no target is shown on the users who cause it. The rate is theirs, and caches or other endpoints may
// take a part of it.
void add_overloads(const RunView& view, std::vector<ActiveFault>& all) {
  const Nodes& nodes = view.run.header().nodes;
  for (const timeline::Overload& overload : timeline::overloads_at(view.line, view.at)) {
    Ids targets = nodes_named(nodes, overload.targets);
    const Ids clients = nodes_named(nodes, {overload.client});
    if (clients.empty()) continue;
    const std::string whose = targets.empty() ? "" : ": " + nodes[clients.front() - 1].group;
    if (targets.empty()) targets = clients;
    const std::string surge = "send " + overload.client + " surge", command = overload.command();
    const std::size_t after_rate = std::min(command.find(' ', surge.size() + 1), command.size());
    all.push_back({.text = "overload" + whose + " +" + strings::format_count(overload.rate) + "/s",
                   .nodes = std::move(targets),
                   .removal = {surge + " off"},
                   .shard = overload.shard,
                   .slider = SliderSpec{"More requests per second", surge, 10, 50'000, Unit::rate,
                                        true, "", command.substr(after_rate)},
                   .amount = overload.rate});
  }
}

}  // namespace

std::vector<ActiveFault> active_faults(const RunView& view, const ClusterLayout& places) {
  std::vector<ActiveFault> all;
  if (view.is_open_incident()) return all;
  for (const GroupLayout& group : places.groups) add_node_faults(view, places, group, all);
  add_link_faults(view, places, all);
  add_overloads(view, all);
  return all;
}

}  // namespace window
