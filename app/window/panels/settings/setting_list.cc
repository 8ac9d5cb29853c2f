#include "app/window/panels/settings/setting_list.h"

#include <algorithm>
#include <array>
#include <utility>

#include "app/window/panels/settings/controls.h"
#include "app/window/panels/settings/values.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/widgets.h"

namespace window {
namespace {

// A connection has those of these that can act on its callee.
constexpr decltype(core::Descriptor::main_settings) kMainConnectionSettings{
    "timeout", "attempt_timeout", "retry.attempts", "breakers", "use_bulkhead"};
constexpr std::size_t kFewSettings = 8;  // A list of these needs no search.

// `retry attempts`: a setting that stands apart from its section needs its whole name.
std::string full_setting_label(std::string name) {
  std::ranges::replace_if(
      name, [](char c) { return c == '.' || c == '_'; }, ' ');
  return name;
}

}  // namespace

SortedSettings sort_settings(const world::Kind& kind, std::string prefix) {
  SortedSettings sorted{std::move(prefix)};
  const bool of_group = sorted.prefix.empty();
  sorted.work_time = kind.descriptor.workers.time;
  for (const core::SettingInfo& info : kind.settings) {
    if (of_group ? !info.name.starts_with(world::kConnectionSettings)
                 : info.name.starts_with(sorted.prefix))
      (info.flaw ? sorted.flaws : sorted.others).push_back(&info);
  }
  for (const std::string_view name :
       of_group ? kind.descriptor.main_settings : kMainConnectionSettings) {
    const auto found = std::ranges::find(sorted.others, sorted.prefix + std::string(name),
                                         &core::SettingInfo::name);
    if (found == sorted.others.end()) continue;
    sorted.main.push_back(*found);
    sorted.others.erase(found);
  }
  return sorted;
}

bool SettingList::draw_main(const SortedSettings& settings,
                            const std::function<bool(const core::SettingInfo&)>& is_changed,
                            const DrawSetting& draw_setting) {
  const auto draw = [&](const core::SettingInfo& info) {
    const std::string label = full_setting_label(info.name.substr(settings.prefix.size()));
    draw_setting(info, info.name == settings.work_time ? "base " + label + " per request" : label);
  };
  for (const core::SettingInfo* const info : settings.main) draw(*info);
  if (!shows_rest_) changed_.clear();
  for (const auto* const section : {&settings.others, &settings.flaws})
    for (const core::SettingInfo* const info : *section) {
      if (!shows_rest_ && is_changed(*info)) changed_.insert(info->name);
      if (changed_.contains(info->name)) draw(*info);
    }
  return collapsible_header("All settings", shows_rest_);
}

bool SettingList::is_listed(const core::SettingInfo& info) const {
  return !changed_.contains(info.name) &&
         (matches_setting_search(info.name, search_) || matches_setting_search(info.help, search_));
}

void SettingList::draw_rest(const SortedSettings& settings, const DrawSetting& draw_setting) {
  if (settings.others.size() > kFewSettings)
    text_field("search settings", search_, "Find a setting");
  const auto listed = [&](const core::SettingInfo* info) { return is_listed(*info); };
  const bool has_flaws = std::ranges::any_of(settings.flaws, listed);
  bool is_open = shows_flaws_ || !search_.empty();
  if (has_flaws && collapsible_header("known bugs to switch on", is_open, "", theme().warn)) {
    const Card card(
        {.ground = faded(theme().warn, 0.07f), .edge = faded(theme().warn, 0.5f), .padding = 12});
    paragraph("Bugs that real systems have had. Switch one on and see which check catches it.",
              theme().muted);
    for (const core::SettingInfo* const info : settings.flaws)
      if (is_listed(*info)) draw_setting(*info, "");
  }
  if (search_.empty()) shows_flaws_ = is_open;
  std::string section = setting_section_label(settings.prefix + "any");
  for (const core::SettingInfo* const info : settings.others) {
    if (!is_listed(*info)) continue;
    draw_section_heading_if_new(*info, section);
    draw_setting(*info, "");
  }
  if (!search_.empty() && !has_flaws && std::ranges::none_of(settings.others, listed))
    muted_text("No other setting matches.");
}

}  // namespace window
