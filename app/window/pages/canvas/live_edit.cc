#include "app/window/pages/canvas/live_edit.h"

#include <algorithm>

#include "app/window/pages/canvas/draft.h"
#include "app/window/pages/canvas/handler_edits.h"
#include "app/window/panels/settings/values.h"
#include "app/window/widgets/charts.h"

namespace window {
namespace {

std::string system_text_without_settings(world::System system) {
  // A handler's steps can change in a run, but not which handlers there are.
  for (auto& group : system.groups) {
    const std::vector<NamedHandler> existing = handlers_of(group);
    group.settings.clear();
    for (const NamedHandler& handler : existing) set_handler(group, handler.name, {});
  }
  return guide::format_system_toml(system);
}

std::string group_setting_value(const world::Group& group, const core::SettingInfo& info) {
  const std::string* const set = find_setting_override(group.settings, info.name);
  return set != nullptr ? *set : info.initial;
}

}  // namespace

world::System current_system(const RunView& view) {
  world::System system = initial_system(view);
  SettingsTracker tracker;
  const auto& now = tracker.settings_at(view);
  for (auto& group : system.groups) {
    const auto& nodes = view.run.header().nodes;
    const auto node = std::find_if(nodes.begin(), nodes.end(),
                                   [&](const auto& item) { return item.group == group.name; });
    if (node == nodes.end() || node->id > now.size() || node->id > tracker.initial_values().size())
      continue;
    for (const auto& info : group.kind->settings) {
      const auto value = now[node->id - 1].find(info.name),
                 before = tracker.initial_values()[node->id - 1].find(info.name);
      if (value != now[node->id - 1].end() &&
          before != tracker.initial_values()[node->id - 1].end() && value->second != before->second)
        set_setting_override(group.settings, info, value->second);
    }
  }
  return system;
}

std::vector<std::string> setting_change_commands(const world::System& now,
                                                 const world::System& wanted) {
  std::vector<std::string> commands;
  for (const auto& group : wanted.groups) {
    const auto old = std::find_if(now.groups.begin(), now.groups.end(), [&](const auto& item) {
      return item.name == group.name && item.kind->name == group.kind->name;
    });
    if (old == now.groups.end()) continue;
    for (const auto& info : group.kind->settings)
      if (const std::string value = group_setting_value(group, info);
          value != group_setting_value(*old, info))
        commands.push_back(world::command_text(world::SetCommand{{group.name}, info.name, value}));
  }
  return commands;
}

world::System with_initial_settings(world::System wanted, const world::System& first,
                                    const world::System& now) {
  for (auto& group : wanted.groups)
    for (std::size_t i = 0; i < first.groups.size() && i < now.groups.size(); ++i) {
      if (first.groups[i].name != group.name || first.groups[i].kind->name != group.kind->name)
        continue;
      for (const auto& info : group.kind->settings)
        if (const std::string was = group_setting_value(first.groups[i], info),
            is = group_setting_value(now.groups[i], info);
            was != is && is == group_setting_value(group, info))
          set_setting_override(group.settings, info, was);
    }
  return wanted;
}

bool needs_restart(const world::System& now, const world::System& wanted) {
  return system_text_without_settings(now) != system_text_without_settings(wanted);
}

std::string origin_of(const RunView& run) {
  std::string origin = run.lab.text;
  for (const auto& setting : run.run.header().settings) origin += "\n" + setting;
  return origin;
}

void copy_settings(const world::System& from, world::System& to) {
  for (auto& group : to.groups)
    for (const auto& other : from.groups)
      if (other.name == group.name && other.kind->name == group.kind->name)
        group.settings = other.settings;
}

}  // namespace window
