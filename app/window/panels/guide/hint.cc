#include "app/window/panels/guide/hint.h"

#include <algorithm>
#include <utility>

#include "labs/output/charts/overloaded.h"
#include "labs/text/strings.h"

namespace window {
namespace {

constexpr std::size_t kMaxPlaces = 3;  // A hint has to fit below the task.

// `S1`, `the leader`, `one of the nodes`
std::string describe_target(const world::NodeSelector& who) {
  if (who.size() != 1 || who[0] == "all" || who[0].contains("..")) return "a node";
  const std::string& word = who[0];
  if (word[0] >= '0' && word[0] <= '9') return "node " + word;
  if (word[0] < 'a' || word[0] > 'z') return word;
  return (word.ends_with('s') ? "one of the " : "the ") + word;
}

std::string node_menu_hint(const world::NodeSelector& who, const std::string& tab) {
  return "Right-click " + describe_target(who) + " and look under *" + tab + "*.";
}

std::string link_menu_hint(const world::LinkFaultCommand& disturb) {
  std::string fault(names(disturb.fault)[static_cast<std::size_t>(disturb.fault)]);
  fault[0] = static_cast<char>(fault[0] - 'a' + 'A');
  const std::string from = describe_target(disturb.where.from),
                    to = describe_target(disturb.where.to);
  const std::string link = from == "a node" ? (to == "a node" ? "a link" : "a link to " + to)
                           : to == "a node" ? "a link of " + from
                                            : "the link between " + from + " and " + to;
  return "Right-click " + link + " and look for *" + fault + "*.";
}

std::string settings_hint(const world::SetCommand& set, const guide::Direction& show) {
  for (const guide::Direction::Item& control : show.controls)
    if (control.what.ends_with("." + set.name)) return "Use *" + control.words + "*.";
  // Without a target, the name begins with a group or a kind: `users.to.cache.timeout`.
  const std::size_t dot = set.name.find('.');
  const bool names_owner = set.who.empty() && dot != std::string::npos;
  const std::string name = names_owner ? set.name.substr(dot + 1) : set.name;
  const std::string owner =
      names_owner ? "*" + set.name.substr(0, dot) + "*" : describe_target(set.who);
  std::string place = "Click " + owner;
  if (name.starts_with(world::kConnectionSettings)) {
    const std::string rest = name.substr(world::kConnectionSettings.size());
    place = "Click the line from " + owner + " to *" + rest.substr(0, rest.find('.')) + "*";
  }
  if (name.contains("flaw."))
    return place + ", open *All settings*, and then *known bugs to switch on*.";
  return place + " and look for `" + name.substr(name.rfind('.') + 1) +
         "`, if need be under *All settings*.";
}

std::string command_hint(const world::Command& command, const guide::Direction& show) {
  using std::string;
  return std::visit(
      charts::Overloaded{
          [](const world::Partition&) -> string {
            return "Drag a line across the links that you want to cut.";
          },
          [](const world::Heal&) -> string { return "Click *Heal* on a cut."; },
          [](const world::LinkFaultCommand& c) { return link_menu_hint(c); },
          [](const world::LifecycleCommand& c) { return node_menu_hint(c.who, "Life"); },
          [](const world::SlowCommand& c) { return node_menu_hint(c.who, "Life"); },
          [](const world::ClockCommand& c) { return node_menu_hint(c.who, "Clock"); },
          [](const world::FireTimer& c) { return node_menu_hint(c.who, "Clock"); },
          [](const world::DiskCommand& c) { return node_menu_hint(c.who, "Disk"); },
          [](const world::StealCommand& c) { return node_menu_hint(c.who, "Disk"); },
          [](const world::LieCommand& c) { return node_menu_hint(c.who, "Lies"); },
          [](const world::MoveCommand& c) {
            return "Drag " + describe_target(c.who) + " into " +
                   string(core::title_of(c.to.region)) + ".";
          },
          [](const world::NodeCommand& c) { return node_menu_hint(c.who, "Send a command"); },
          [&](const world::SetCommand& c) { return settings_hint(c, show); },
          [](const world::CompositeFault& c) -> string {
            if (c.pattern == world::FaultPattern::flap)
              return node_menu_hint(c.groups.front(), "Life");
            return "Right-click an empty part of the stage to see the faults of the whole cluster.";
          },
          [](const world::LoadCommand&) -> string {
            return "Right-click an empty part of the stage and look for *Load*.";
          },
          [](const world::Stop&) -> string {
            return "Right-click an empty part of the stage and look for *Stop*.";
          },
          [](const world::MarkCommand&) -> string {
            return "Right-click an empty part of the stage and look for *Mark*.";
          },
          [](const auto&) -> string { return "Press Ctrl+K to type a command."; }},
      command);
}

}  // namespace

std::string default_hint(const guide::LabStep& step) {
  std::vector<std::string> places;
  bool setting_named = false;
  for (const auto& line : step.commands) {
    // Labs end with a mark to let time pass.
    if (std::holds_alternative<world::MarkCommand>(line.command) && !places.empty()) continue;
    const std::string place = command_hint(line.command, step.show);
    // The other settings are next to the first one.
    if (place.contains("*All settings*") && std::exchange(setting_named, true)) continue;
    if (places.size() < kMaxPlaces && !std::ranges::contains(places, place))
      places.push_back(place);
  }
  return strings::join(places, " ");
}

}  // namespace window
