#include "app/window/pages/canvas/box_summaries.h"

#include <algorithm>
#include <cmath>

#include "app/window/panels/settings/values.h"
#include "app/window/widgets/charts.h"
#include "labs/analysis/review/runs/stretch.h"
#include "labs/engine/world/groups/groups.h"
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

std::string load_source_text(const world::System& system, const world::Group& users,
                             const std::optional<review::Requirements>& required) {
  if (!world::is_active(users)) return "initially off";
  double rate = review::offered_rate(users), read_share = users.contract.read_share;
  if (rate == 0) return "wait for each answer";
  if (required) rate *= required->peak / review::offered_rate(system);
  if (required && required->write_share) read_share = 1 - *required->write_share;
  const std::string number =
      rate < 1 ? strings::format_general(rate, 2) : strings::format_count(std::round(rate));
  const auto is_store = [](const core::Connection& callee) { return callee.offer.is_store(); };
  if (std::ranges::none_of(users.connections, is_store)) return number + " requests/s";
  // Only the writes go on to a topic, so the mix matters as much as the rate.
  return number + "/s \u00b7 " + strings::format_percent(read_share, 0) + " reads";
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

std::string server_text(const world::Group& group) {
  const core::Descriptor& descriptor = group.kind->descriptor;
  const auto main = std::ranges::find(group.kind->settings, descriptor.main_settings[0],
                                      &core::SettingInfo::name);
  if (world::is_cache(group) && main != group.kind->settings.end())
    return format_group_setting(group, *main);
  const auto workers =
      static_cast<std::uint64_t>(world::number_of(group, descriptor.workers.count));
  if (workers == 0) return setting_summary(group);
  return strings::format_count(workers, "worker") + " \u00b7 " +
         exact_duration_text(world::service_time(group));
}

}  // namespace

outcome::Health health_at(double utilization) {
  if (utilization >= review::kSaturated) return outcome::Health::failing;
  return utilization >= 0.7 ? outcome::Health::degraded : outcome::Health::normal;
}

std::vector<Diagram::BoxSummary> box_summaries(
    const world::System& system, const outcome::Outcome& run,
    const std::optional<review::Requirements>& required) {
  std::vector<Diagram::BoxSummary> facts;
  for (const world::Group& group : system.groups)
    facts.push_back(
        {world::is_users(group) ? load_source_text(system, group, required) : server_text(group),
         health_at(review::busiest_in(run, group.name).utilization)});
  return facts;
}

}  // namespace window
