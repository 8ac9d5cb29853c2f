#include "app/window/pages/canvas/box_summaries.h"

#include <algorithm>
#include <cmath>

#include "app/window/panels/settings/values.h"
#include "app/window/widgets/charts.h"
#include "labs/text/format.h"

namespace window {
namespace {

std::string format_group_setting(const world::Group& group, const core::SettingInfo& info) {
  const std::string* const set = find_setting_override(group.settings, info.name);
  return display_value(info, set != nullptr ? *set : info.initial);
}

// Exact, as in the settings.
std::string exact_duration_text(core::Duration length) {
  core::SettingInfo info;
  info.type = core::SettingInfo::Type::duration;
  return display_value(info, core::text(length));
}

std::string load_source_text(const world::Group& group, const core::LoadModel::Source& source,
                             const catalog::GroupLoad& load) {
  const auto is_store = [](const core::Connection& callee) { return callee.offer.is_store(); };
  // Only the writes go on to a topic, so the mix matters as much as the rate.
  if (load.offered > 0 && std::ranges::any_of(group.connections, is_store))
    return strings::format_count(std::round(load.offered)) + "/s \u00b7 " +
           std::to_string(std::lround(100 * source.read_share)) + " % reads";
  if (load.offered > 0) return strings::format_count(std::round(load.offered)) + " requests/s";
  return source.active ? strings::format_count(source.sessions, "session") : "initially off";
}

// Prefers a changed setting; otherwise the first declared number.
std::string setting_summary(const world::Group& group) {
  const core::SettingInfo* best = nullptr;
  for (const auto& info : group.kind->settings) {
    using Type = core::SettingInfo::Type;
    if (info.flaw || !core::setting_prefix(info.name).empty() || info.type == Type::toggle ||
        info.type == Type::text)
      continue;
    if (best == nullptr) best = &info;
    if (find_setting_override(group.settings, info.name) != nullptr &&
        find_setting_override(group.wide_area_defaults, info.name) == nullptr) {
      best = &info;
      break;
    }
  }
  if (best == nullptr) return "";
  const std::string label = setting_label(best->name), value = format_group_setting(group, *best);
  return value.ends_with(label) ? value : label + " " + value;  // Its unit may say what it is.
}

std::string summary_text(const world::Group& group, const catalog::GroupLoad& load,
                         std::optional<double> write_share) {
  core::LoadModel model = group.kind->load_model(group.settings, group.count);
  if (model.source && write_share) model.source->read_share = 1 - *write_share;
  if (model.source) return load_source_text(group, *model.source, load);
  if (load.hit_rate && model.cache)
    return std::string(model.cache->policy) + " \u00b7 about " +
           std::to_string(static_cast<int>(std::round(*load.hit_rate * 100))) + " % hits";
  if (model.service)
    return strings::format_count(model.service->workers, "worker") + " \u00b7 " +
           exact_duration_text(model.service->time);
  return setting_summary(group);
}

}  // namespace

std::vector<Diagram::BoxSummary> box_summaries(const world::System& system,
                                               const catalog::Capacity& estimate,
                                               std::optional<double> required_write_share) {
  std::vector<Diagram::BoxSummary> facts;
  for (std::size_t i = 0; i < system.groups.size(); ++i) {
    const catalog::GroupLoad& load = estimate.groups[i];
    const double part = load.capacity > 0 && !load.asks ? load.offered / load.capacity : 0;
    const outcome::Health health = part >= 1     ? outcome::Health::failing
                                   : part >= 0.7 ? outcome::Health::degraded
                                                 : outcome::Health::normal;
    facts.push_back({summary_text(system.groups[i], load, required_write_share), health});
  }
  return facts;
}

}  // namespace window
