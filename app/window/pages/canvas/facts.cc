#include "app/window/pages/canvas/facts.h"

#include <algorithm>
#include <cmath>

#include "app/window/panels/settings/values.h"
#include "app/window/widgets/charts.h"
#include "labs/text/format.h"

namespace window {
namespace {

std::string shown_of(const world::Group& group, const core::SettingInfo& info) {
  const std::string* const set = find_value(group.settings, info.name);
  return shown_value(info, set != nullptr ? *set : info.initial);
}

// Exact, as in the settings.
std::string duration_words(core::Duration length) {
  core::SettingInfo info;
  info.type = core::SettingInfo::Type::duration;
  return shown_value(info, core::text(length));
}

std::string source_words(const core::LoadModel::Source& source, const catalog::GroupLoad& load) {
  if (load.offered > 0) return strings::format_count(std::round(load.offered)) + " requests/s";
  return source.active ? strings::format_count(source.sessions, "session") : "initially off";
}

// Prefers a changed setting; otherwise the first declared number.
std::string setting_fact(const world::Group& group) {
  const core::SettingInfo* best = nullptr;
  for (const auto& info : group.kind->settings) {
    using Type = core::SettingInfo::Type;
    if (info.flaw || !core::part_of_name(info.name).empty() || info.type == Type::toggle || info.type == Type::text) continue;
    if (best == nullptr) best = &info;
    if (find_value(group.settings, info.name) != nullptr) {
      best = &info;
      break;
    }
  }
  return best != nullptr ? setting_words(best->name) + " " + shown_of(group, *best) : "";
}

std::string fact_words(const world::Group& group, const catalog::GroupLoad& load) {
  const core::LoadModel model = group.kind->load_model(group.settings, group.count);
  if (model.source) return source_words(*model.source, load);
  if (load.hit_rate && model.cache)
    return std::string(model.cache->policy) + " \u00b7 about " +
           std::to_string(static_cast<int>(std::round(*load.hit_rate * 100))) + " % hits";
  if (model.service)
    return strings::format_count(model.service->workers, "worker") + " \u00b7 " + duration_words(model.service->time);
  return setting_fact(group);
}

}  // namespace

std::vector<Diagram::Fact> facts_of(const world::System& system, const catalog::Capacity& estimate) {
  std::vector<Diagram::Fact> facts;
  for (std::size_t i = 0; i < system.groups.size(); ++i) {
    const catalog::GroupLoad& load = estimate.groups[i];
    const double part = load.capacity > 0 && !load.asks ? load.offered / load.capacity : 0;
    facts.push_back({fact_words(system.groups[i], load), part >= 1 ? theme().bad : part >= 0.7 ? theme().warn : 0});
  }
  return facts;
}

}  // namespace window
