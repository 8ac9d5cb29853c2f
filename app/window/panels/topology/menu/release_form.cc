#include "app/window/panels/topology/menu/release_form.h"

#include <algorithm>

#include "app/window/panels/topology/menu/menu_rows.h"
#include "app/window/widgets/widgets.h"
#include "mechanisms/interfaces/endpoint/versions.h"

namespace window {

bool can_be_released(const NodeSettings& values) {
  return values.contains(versions::kWantedSetting) && values.contains(versions::kStrategySetting);
}

void draw_release_form(const std::string& group, const world::Kind& kind,
                       const NodeSettings& values, ActiveEdit& holding, ActionQueue& actions) {
  const auto set_command = [&](const std::string& name, const std::string& value) {
    return "set " + group + "." + name + "=" + value;
  };
  // A version's setting has the control of the one that it replaces and, while empty, its value.
  const auto draw_control = [&](const std::string& name, const std::string& original) {
    const auto info = std::ranges::find(kind.settings, original, &core::SettingInfo::name);
    if (info == kind.settings.end() || info->type == core::SettingInfo::Type::text) return;
    const std::string& value = values.at(values.at(name).empty() ? original : name);
    if (const auto chosen = setting_control(*info, {.key = name, .value = value}, holding))
      actions.issue_command(set_command(name, *chosen));
    gap(6);
  };
  const auto draw_row = [&](const std::string& label, std::uint32_t version) {
    const std::string number = std::to_string(version);
    issue_command_row(label + number, set_command(versions::kWantedSetting, number), actions);
  };
  std::uint32_t wanted = 1;
  core::parse(values.at(versions::kWantedSetting), wanted);
  const std::string prefix = versions::setting_prefix(wanted + 1);
  section_heading("Version " + std::to_string(wanted + 1) + " of " + group);
  gap(4);
  for (const auto& [name, value] : values)
    if (name.starts_with(prefix)) draw_control(name, name.substr(prefix.size()));
  draw_control(versions::kStrategySetting, versions::kStrategySetting);
  draw_row("Release version ", wanted + 1);
  for (std::uint32_t older = 1; older < wanted; ++older) draw_row("Go back to version ", older);
}

}  // namespace window
