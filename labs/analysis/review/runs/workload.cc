#include "labs/analysis/review/runs/workload.h"

#include <cmath>
#include <ranges>

#include "labs/analysis/review/runs/data_uses.h"
#include "labs/analysis/review/wording.h"
#include "labs/engine/world/groups/groups.h"
#include "labs/engine/world/regions/deployment.h"
#include "labs/engine/world/wiring.h"
#include "mechanisms/core/containers/sized_value.h"
#include "mechanisms/core/text.h"

namespace review {
namespace {

// To a counter or a condition, it matters what a key holds at the start. Only the users' own keys can
// have anything.
bool has_only_gets_and_puts(world::System system, const std::string& store) {
  bool is_plain = true;
  for (world::Group& group : system.groups)
    change_actions(group, [&](const handlers::Action& action) {
      const world::Group* const callee = system.find(action.group);
      core::Function function{};
      if (action.each && stores_behind(system, group).contains(store)) is_plain = false;
      if (callee == nullptr || !stores_behind(system, *callee).contains(store) ||
          !core::parse(action.operation, function) || action.limit ||
          core::kBasicOperations.contains(function))
        return;
      if (function >= core::Function::txn || world::key_of(action).find_first_of("{k") == 0)
        is_plain = false;
    });
  return is_plain;
}

// As a store of names or flags does.
bool has_only_fixed_values(const DataUses& uses, const world::Group& store) {
  auto own = std::views::filter(uses, [&](const DataUse& use) { return use.store == &store; });
  return !own.empty() && std::ranges::none_of(own, [](const DataUse& use) {
    return use.searches() || can_be_same_key(use.key, "{key}") ||
           (use.writes() && mentions(use.value, "{"));
  });
}

// A real store has data. An empty one gives a cache nothing to keep, and a network nothing to carry.
void preload_stores(world::System& system) {
  double keys = 0, bytes = 0;
  for (const world::Group& users : system.groups) {
    if (!is_users(users)) continue;
    keys = std::max(keys, number_of(users, controls_of(users).key_count));
    bytes = std::max(bytes, number_of(users, controls_of(users).value_size));
  }
  if (bytes == 0 && std::ranges::none_of(system.groups, world::is_cache)) return;
  for (world::Group& store : system.groups) {
    if (store.preload > 0 || !store.kind->has_local_store ||
        !has_only_gets_and_puts(system, store.name))
      continue;
    store.preload = static_cast<std::uint64_t>(keys);
    const double rest = bytes - static_cast<double>(store.preload_value.size());
    if (rest > 0 && !has_only_fixed_values(trace_possible_data(system), store))
      store.preload_value += core::size_mark(static_cast<std::uint64_t>(rest));
  }
}

void buy_machines(world::System& system) {
  system.machine = machine_to_buy(system.machine);
  for (world::Group& group : system.groups)
    if (const world::MachineSpec bought = machine_to_buy(system.machine_of(group));
        !is_users(group) && bought.changes() != system.machine_of(group).changes()) {
      group.change_machine("size", core::text(bought.size));
      for (const auto& [name, value] : bought.changes()) group.change_machine(name, value);
    }
}

// By endpoint. Empty if the users have only one.
std::map<std::string, double> request_weights(const world::Group& users) {
  const std::string_view prefix = controls_of(users).weights;
  std::map<std::string, double> weights;
  for (const auto& [setting, initial] : users.contract.default_entries)
    if (is_weight(users, setting))
      weights[setting.substr(prefix.size())] =
          setting_of(users, setting).empty() ? 1 : number_of(users, setting);
  return weights;
}

// Users who are in those regions already stay as they are.
void place_users(const std::vector<world::Group*>& users,
                 const std::vector<core::Region>& regions) {
  std::set<core::Region> present;
  for (const world::Group* group : users)
    for (std::size_t i = 0; i < std::min(group->count, group->place.size()); ++i)
      present.insert(group->place[i].region);
  if (regions.empty()) return;
  const bool are_places_right = present == std::set(regions.begin(), regions.end());
  for (world::Group* group : users) {
    if (are_places_right && !group->place.empty()) continue;
    // Each node may have a cache of its own, so none is dropped. The group keeps its share of the load.
    const std::size_t unit = regions.size() * group->cluster_count();
    const double rate = offered_rate(*group);
    group->count = (group->count + unit - 1) / unit * unit;
    change_settings(*group, {{std::string(group->kind->descriptor.load.rate),
                              core::text(rate / static_cast<double>(group->count))}});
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

// By Little's law, between any one node of the users and one shard. The slowest calls may all be those.
double most_open_calls(const outcome::Outcome& outcome, const outcome::Connection& calls) {
  double waited_ms = calls.waited_ms();
  if (const outcome::Requests* const requests = outcome.requests_of(calls.caller);
      requests != nullptr && requests->answered() > 0 && !calls.legs.empty()) {
    const auto most =
        static_cast<double>(std::ranges::max(calls.legs, {}, &outcome::Leg::calls).calls);
    waited_ms =
        std::min(waited_ms, most * std::max(*requests->percentile_ms(0.99), calls.mean_wait_ms()));
  }
  return waited_ms / core::to_ms(outcome.until - outcome.from);
}

}  // namespace

world::System system_with_data(const Design& design) {
  world::System system = design.system;
  buy_machines(system);
  preload_stores(system);
  std::vector<world::Group*> stores;
  double unassigned = design.requirements.data_bytes;
  for (world::Group& group : system.groups) {
    unassigned -= static_cast<double>(group.data);
    if (group.kind->has_local_store) stores.push_back(&group);
  }
  const auto drop_unless_all = [&](const auto& is_unfit) {
    if (!std::ranges::all_of(stores, is_unfit)) std::erase_if(stores, is_unfit);
  };
  // A lock service can keep keys too, but is seldom there for that.
  drop_unless_all([](const world::Group* store) { return store->contract.offer.is_lock(); });
  drop_unless_all([](const world::Group* store) { return store->data > 0; });
  for (world::Group* store : stores)
    store->data += static_cast<std::uint64_t>(std::max(0.0, unassigned)) / stores.size();
  return system;
}

world::System system_under_load(const Design& design, double rate) {
  world::System system = system_with_data(design);
  system.judge = false;
  system.rules.clear();
  // The verdict on the load says so. The other requirements can still be tried.
  for (world::Group& group : system.groups)
    if (!world::data_error(system, group).empty()) group.change_machine("disk", "0");

  const std::vector<world::Group*> users = active_users(system);
  // A system without places is in one zone, and that is near its users.
  const bool has_places = !world::locate_nodes(system).empty();
  if (has_places || design.requirements.users.size() > 1)
    place_users(users, design.requirements.users);
  const auto weight_of = [](const world::Group* group) {
    const double own = number_of(*group, group->kind->descriptor.load.rate);
    return own > 0 ? own : 1;
  };
  double total = 0;
  for (const world::Group* group : users)
    total += weight_of(group) * static_cast<double>(group->count);
  for (world::Group* group : users) {
    const core::LoadSettings load = group->kind->descriptor.load;
    change_settings(*group, {{std::string(load.rate), core::text(rate * weight_of(group) / total)},
                             {std::string(load.active), "true"}});
    apply_setting_list(*group, controls_of(*group).steady);
    const core::SettingValues own = group->settings;
    for (const std::string& callee : group->to)
      apply_setting_list(*group, controls_of(*group).connections, world::connection_prefix(callee));
    change_settings(*group, own);  // A limit that the design has set is part of it.
    if (design.requirements.write_share) set_write_share(*group, *design.requirements.write_share);
  }
  return system;
}

std::string gap_in_sessions(const Design& design, const outcome::Outcome& outcome) {
  for (const outcome::Connection& calls : outcome.connections) {
    const world::Group *users = design.system.find(calls.caller),
                       *callee = design.system.find(calls.callee);
    if (users == nullptr || callee == nullptr || !is_users(*users) ||
        callee->kind->library == nullptr)
      continue;
    const double open = most_open_calls(outcome, calls);
    for (const core::SettingInfo& setting : callee->kind->library->settings) {
      const std::string name = world::connection_prefix(callee->name) + setting.name;
      const bool is_lifted =
          controls_of(*users).connections.starts_with(setting.name + "=") &&
          std::ranges::none_of(users->settings, [&](const auto& own) { return own.first == name; });
      if (double limit = 0; is_lifted && core::parse(setting.initial, limit) && open > 0.8 * limit)
        return "But the users need more sessions than they have in this design. Raise " +
               wording::group(users->name + "." + name) + ".";
    }
  }
  return "";
}

void set_write_share(world::Group& users, double share, const std::set<std::string>& also_reads) {
  const auto& known = controls_of(users);
  // A mix that has a name ignores that setting.
  if (users.contract.read_share == number_of(users, known.read_share))
    users.contract.read_share = 1 - share;
  change_settings(users, {{std::string(known.read_share), core::text(1 - share)}});
  std::array<std::map<std::string, double>, 2> weights;  // Of reads and of writes.
  for (const auto& [endpoint, weight] : request_weights(users))
    weights[is_writing_endpoint(users, endpoint) && !also_reads.contains(endpoint)]
           [std::string(known.weights) + endpoint] = weight;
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

void shorten_long_work(world::System& system) {
  constexpr core::Duration kLong = std::chrono::milliseconds(30);
  for (world::Group& group : system.groups) {
    if (!holds_data(group) && service_time(group) > kLong)
      change_settings(group, {{std::string(group.kind->descriptor.workers.time), "1ms"}});
    std::map<std::string, core::Duration> work;  // By handler, up to the current step.
    change_actions(group, [&](handlers::Action& action, const std::string& handler, std::size_t) {
      if (!action.is_work()) return;
      if (work[handler] + action.work_time().mean() > kLong) action.arguments = {"1ms"};
      work[handler] += action.work_time().mean();
    });
  }
}

double offered_rate(const world::Group& users) {
  return number_of(users, users.kind->descriptor.load.rate) * static_cast<double>(users.count);
}

double offered_rate(const world::System& system) {
  double rate = 0;
  for (const world::Group& group : system.groups)
    if (is_active(group)) rate += offered_rate(group);
  return rate;
}

std::map<std::string, double> request_rates(const world::Group& users) {
  std::map<std::string, double> rates = request_weights(users);
  const std::vector<core::Guarantee>& served = users.contract.offer.guarantees;
  if (rates.empty()) rates[served.empty() ? "" : served.front().endpoint] = 1;
  if (const auto store = rates.extract(std::string(core::kStoreRequests))) {
    rates.emplace(outcome::kReads, store.mapped() * users.contract.read_share);
    rates.emplace(outcome::kWrites, store.mapped() * (1 - users.contract.read_share));
  }
  std::erase_if(rates, [](const auto& entry) { return entry.second <= 0; });
  double total = 0;
  for (const auto& [endpoint, weight] : rates) total += weight;
  for (auto& [endpoint, weight] : rates) weight *= offered_rate(users) / total;
  return rates;
}

core::SettingValues settings_for(const world::Group& users, const Pace& pace) {
  std::map<std::string, double> rates = request_rates(users);
  double total = 0;
  bool changes_mix = false;
  for (auto& [endpoint, rate] : rates) {
    const double unbounded = rate * pace.factor;
    rate = pace.applied_to(rate);
    if (rate != unbounded) changes_mix = true;
    total += rate;
  }
  core::SettingValues settings;
  const auto set_share = [&](const std::string& name, double share) {
    settings.emplace_back(name, changes_mix ? core::text(share) : setting_of(users, name));
  };
  const double reads = rates[std::string(outcome::kReads)];
  const double writes = rates[std::string(outcome::kWrites)];
  if (reads > 0 && writes > 0)
    set_share(std::string(controls_of(users).read_share), reads / (reads + writes));
  rates[std::string(core::kStoreRequests)] = reads + writes;
  for (const auto& [endpoint, weight] : request_weights(users))
    set_share(std::string(controls_of(users).weights) + endpoint, rates[endpoint] / total);
  settings.emplace_back(users.kind->descriptor.load.rate,
                        core::text(total / static_cast<double>(users.count)));
  return settings;
}

}  // namespace review
