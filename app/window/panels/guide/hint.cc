#include "app/window/panels/guide/hint.h"

#include <algorithm>
#include <utility>

#include "labs/output/charts/cases.h"
#include "labs/text/strings.h"

namespace window {
namespace {

constexpr std::size_t kMostPlaces = 3;  // A hint has to fit below the task.

// `S1`, `the leader`, `one of the nodes`
std::string target_words(const world::Who& who) {
  if (who.size() != 1 || who[0] == "all" || who[0].find("..") != std::string::npos) return "a node";
  const std::string& word = who[0];
  if (word[0] >= '0' && word[0] <= '9') return "node " + word;
  if (word[0] < 'a' || word[0] > 'z') return word;
  return (word.ends_with('s') ? "one of the " : "the ") + word;
}

std::string in_node_menu(const world::Who& who, const std::string& tab) {
  return "Right-click " + target_words(who) + " and look under *" + tab + "*.";
}

std::string in_link_menu(const world::Disturb& disturb) {
  std::string fault(names(disturb.fault)[static_cast<std::size_t>(disturb.fault)]);
  fault[0] = static_cast<char>(fault[0] - 'a' + 'A');
  const std::string from = target_words(disturb.where.from), to = target_words(disturb.where.to);
  const std::string link = from == "a node" ? (to == "a node" ? "a link" : "a link to " + to)
                           : to == "a node" ? "a link of " + from
                                            : "the link between " + from + " and " + to;
  return "Right-click " + link + " and look for *" + fault + "*.";
}

std::string in_settings(const world::Set& set) {
  if (set.name.find("flaw.") != std::string::npos) return "Scroll down in this panel and open *known bugs to switch on*.";
  const std::string where =
      "croll down in this panel to *Settings* and look for `" + set.name.substr(set.name.rfind('.') + 1) + "`.";
  const bool one_node = set.who.size() == 1 && set.who[0][0] >= 'A' && set.who[0][0] <= 'Z';
  return one_node ? "Click " + target_words(set.who) + ", then s" + where : "S" + where;
}

std::string place_of(const world::Command& command) {
  using std::string;
  return std::visit(
      charts::Cases{[](const world::Partition&) -> string { return "Drag a line across the links that you want to cut."; },
                    [](const world::Heal&) -> string { return "Click *Heal* on a cut."; },
                    [](const world::Disturb& c) { return in_link_menu(c); },
                    [](const world::Lifecycle& c) { return in_node_menu(c.who, "Life"); },
                    [](const world::Slow& c) { return in_node_menu(c.who, "Life"); },
                    [](const world::Clock& c) { return in_node_menu(c.who, "Clock"); },
                    [](const world::DiskCommand& c) { return in_node_menu(c.who, "Disk"); },
                    [](const world::LieCommand& c) { return in_node_menu(c.who, "Lies"); },
                    [](const world::NodeCommand& c) { return in_node_menu(c.who, "Ask"); },
                    [](const world::Set& c) { return in_settings(c); },
                    [](const world::Composite& c) -> string {
                      if (c.pattern == world::Pattern::flap) return in_node_menu(c.groups.front(), "Life");
                      return "Right-click an empty part of the stage to see the faults of the whole cluster.";
                    },
                    [](const world::Load&) -> string { return "Right-click an empty part of the stage and look for *Load*."; },
                    [](const world::Stop&) -> string { return "Right-click an empty part of the stage and look for *Stop*."; },
                    [](const world::Mark&) -> string { return "Right-click an empty part of the stage and look for *Mark*."; },
                    [](const auto&) -> string { return "Press Ctrl+K to type a command."; }},
      command);
}

}  // namespace

std::string where_to_look(const guide::LabStep& step) {
  std::vector<std::string> places;
  bool setting_named = false;
  for (const auto& line : step.commands) {
    // Labs end with a mark to let time pass.
    if (std::holds_alternative<world::Mark>(line.command) && !places.empty()) continue;
    const std::string place = place_of(line.command);
    // The other settings are next to the first one.
    if (place.find("*Settings*") != std::string::npos && std::exchange(setting_named, true)) continue;
    if (places.size() < kMostPlaces && std::find(places.begin(), places.end(), place) == places.end()) places.push_back(place);
  }
  return strings::join(places, " ");
}

}  // namespace window
