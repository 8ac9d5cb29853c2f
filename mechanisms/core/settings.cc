#include "mechanisms/core/settings.h"

#include <algorithm>

#include "mechanisms/core/check.h"

namespace core::detail {
namespace {

const void* value_pointer(const SettingLocation& place, const void* settings) {
  return static_cast<const char*>(settings) + place.offset;
}

bool is_table(const SettingLocation& place) { return place.type->entry != nullptr; }

// `checkout` for the setting `on.checkout` of the table `on`; empty if it is not in that table.
std::string entry_name(const SettingLocation& place, std::string_view setting) {
  if (!is_table(place) || !setting.starts_with(place.name + ".")) return "";
  return std::string(setting.substr(place.name.size() + 1));
}

SettingInfo make_setting_info(const SettingLocation& place, const void* settings) {
  const Setting& declared = *place.declared;
  SettingInfo info;
  info.name = place.name;
  info.type = place.type->type;
  info.low = declared.low;
  info.high = declared.high;
  info.unit = declared.unit;
  info.help = declared.help;
  info.wide_area = declared.wide_area;
  info.late_effect = declared.late_effect;
  info.table = is_table(place);
  if (!info.table) info.initial = place.type->text(value_pointer(place, settings));
  info.choices = place.type->choices();
  info.flaw = place.flaw;
  return info;
}

// Describes the expected value, for an error message.
std::string describe_expected(const SettingInfo& info) {
  using Type = SettingInfo::Type;
  std::string kind;
  switch (info.type) {
    case Type::toggle:
      return "on or off";
    case Type::text:
      return "text";
    case Type::choice: {
      for (const auto& choice : info.choices) kind += (kind.empty() ? "" : ", ") + choice;
      return "one of " + kind;
    }
    case Type::count:
      kind = "a whole number";
      break;
    case Type::real:
      kind = "a number";
      break;
    case Type::duration:
      kind = "a duration such as 150ms";
      break;
    case Type::span:
      kind = "a range such as 150ms..300ms";
      break;
    case Type::distribution:
      kind = "a duration such as 5ms, or a distribution such as exponential(5ms),";
      break;
  }
  if (!info.low.empty() && !info.high.empty())
    return kind + " between " + info.low + " and " + info.high;
  if (!info.low.empty()) return kind + " of at least " + info.low;
  if (!info.high.empty()) return kind + " of at most " + info.high;
  return kind;
}

// `: ` and what is wrong inside the brackets of a distribution, or nothing.
std::string explain_distribution(const SettingLocation& place, std::string_view value) try {
  if (place.type->type == SettingInfo::Type::distribution &&
      value.find_first_of("(*") != value.npos)
    static_cast<void>(Distribution(value));
  return "";
} catch (const BadDistribution& bad) {
  return std::string(": ") + bad.what();
}

// Groups settings by part, even if nameless parts interleaved them. Parts keep their original
// order.
void group_by_part(std::vector<SettingInfo>& infos) {
  std::vector<SettingInfo> ordered;
  std::vector<std::string> parts{""};
  for (const auto& info : infos)
    if (const std::string part(setting_prefix(info.name)); !std::ranges::contains(parts, part))
      parts.push_back(part);
  for (const auto& part : parts)
    for (const auto& info : infos)
      if (setting_prefix(info.name) == part) ordered.push_back(info);
  infos = std::move(ordered);
}

}  // namespace

void add_location(std::vector<SettingLocation>& locations, const std::string& before,
                  std::string_view member, std::size_t offset, const ValueType& type,
                  std::span<const Setting> declared, bool flaw) {
  const auto line = std::find_if(declared.begin(), declared.end(),
                                 [&](const Setting& setting) { return setting.name == member; });
  CHECK(line != declared.end());
  locations.push_back({before + std::string(member), offset, &type, &*line, flaw});
}

std::vector<SettingInfo> describe(const std::vector<SettingLocation>& places,
                                  const void* settings) {
  std::vector<SettingInfo> infos;
  for (const SettingLocation& place : places) {
    CHECK(is_table(place) || place.type->in_range(value_pointer(place, settings), *place.declared));
    const bool listed = std::any_of(
        infos.begin(), infos.end(),
        [&](const SettingInfo& setting_info) { return setting_info.name == place.name; });
    if (listed) CHECK(place.flaw);
    else infos.push_back(make_setting_info(place, settings));
  }
  group_by_part(infos);
  return infos;
}

std::string set(const std::vector<SettingLocation>& places, void* settings, std::string_view wanted,
                std::string_view value) {
  std::string error = "no such setting";
  for (const SettingLocation& place : places) {
    const std::string entry = entry_name(place, wanted);
    if (is_table(place) ? entry.empty() : place.name != wanted) continue;
    void* target = static_cast<char*>(settings) + place.offset;
    if (is_table(place)) target = place.type->entry(target, entry);
    if (place.type->assign(target, value, *place.declared)) error.clear();
    else
      error = std::string(wanted) + " takes " +
              describe_expected(make_setting_info(place, settings)) + ", not `" +
              std::string(value) + "`" + explain_distribution(place, value);
  }
  return error;
}

std::string get(const std::vector<SettingLocation>& places, const void* settings,
                std::string_view wanted) {
  for (const SettingLocation& place : places) {
    const void* value = value_pointer(place, settings);
    if (is_table(place)) value = place.type->find_entry(value, entry_name(place, wanted));
    else if (place.name != wanted) continue;
    if (value != nullptr) return place.type->text(value);
  }
  return "";
}

}  // namespace core::detail
