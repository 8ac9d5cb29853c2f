#include "labs/analysis/review/runs/scaling.h"

#include <cmath>

#include "labs/analysis/review/handbook.h"
#include "labs/analysis/review/runs/groups.h"
#include "labs/engine/world/regions/deployment.h"
#include "labs/engine/world/wiring.h"
#include "mechanisms/core/text.h"

namespace review {
namespace {

core::Duration stretched(core::Duration time, double factor) {
  return std::chrono::round<core::Duration>(time * factor);
}

void multiply_setting(world::Group& group, std::string_view setting, double factor) {
  const std::string value = setting_of(group, setting);
  core::Duration time{};
  core::Distribution times;
  if (core::parse(value, time)) times = stretched(time, factor);
  else if (core::parse(value, times)) times = times.with_mean(stretched(times.mean(), factor));
  if (times != core::Distribution()) change_settings(group, {{std::string(setting), times.text()}});
}

void divide_setting(world::Group& group, std::string_view setting, double scale) {
  const auto divided = static_cast<std::uint64_t>(std::ceil(number_of(group, setting) / scale));
  if (divided > 0) change_settings(group, {{std::string(setting), std::to_string(divided)}});
}

std::uint64_t divided(std::uint64_t amount, double scale) {
  return static_cast<std::uint64_t>(std::ceil(static_cast<double>(amount) / scale));
}

// Its cores are at least `slowdown` times slower, which leaves it more of them.
world::MachineSpec scaled_machine(world::MachineSpec machine, double scale, double slowdown = 1) {
  const double share = machine.cores / scale;
  machine.cores = static_cast<std::uint32_t>(std::ceil(share * slowdown - 1e-9));
  machine.slowdown *= machine.cores / share;
  machine.disk_bandwidth = divided(machine.disk_bandwidth, scale);
  machine.network_bandwidth = divided(machine.network_bandwidth, scale);
  machine.page_read = machine.page_read.with_mean(std::min<core::Duration>(
      stretched(machine.page_read.mean(), scale), std::chrono::seconds(1)));
  return machine;
}

// Returns how much slower each of the remaining workers has to be.
double scale_workers(world::Group& group, double scale) {
  const std::string_view setting = group.kind->descriptor.workers.count;
  const double count = number_of(group, setting);
  if (count == 0 || scale == 1) return 1;
  divide_setting(group, setting, scale);
  const double slowdown = number_of(group, setting) * scale / count;
  change_actions(group, [&](handlers::Action& action) {
    if (action.limit) action.limit = divided(*action.limit, scale);
    if (const core::Distribution time = action.work_time();
        action.is_work() && !action.needs_core())
      action.arguments = {time.with_mean(stretched(time.mean(), slowdown)).text()};
  });
  return slowdown;
}

// `usual`: what the scaled system gives the groups that have no machines of their own.
void scale_group(world::Group& group, const world::MachineSpec& real,
                 const world::MachineSpec& usual, double scale) {
  const world::MachineSpec machine = scaled_machine(real, scale, scale_workers(group, scale));
  if (!is_users(group)) {
    group.machine.clear();
    if (machine != usual) {
      group.change_machine("size", core::text(machine.size));
      for (const auto& [name, value] : machine.changes()) group.change_machine(name, value);
    }
  }
  if (scale == 1) return;
  for (const std::string& setting : handbook().scaling.serial_work)
    multiply_setting(group, setting, scale * real.slowdown / machine.slowdown);
  // So that a value is read as often in its life as it would be.
  if (is_cache(group)) multiply_setting(group, handbook().scaling.cache_lifetime, scale);
  // A much shorter queue would overflow by chance.
  const std::string& queue = handbook().scaling.queue;
  divide_setting(group, queue, std::clamp(number_of(group, queue) / 100, 1.0, scale));
  for (const std::string& setting : handbook().scaling.multiply)
    multiply_setting(group, setting, scale);
  for (const std::string& setting : handbook().scaling.divide)
    divide_setting(group, setting, scale);
  for (const core::Connection& to : group.connections)
    for (const std::string& setting : handbook().scaling.connections)
      if (!group.kind->descriptor.reads_change_feed || !to.offer.is_store())
        divide_setting(group, world::connection_prefix(to.group) + setting, scale);
}

// A real store has data. In front of an empty one, a cache has nothing to keep.
void preload_where_possible(world::System& system) {
  constexpr std::uint64_t kKeys = 10'000'000;
  for (std::size_t i = 0; i < system.groups.size(); ++i) {
    if (system.groups[i].preload > 0 || !system.groups[i].kind->has_local_store) continue;
    world::System filled = system;
    filled.groups[i].preload = kKeys;
    world::connect_groups(filled);
    if (world::find_wiring_error(filled, {}).message.empty()) system = std::move(filled);
  }
}

// Among themselves, the endpoints that write keep their weights, and so do the others.
void set_write_share(world::Group& users, double share) {
  const auto& known = handbook().users;
  change_settings(users, known.own_mix);
  change_settings(users, {{known.read_share, core::text(1 - share)}});
  std::array<std::map<std::string, double>, 2> weights;  // Of reads and of writes.
  for (const auto& [setting, initial] : users.contract.default_entries)
    if (setting.starts_with(known.weights))
      weights[is_writing_endpoint(users, setting.substr(known.weights.size()))][setting] =
          setting_of(users, setting).empty() ? 1 : number_of(users, setting);
  if (weights[0].empty() || weights[1].empty()) return;
  for (const bool writes : {false, true}) {
    double sum = 0;
    for (const auto& [setting, weight] : weights[writes]) sum += weight;
    for (const auto& [setting, weight] : weights[writes]) {
      const double part = sum > 0 ? weight / sum : 1 / static_cast<double>(weights[writes].size());
      change_settings(users, {{setting, core::text(part * (writes ? share : 1 - share))}});
    }
  }
}

// Users who are in those regions already stay as they are.
void place_users(const std::vector<world::Group*>& users,
                 const std::vector<core::Region>& regions) {
  std::set<core::Region> present;
  for (const world::Group* group : users)
    for (std::size_t i = 0; i < std::min(group->count, group->place.size()); ++i)
      present.insert(group->place[i].region);
  if (regions.empty() || present == std::set(regions.begin(), regions.end())) return;
  for (world::Group* group : users) {
    group->count = regions.size() * group->cluster_count();
    group->place.clear();
    for (const core::Region region : regions) group->place.push_back({.region = region});
  }
}

// Those that a lab switches on later count only if there are no others.
std::vector<world::Group*> active_users(world::System& system) {
  std::vector<world::Group*> all, active;
  for (world::Group& group : system.groups) {
    if (is_users(group)) all.push_back(&group);
    if (is_active(group)) active.push_back(&group);
  }
  if (all.empty())
    throw guide::BadLab(
        "A review needs somebody who sends requests. Add users, and connect them to the system.");
  return active.empty() ? all : active;
}

}  // namespace

double scale_for(double rate, double simulated_rate) {
  double scale = 1;
  while (scale < kMaxScale && rate / scale > 1.4 * simulated_rate) scale *= 2;
  return scale;
}

world::System system_under_load(const Design& design, double rate, double scale) {
  world::System system = design.system;
  if (std::ranges::any_of(system.groups, is_cache)) preload_where_possible(system);
  system.judge = false;
  system.machine = scaled_machine(machine_to_buy(design.system.machine), scale);
  for (std::uint64_t* bandwidth : {&system.link.bandwidth, &system.link.regions.bandwidth})
    *bandwidth = divided(*bandwidth, scale);
  for (world::Group& group : system.groups)
    scale_group(group, machine_to_buy(design.system.machine_of(group)), system.machine, scale);

  const std::vector<world::Group*> users = active_users(system);
  // A system without places is in one zone, and that is near its users.
  const bool has_places = !world::locate_nodes(system).empty();
  if (has_places || design.requirements.users.size() > 1)
    place_users(users, design.requirements.users);
  const auto weight_of = [](const world::Group* group) {
    return std::max(1.0, number_of(*group, group->kind->descriptor.load.rate));
  };
  double total = 0;
  for (const world::Group* group : users)
    total += weight_of(group) * static_cast<double>(group->count);
  for (world::Group* group : users) {
    const core::LoadSettings load = group->kind->descriptor.load;
    change_settings(*group,
                    {{std::string(load.rate), core::text(rate / scale * weight_of(group) / total)},
                     {std::string(load.active), "true"}});
    change_settings(*group, handbook().users.steady);
    for (const std::string& callee : group->to)
      change_settings(*group, handbook().users.connections, world::connection_prefix(callee));
    if (design.requirements.write_share) set_write_share(*group, *design.requirements.write_share);
  }
  return system;
}

}  // namespace review
