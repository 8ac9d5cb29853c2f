#include "labs/engine/session/asked_act.h"

#include <algorithm>
#include <iterator>
#include <set>

namespace session {
namespace {

using world::NodeSelector;
using Nodes = std::set<core::NodeId>;

// Empty if the command changes no setting.
std::string setting_of(const world::Command& command) {
  if (std::holds_alternative<world::LoadCommand>(command)) return "rate";
  const auto* const set = std::get_if<world::SetCommand>(&command);
  return set == nullptr ? "" : set->name;
}

// A setting may be written with its kind, its group or its node in front, or with nothing.
bool is_same_setting(std::string_view a, std::string_view b) {
  const auto own = [](std::string_view name) { return name.substr(name.find('.') + 1); };
  return own(a) == own(b) || own(a) == b || a == own(b);
}

std::string verb_of(const world::Command& command) {
  const std::string text = world::command_text(command);
  return text.substr(0, text.find(' '));
}

Nodes select_if_any(const world::World& world, const NodeSelector& who) {
  try {
    const std::vector<core::NodeId> nodes = world.select(who);
    return {nodes.begin(), nodes.end()};
  } catch (const world::BadCommand&) {
    return {};
  }
}

// A partition is about its smallest sides.
NodeSelector cut_off_by(const world::Partition& cut, const world::World& world) {
  NodeSelector smallest;
  std::size_t size = world.nodes().size();
  for (const NodeSelector& side : cut.groups) {
    const std::size_t nodes = select_if_any(world, side).size();
    if (nodes == 0 || nodes > size || std::ranges::count(side, "rest") > 0) continue;
    if (std::exchange(size, nodes) > nodes) smallest.clear();
    smallest.insert(smallest.end(), side.begin(), side.end());
  }
  return smallest;
}

// Empty if the command is not about particular nodes.
NodeSelector targets_of(const world::Command& command, const world::World& world) {
  if (const auto* const cut = std::get_if<world::Partition>(&command))
    return cut_off_by(*cut, world);
  if (const auto* const fault = std::get_if<world::LinkFaultCommand>(&command)) {
    NodeSelector ends = fault->where.from;
    ends.insert(ends.end(), fault->where.to.begin(), fault->where.to.end());
    return ends;
  }
  return std::visit(
      [](const auto& any) -> NodeSelector {
        if constexpr (requires { any.who; }) return any.who;
        return {};
      },
      command);
}

Nodes nodes_meant(const guide::LabStep& step, const NodeSelector& who, const world::World& world) {
  Nodes meant;
  for (const std::string& word : who) {
    meant.merge(select_if_any(world, {word}));
    meant.merge(select_if_any(world, {word + "s"}));  // One follower is as good as another.
    for (const record::NodeInfo& node : world.nodes())
      if (node.name == word && std::ranges::count(step.any_of, node.group) > 0)
        meant.merge(select_if_any(world, {node.group}));
  }
  return meant;
}

// All nodes in the groups of these.
Nodes peers_of(const Nodes& nodes, const world::World& world) {
  Nodes peers;
  for (const core::NodeId node : nodes)
    if (!peers.contains(node)) peers.merge(select_if_any(world, {world.nodes()[node - 1].group}));
  return peers;
}

std::vector<Nodes> sides_of(const world::Partition& cut, const world::World& world) {
  std::vector<Nodes> sides;
  Nodes named;
  for (NodeSelector side : cut.groups) {
    std::erase(side, "rest");
    sides.push_back(select_if_any(world, side));
    named.insert(sides.back().begin(), sides.back().end());
  }
  for (std::size_t i = 0; i < sides.size(); ++i)
    if (std::ranges::count(cut.groups[i], "rest") > 0)
      std::ranges::set_difference(peers_of(named, world), named,
                                  std::inserter(sides[i], sides[i].end()));
  return sides;
}

// Whether one side has nodes that are meant, and none of their peers besides. Other nodes may be on
// any side, since a drawn line leaves them wherever they happen to stand.
bool cuts_off_only(const Nodes& meant, const world::Partition& given, const world::Partition& asked,
                   const world::World& world) {
  if (given.groups.size() > asked.groups.size()) return false;
  const Nodes peers = peers_of(meant, world);
  const std::size_t at_most = select_if_any(world, cut_off_by(asked, world)).size();
  return std::ranges::any_of(sides_of(given, world), [&](Nodes side) {
    std::erase_if(side, [&](core::NodeId node) { return !peers.contains(node); });
    return !side.empty() && side.size() <= at_most && std::ranges::includes(meant, side);
  });
}

// Whether it takes down a node that no command of the step does.
bool stops_others(const world::Command& given, const guide::LabStep& step,
                  const world::World& world) {
  using enum world::LifecycleAction;
  const auto* const life = std::get_if<world::LifecycleCommand>(&given);
  if (life == nullptr || life->what == restart || life->what == resume) return false;
  Nodes meant;
  for (const world::ScriptLine& line : step.commands)
    if (verb_of(line.command) == verb_of(given))
      meant.merge(nodes_meant(step, targets_of(line.command, world), world));
  return !std::ranges::includes(meant, select_if_any(world, life->who));
}

bool is_like(const world::Command& given, const world::Command& asked, const guide::LabStep& step,
             const world::World& world) {
  const std::string setting = setting_of(asked);
  if (setting.empty() ? verb_of(given) != verb_of(asked)
                      : !is_same_setting(setting_of(given), setting))
    return false;
  const Nodes meant = nodes_meant(step, targets_of(asked, world), world);
  if (given == asked || meant.empty()) return true;
  if (stops_others(given, step, world)) return false;
  if (const auto* const cut = std::get_if<world::Partition>(&given))
    return cuts_off_only(meant, *cut, std::get<world::Partition>(asked), world);
  const NodeSelector targets = targets_of(given, world);
  return targets.empty() ||
         std::ranges::any_of(select_if_any(world, targets),
                             [&](core::NodeId node) { return meant.contains(node); });
}

}  // namespace

Act classify_act(const guide::LabStep& step, const world::Command& command,
                 const world::World& world) {
  for (const world::ScriptLine& line : step.commands)
    if (is_like(command, line.command, step, world)) return Act::asked;
  for (const guide::Direction::Item& control : step.show.controls)
    if (is_same_setting(setting_of(command), control.what)) return Act::harmless;
  const bool is_keystroke =
      step.show.view == "editors" && std::holds_alternative<world::NodeCommand>(command);
  if (is_keystroke) return Act::harmless;
  return std::holds_alternative<world::MarkCommand>(command) ? Act::harmless : Act::detour;
}

}  // namespace session
