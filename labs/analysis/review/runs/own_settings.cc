#include "labs/analysis/review/runs/own_settings.h"

#include <algorithm>

namespace review {
namespace {

core::Duration upper_end(const core::SettingInfo& declared, const std::string& text) {
  core::Span span;
  if (declared.type == core::SettingInfo::Type::duration) core::parse(text, span.high);
  if (declared.type == core::SettingInfo::Type::span) core::parse(text, span);
  return span.high;
}

// A group may give its callers other defaults than the declared ones, such as health checks.
bool overrides_callee(const OwnSetting& setting) {
  if (setting.callee == nullptr) return false;
  const std::string defaults = " " + setting.callee->contract.offer.connection_defaults + " ";
  const std::string assignment = " " + setting.declared->name + "=";
  return defaults.find(assignment) != defaults.npos &&
         defaults.find(assignment + setting.value + " ") == defaults.npos;
}

void find_declaration(const world::System& system, OwnSetting& setting) {
  const auto look_in = [&](const std::vector<core::SettingInfo>& all, const std::string& name) {
    const auto found = std::ranges::find(all, name, &core::SettingInfo::name);
    if (found != all.end()) setting.declared = &*found;
  };
  look_in(setting.group->kind->settings, setting.name);
  for (const world::Group& callee : system.groups) {
    const std::string prefix = world::connection_prefix(callee.name);
    if (!setting.name.starts_with(prefix)) continue;
    setting.callee = &callee;
    const std::string name = setting.name.substr(prefix.size());
    if (callee.kind->library != nullptr) look_in(callee.kind->library->settings, name);
    look_in(setting.group->kind->connection_settings, name);
  }
}

}  // namespace

core::Duration OwnSetting::time() const { return upper_end(*declared, value); }
core::Duration OwnSetting::default_time() const { return upper_end(*declared, declared->initial); }

std::vector<OwnSetting> own_settings(const world::System& system) {
  std::vector<OwnSetting> settings;
  for (const world::Group& group : system.groups)
    for (const auto& entry : group.settings) {
      OwnSetting setting{.group = &group, .name = entry.first, .value = entry.second};
      find_declaration(system, setting);
      if (setting.declared != nullptr &&
          (setting.value != setting.declared->initial || overrides_callee(setting)) &&
          std::ranges::count(group.wide_area_defaults, entry) == 0)
        settings.push_back(std::move(setting));
    }
  return settings;
}

std::vector<OwnSetting> own_settings(const world::System& system, core::LateEffect effect) {
  std::vector<OwnSetting> settings = own_settings(system);
  std::erase_if(settings,
                [&](const OwnSetting& setting) { return setting.declared->late_effect != effect; });
  return settings;
}

bool is_cured_by(const OwnSetting& own, const world::Kind& kind, core::Weakness weakness) {
  const std::string name = own.declared->name + "=";
  for (const core::Remedy& remedy : kind.descriptor.remedies)
    for (const std::string& assignment :
         core::split_words(own.callee != nullptr ? remedy.callers : remedy.settings))
      if (remedy.cures.contains(weakness) && assignment.starts_with(name) &&
          assignment != name + own.value)
        return true;
  return false;
}

bool has_any_setting(const world::Group& group, std::string_view list) {
  return std::ranges::any_of(core::split_words(list), [&](const std::string& assignment) {
    const std::size_t sign = assignment.find('=');
    const std::string value = setting_of(group, assignment.substr(0, sign)),
                      wanted = assignment.substr(sign + 1);
    bool is_on = false;  // A switch can be spelled in several ways.
    return (wanted == "true" || wanted == "false") && core::parse(value, is_on)
               ? is_on == (wanted == "true")
               : value == wanted;
  });
}

bool has_any_setting(const world::Group& caller, const world::Group& callee,
                     std::string_view list) {
  return std::ranges::any_of(core::split_words(list), [&](const std::string& assignment) {
    return has_any_setting(caller, world::connection_prefix(callee.name) + assignment);
  });
}

bool has_all_settings(const world::Group& group, std::string_view list) {
  return std::ranges::all_of(core::split_words(list), [&](const std::string& assignment) {
    return has_any_setting(group, assignment);
  });
}

}  // namespace review
