// Writes a system as the text that system_toml.cc reads.
#include <algorithm>

#include "labs/engine/world/regions/deployment.h"
#include "labs/engine/world/wiring.h"
#include "labs/guide/system_toml.h"
#include "labs/guide/toml_parsing.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"
#include "mechanisms/interfaces/endpoint/handler.h"

namespace guide {
namespace {

// A companion comes back by itself.
bool is_implied(const world::Group& group) {
  return !group.owner.empty() && group.settings.empty() && group.place.empty() &&
         group.machine.empty();
}

std::string format_list(const std::vector<std::string>& items) {
  std::vector<std::string> quoted;
  for (const std::string& item : items) quoted.push_back(toml_quoted(item));
  return "[" + strings::join(quoted, ", ") + "]";
}

// Those whose names pass the filter, without their first `skip` characters; empty if none does.
template <class Filter>
std::string format_settings(const world::SettingValues& settings, std::size_t skip,
                            const Filter& filter) {
  std::vector<std::string> entries;
  for (auto entry = settings.begin(); entry != settings.end(); ++entry) {
    const auto& [name, value] = *entry;
    const bool is_overridden = std::ranges::count(entry + 1, settings.end(), name,
                                                  &world::SettingValues::value_type::first) > 0;
    if (filter(name) && !is_overridden)
      entries.push_back(name.substr(skip) + " = " + toml_quoted(value));
  }
  return entries.empty() ? "" : "settings = { " + strings::join(entries, ", ") + " }\n";
}

std::string format_machine(const world::SettingValues& changes) {
  if (changes.size() == 1 && changes[0].first == "size")
    return "machine = " + toml_quoted(changes[0].second) + "\n";
  std::vector<std::string> entries;
  for (const auto& [name, value] : changes) entries.push_back(name + " = " + toml_quoted(value));
  return entries.empty() ? "" : "machine = { " + strings::join(entries, ", ") + " }\n";
}

std::string format_handler_line(const std::string& name, const std::string& text) {
  std::vector<std::string> steps;
  handlers::Handler handler;
  if (handlers::parse_handler(text, handler).empty()) {
    for (const auto& step : handler) steps.push_back(handlers::format_step(step));
  } else {
    steps.push_back(text);
  }
  const bool bare = handlers::parse_trigger(name) && name.find('.') == name.npos;
  return std::string(handlers::kSettingPrefix) + (bare ? name : toml_quoted(name)) + " = " +
         format_list(steps) + "\n";
}

// Exactly, in the largest unit that allows it.
std::string size_text(std::uint64_t bytes) {
  std::string_view unit;
  for (const std::string_view larger : {"kB", "MB", "GB", "TB"}) {
    if (bytes % 1000 != 0) break;
    bytes /= 1000;
    unit = larger;
  }
  return std::to_string(bytes).append(unit);
}

std::string format_group(const world::System& system, const world::Group& group) {
  const world::Kind* const plain = group.kind->unreplicated;
  std::string out = "[[group]]\nname = " + toml_quoted(group.name) +
                    "\nkind = " + toml_quoted((plain != nullptr ? plain : group.kind)->name) +
                    "\ncount = " + std::to_string(group.shard_size()) + "\n";
  if (group.shards > 1) out += "shards = " + std::to_string(group.shards) + "\n";
  if (group.cells > 1) out += "cells = " + std::to_string(group.cells) + "\n";
  std::vector<std::string> places;
  // A companion that is spelled out no longer follows its owner by itself.
  for (const core::Location place : world::places_of(system, group))
    places.push_back(core::location_text(place));
  if (!places.empty()) out += "place = " + format_list(places) + "\n";
  out += format_machine(group.machine);
  if (plain != nullptr) out += "replicated = true\n";
  if (group.data > 0) out += "data = " + toml_quoted(size_text(group.data)) + "\n";
  if (group.preload > 0) out += "preload = " + std::to_string(group.preload) + "\n";
  if (group.preload > 0 && group.preload_value != world::kPreloadedValue)
    out += "preload_value = " + toml_quoted(group.preload_value) + "\n";
  std::vector<std::string> to = group.to;
  std::erase_if(to, [&](const std::string& name) {
    const world::Group* const other = system.find(name);
    return other != nullptr && is_implied(*other);
  });
  if (!to.empty()) out += "to = " + format_list(to) + "\n";
  out += format_settings(group.settings, 0, [&](const std::string& name) {
    if (group.kind->descriptor.is_sidecar) return true;  // Its connections have no lines.
    return !name.starts_with(handlers::kSettingPrefix) &&
           !name.starts_with(world::kConnectionSettings);
  });
  for (const auto& [name, value] : group.settings)
    if (name.starts_with(handlers::kSettingPrefix))
      out += format_handler_line(name.substr(handlers::kSettingPrefix.size()), value);
  return out;
}

// Empty if it has no settings: `to` says the rest.
std::string format_connection(const world::System& system, const world::Group& from,
                              const std::string& to) {
  const world::Group* const other = system.find(to);
  const bool subscribes = other != nullptr && world::is_subscription(from, *other);
  // The two lines between a topic and a service share one connection.
  if (subscribes && std::ranges::count(other->to, from.name) > 0) return "";
  const std::string prefix = world::connection_prefix(subscribes ? from.name : to);
  const std::string settings =
      format_settings((subscribes ? *other : from).settings, prefix.size(),
                      [&](const std::string& name) { return name.starts_with(prefix); });
  if (settings.empty()) return "";
  return "[[connection]]\nfrom = " + toml_quoted(from.name) + "\nto = " + toml_quoted(to) + "\n" +
         settings;
}

// Left out of the file, these entries would no longer have their defaults.
void spell_out_omitted_entries(world::Group& group) {
  const core::Contract contract = world::contract_of(group);
  for (const auto& entry : contract.default_entries)
    if (std::ranges::count(contract.omitted_entries, entry.first,
                           &world::SettingValues::value_type::first) > 0)
      group.settings.push_back(entry);
}

// Empty if all of its settings have their defaults.
template <class Settings>
std::string format_section(const std::string& name, const Settings& settings) {
  std::string lines;
  for (const auto& setting : core::describe_settings<Settings>())
    if (const auto value = core::get_setting(settings, setting.name); value != setting.initial)
      lines += setting.name + " = " + toml_quoted(value) + "\n";
  return lines.empty() ? "" : "[" + name + "]\n" + lines;
}

}  // namespace

std::string format_system_toml(world::System system) {
  for (world::Group& group : system.groups) {
    world::remove_wide_area_defaults(group);
    spell_out_omitted_entries(group);
  }
  std::string out;
  if (!system.judge) out += "check = false\n";
  out += format_machine(system.machine.changes());
  if (system.link.delay != core::Duration{} || system.link.jitter != core::Duration{} ||
      system.link.bandwidth != 0 || !system.link.distribution.empty()) {
    out += "[link]\ndelay = " +
           toml_quoted(world::delay_text(system.link.delay, system.link.distribution)) +
           "\njitter = " + toml_quoted(core::text(system.link.jitter)) + "\n";
    if (system.link.bandwidth != 0)
      out += "bandwidth = " + std::to_string(system.link.bandwidth) + "\n";
  }
  if (!system.disk.files) out += "[disk]\nfiles = false\n";
  out += format_section("gateway", system.gateway) + format_section("regions", system.link.regions);
  for (const auto& group : system.groups)
    if (!is_implied(group)) out += format_group(system, group);
  for (const auto& from : system.groups)
    for (const auto& to : from.to) out += format_connection(system, from, to);
  return out;
}

}  // namespace guide
