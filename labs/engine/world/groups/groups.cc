#include "labs/engine/world/groups/groups.h"

#include "labs/engine/world/regions/deployment.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace world {
namespace {

bool leads_to_store(const core::Connection& to) {
  return to.calls && to.offer.has_keys() && !to.offer.is_side_cache;
}

}  // namespace

bool is_active(const Group& group) {
  bool active = false;
  return core::parse(setting_of(group, group.kind->descriptor.load.active), active) && active;
}

bool is_weight(const Group& users, std::string_view setting) {
  return !controls_of(users).weights.empty() && setting.starts_with(controls_of(users).weights);
}

bool has_regional_keys(const Group& users) {
  bool is_on = false;
  return core::parse(setting_of(users, controls_of(users).regional_keys), is_on) && is_on;
}

bool is_cache(const Group& group) { return !is_users(group) && group.contract.has_cache; }

bool holds_data(const Group& group) {
  return group.contract.offer.has_keys() &&
         group.kind->descriptor.provides.contains(core::Interface::store) &&
         (is_cache(group) || std::ranges::none_of(group.connections, leads_to_store));
}

bool is_writing_endpoint(const Group& users, const std::string& endpoint) {
  return std::ranges::any_of(
      users.contract.offer.guarantees, [&](const core::Guarantee& guarantee) {
        return guarantee.endpoint == endpoint && guarantee.property == core::Property::durable;
      });
}

const Group& group_of(const System& system, core::NodeId node) {
  std::size_t last = 0;
  for (const Group& group : system.groups) {
    last += group.count;
    if (node <= last) return group;
  }
  return system.groups.back();
}

Nodes nodes_of(const System& system, const std::string& group) {
  Nodes nodes;
  core::NodeId node = 1;
  for (const Group& other : system.groups)
    for (std::size_t i = 0; i < other.count; ++i, ++node)
      if (other.name == group) nodes.push_back(node);
  return nodes;
}

Nodes servers_of(const System& system) {
  Nodes servers;
  for (const Group& group : system.groups)
    if (!is_users(group))
      std::ranges::copy(nodes_of(system, group.name), std::back_inserter(servers));
  return servers;
}

std::string selector_of(const World& world, const Nodes& nodes) {
  const auto name_at = [&](std::size_t i) { return world.nodes()[nodes[i] - 1].name; };
  std::vector<std::string> ranges;
  for (std::size_t first = 0, last = 0; first < nodes.size(); first = ++last) {
    while (last + 1 < nodes.size() && nodes[last + 1] == nodes[last] + 1) ++last;
    ranges.push_back(name_at(first) + (last > first ? ".." + name_at(last) : ""));
  }
  return strings::join(ranges, " ");
}

std::set<std::string> stores_behind(const System& system, const Group& group) {
  std::set<std::string> stores, visited{group.name};
  for (std::vector<const Group*> open{&group}; !open.empty();) {
    const Group& next = *open.back();
    open.pop_back();
    if (holds_data(next) && !is_cache(next)) stores.insert(next.name);
    for (const core::Connection& to : next.connections)
      if (to.calls && visited.insert(to.group).second) open.push_back(system.find(to.group));
  }
  return stores;
}

std::string setting_of(const Group& group, std::string_view setting) {
  for (auto entry = group.settings.rbegin(); entry != group.settings.rend(); ++entry)
    if (entry->first == setting) return entry->second;
  const auto info = std::ranges::find(group.kind->settings, setting, &core::SettingInfo::name);
  return info == group.kind->settings.end() ? "" : info->initial;
}

double number_of(const Group& group, std::string_view setting) {
  const std::string text = setting_of(group, setting);
  if (std::uint64_t count = 0; core::parse(text, count)) return static_cast<double>(count);  // 5MB
  double number = 0;
  core::parse(text, number);
  return number;
}

core::Duration service_time(const Group& group) {
  core::Distribution time;
  core::parse(setting_of(group, group.kind->descriptor.workers.time), time);
  return time.mean();
}

bool change_settings(Group& group, const core::SettingValues& settings, const std::string& prefix) {
  bool has_changed = false;
  for (const auto& [name, value] : settings) {
    const std::string setting = prefix + name;
    if (setting_of(group, setting) == value || !group.kind->check_setting(setting, value).empty())
      continue;
    std::erase_if(group.settings, [&](const auto& entry) { return entry.first == setting; });
    group.settings.emplace_back(setting, value);
    has_changed = true;
  }
  return has_changed;
}

void apply_setting_list(Group& group, std::string_view list, const std::string& prefix) {
  for (const std::string& word : strings::split_nonempty<std::string>(list, ' '))
    change_settings(group, {{word.substr(0, word.find('=')), word.substr(word.find('=') + 1)}},
                    prefix);
}

void change_actions(Group& group, const std::function<void(handlers::Action&)>& change) {
  change_actions(
      group, [&](handlers::Action& action, const std::string&, std::size_t) { change(action); });
}

void change_actions(
    Group& group,
    const std::function<void(handlers::Action&, const std::string&, std::size_t)>& change) {
  for (auto& [name, text] : group.settings) {
    handlers::Handler handler;
    if (!handlers::without_version(name).starts_with(handlers::kSettingPrefix) ||
        !handlers::parse_handler(text, handler).empty())
      continue;
    const std::string own_name(
        handlers::without_version(name).substr(handlers::kSettingPrefix.size()));
    std::size_t position = 0;
    for (handlers::ParallelActions& step : handler)
      for (handlers::Action& action : step) change(action, own_name, ++position);
    text = handlers::format_handler(handler);
  }
}

std::string key_of(const handlers::Action& action) {
  return action.arguments.empty() ? "{key}" : action.arguments[0];
}

MachineSpec machine_to_buy(const MachineSpec& machine) {
  core::SettingValues kept = machine.changes();
  if (machine.size == MachineSize::ideal)
    std::erase_if(kept, [](const auto& change) { return change.first == "size"; });
  MachineSpec bought = MachineSpec{}.with(kept);
  const MachineSpec usual = MachineSpec::of_size(bought.size);
  if (bought.cores == 0) bought.cores = usual.cores;
  for (const auto limit : {&MachineSpec::memory, &MachineSpec::disk, &MachineSpec::disk_bandwidth,
                           &MachineSpec::network_bandwidth})
    if (bought.*limit == 0) bought.*limit = usual.*limit;
  return bought;
}

}  // namespace world
