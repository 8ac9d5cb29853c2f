#include "app/window/pages/canvas/live_edit.h"

#include <algorithm>

#include "app/window/pages/canvas/draft.h"
#include "app/window/pages/canvas/handler_edits.h"
#include "app/window/panels/settings/values.h"
#include "app/window/widgets/charts.h"

namespace window {
namespace {

constexpr core::Duration kOfLate = std::chrono::seconds(5);
constexpr double kLeastBusy = 0.1;  // Percent. Below it, a capacity would be mostly noise.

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

// The recent samples of one group's nodes.
struct RecentMetrics {
  const RunView& view;
  const world::Group& group;
  core::Time from = std::max(core::kStart, view.at - kOfLate);

  std::vector<const timeline::MinMaxPyramid*> series_of_group(std::string_view metric) const {
    std::vector<const timeline::MinMaxPyramid*> pyramids;
    const record::NameId name = name_id(view.run, metric);
    for (const auto& node : view.run.header().nodes)
      if (const auto* const series =
              node.group == group.name ? view.line.find(node.id, name) : nullptr)
        pyramids.push_back(&series->samples);
    return pyramids;
  }
  // Of a counter, per second and over all nodes; below 0: none has it.
  double rate(std::string_view metric) const {
    double sum = -1;
    for (const auto* const counted : series_of_group(metric)) {
      double now = 0, before = 0;
      if (view.at <= from || !counted->value_at(view.at, now)) continue;
      counted->value_at(from, before);
      sum = std::max(0.0, sum) + std::max(0.0, now - before) * 1000 / core::to_ms(view.at - from);
    }
    return sum;
  }
  // Over time and over all nodes. A gauge is recorded only when it changes.
  double mean(std::string_view gauge) const {
    const auto all = series_of_group(gauge);
    double area = 0;
    for (const auto* const item : all) {
      double value = 0;
      item->value_at(from, value);
      core::Time since = from;
      for (std::size_t i = item->first_at_or_after(from);
           i < item->size() && item->time(i) <= view.at; ++i) {
        area += value * core::to_ms(item->time(i) - since);
        value = item->value(i);
        since = item->time(i);
      }
      area += value * core::to_ms(view.at - since);
    }
    return area > 0 ? area / core::to_ms(view.at - from) / static_cast<double>(all.size()) : 0;
  }
};

catalog::GroupLoad measure_group_load(const RecentMetrics& recent) {
  catalog::GroupLoad load;
  load.offered = recent.rate("requests_total");
  if (const double busy = recent.mean("worker_utilization_percent"); busy >= kLeastBusy)
    load.capacity = std::max(0.0, recent.rate("requests_answered_total")) * 100 / busy;
  if (load.offered >= 0) return load;
  load.offered = recent.rate("user_requests_total");
  // Clients that wait for their answers count only those.
  for (const auto* const metric : recent.group.kind->metrics)
    if (load.offered < 0 && metric->kind == core::Metric::Kind::counter &&
        metric->unit == "operations")
      load.offered = recent.rate(metric->name);
  load.asks = load.offered >= 0;
  return load;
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

catalog::Capacity measure_capacity(const RunView& view, const world::System& system) {
  catalog::Capacity measured;
  double fullest = 0;
  for (const auto& group : system.groups) {
    const auto& load = measured.groups.emplace_back(measure_group_load({view, group}));
    if (load.asks) measured.offered += load.offered;
    if (load.capacity <= 0 || load.offered / load.capacity <= fullest) continue;
    fullest = load.offered / load.capacity;
    measured.first = measured.groups.size() - 1;
  }
  if (measured.first) measured.holds = measured.offered / fullest;
  return measured;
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
