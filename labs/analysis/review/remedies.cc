#include "labs/analysis/review/remedies.h"

#include <cmath>
#include <utility>

#include "labs/analysis/review/runs/periods.h"
#include "labs/analysis/review/wording.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/groups/groups.h"
#include "labs/engine/world/regions/deployment.h"
#include "labs/engine/world/wiring.h"
#include "labs/text/strings.h"

namespace review {
namespace {

using Action = Remedy::Action;

// No kind needs to list these. A setting is skipped where a group does not have it.
// In the settings of callers, `{deadline}` is how long the users wait, and `{more}` raises a
// limit that the design has set.
constexpr std::array kForAnyGroup{
    Remedy{.title = "Spread every group over the zones",
           .cures = {core::Weakness::one_zone},
           .action = Action::spread_zones},
    Remedy{.title = "Spread every group over {n} regions",
           .cures = {core::Weakness::one_region},
           .action = Action::spread_regions,
           .nodes = 3},
    Remedy{.title = "Wait at most 200 ms for {}",
           .cures = {core::Weakness::cascade, core::Weakness::late_fallback},
           .callers = "timeout=200ms"},
    Remedy{.title = "Give {} {n} nodes",
           .cures = {core::Weakness::single_point, core::Weakness::cascade,
                     core::Weakness::late_fallback, core::Weakness::one_zone,
                     core::Weakness::one_region},
           .action = Action::spare,
           .nodes = 3},
    Remedy{.title = "Call only healthy nodes of {}, however few they are",
           .cures = {core::Weakness::double_failure},
           .callers = "pool.panic=0"},
    Remedy{.title = "Give {} {n} nodes",
           .cures = {core::Weakness::double_failure},
           .action = Action::spare,
           .nodes = 5},
    Remedy{.title = "Split {} into {n} shards",
           .cures = {core::Weakness::bottleneck, core::Weakness::backlog,
                     core::Weakness::no_headroom, core::Weakness::too_much_data},
           .action = Action::add_shards},
    Remedy{.title = "Give each of the {n} nodes of {} a partition",
           .cures = {core::Weakness::backlog},
           .order = Remedy::Order::first,
           .action = Action::add_partitions},
    Remedy{.title = "Move the callers of {} to its region",
           .cures = {core::Weakness::slow_path},
           .action = Action::move_to_store},
    Remedy{.title = "Give each node of {} {n} workers",
           .cures = {core::Weakness::bottleneck, core::Weakness::backlog,
                     core::Weakness::no_headroom, core::Weakness::hot_spot},
           .action = Action::add_workers},
    Remedy{.title = "Run every group in the users' regions too",
           .cures = {core::Weakness::slow_path},
           .action = Action::spread_regions},
    Remedy{
        .title = "Put a cache in front of {}",
        .cures = {core::Weakness::slow_path, core::Weakness::hot_spot, core::Weakness::bottleneck},
        .order = Remedy::Order::late,
        .action = Action::put_in_front,
        .kind = "cache",
        .nodes = 2},
    Remedy{.title = "Check the health of {} every 200 ms",
           .cures = {core::Weakness::slow_failover},
           .order = Remedy::Order::late,
           .callers = "health.interval=200ms health.timeout=200ms"},
    Remedy{.title = "Turn off the rate limit of {}",
           .cures = {core::Weakness::errors},
           .settings = "rate_limit=false"},
    Remedy{.title = "Let more calls to {} run at a time",
           .cures = {core::Weakness::full_pool, core::Weakness::errors},
           .callers = "bulkhead.calls={more} bulkhead.workers={more} max_sessions={more}"},
    Remedy{.title = "Lift the limit on calls to {}",
           .cures = {core::Weakness::full_pool},
           .order = Remedy::Order::late,
           .callers = "use_bulkhead=false max_sessions=1024"},
    Remedy{.title = "Give calls to {} more time, and let more run at once",
           .cures = {core::Weakness::errors},
           .callers = "timeout={deadline} use_bulkhead=false max_sessions=1024"},
    Remedy{.title = "Wait longer for {} before a call is repeated",
           .cures = {core::Weakness::retry_storm},
           .callers = "attempt_timeout={deadline}"},
    Remedy{.title = "Give the retries of calls to {} a budget",
           .cures = {core::Weakness::retry_storm},
           .callers = "budget.budget=share"},
    Remedy{.title = "Retry calls to {}",
           .cures = {core::Weakness::errors},
           .callers = "retry.attempts=3 retry.base=10ms budget.budget=share"},
    Remedy{.title = "Run every group in the users' regions too",
           .cures = {core::Weakness::needs_quorum},
           .order = Remedy::Order::late,
           .action = Action::spread_regions}};

std::size_t resize(world::Group& group, std::size_t nodes) {
  group.count = nodes * group.cluster_count();
  return nodes;
}

void forget_connections_to(world::System& system, const std::string& name) {
  for (world::Group& caller : system.groups)
    std::erase_if(caller.settings, [&](const auto& entry) {
      return entry.first.starts_with(world::connection_prefix(name));
    });
}

// Its callers call these instead.
void redirect_callers(world::System& system, const std::string& name,
                      const std::vector<std::string>& instead) {
  forget_connections_to(system, name);
  for (world::Group& caller : system.groups) {
    if (!caller.kind->calls_interfaces() || std::erase(caller.to, name) == 0) continue;
    for (const std::string& other : instead)
      if (std::ranges::count(caller.to, other) == 0) caller.to.push_back(other);
    change_actions(caller, [&](handlers::Action& action) {
      if (action.via == name) action.via.clear();
      if (action.group == name && !instead.empty()) action.group = instead.front();
    });
  }
}

void remove_group(world::System& system, const world::Group group) {
  redirect_callers(system, group.name, group.to);
  std::erase_if(system.groups, [&](const world::Group& other) { return other.name == group.name; });
}

bool is_companion_of(const world::Group& group, const world::Group& other) {
  return other.kind->name == group.kind->descriptor.companion.kind &&
         (other.owner == group.name || other.to == std::vector{group.name});
}

// A companion that is changed must be written in the design.
void spell_out(const world::System& system, world::Group& group) {
  if (!group.owner.empty()) group.place = system.find(std::exchange(group.owner, ""))->place;
}

// A setting that both have, such as a lease, must be the same in both.
void apply_with_companions(world::System& system, world::Group& group, std::string_view settings) {
  apply_setting_list(group, settings);
  for (world::Group& other : system.groups) {
    if (!is_companion_of(group, other)) continue;
    const core::SettingValues before = other.settings;
    apply_setting_list(other, settings);
    if (other.settings != before) spell_out(system, other);
  }
}

void change_kind(world::System& system, world::Group& group, const world::Kind& kind) {
  const world::Group old = group;
  group.kind = &kind;
  group.settings.clear();
  forget_connections_to(system, old.name);
  const auto is_companion = [&](const world::Group& other) { return is_companion_of(old, other); };
  std::erase_if(group.to,
                [&](const std::string& name) { return is_companion(*system.find(name)); });
  std::erase_if(system.groups, is_companion);
}

void add_neighbor(world::System& system, world::Group& group, const world::Kind& kind,
                  const Remedy& remedy) {
  world::Group added{.name = group.name + "-" + kind.name,
                     .kind = &kind,
                     .to = {},
                     .settings = {},
                     .place = group.place,
                     .cells = group.cells};
  resize(added, std::max(remedy.nodes, group.place.size()));
  if (remedy.action == Action::put_in_front) {
    redirect_callers(system, group.name, {added.name});
    added.to = {group.name};
  } else {
    group.to.push_back(added.name);
  }
  system.groups.push_back(std::move(added));
}

// Those of the system and of its users, and then the nearest others.
std::vector<core::Location> choose_regions(const Design& design, std::size_t at_least) {
  std::vector<core::Location> regions, others;
  const auto add = [&](core::Region region) {
    if (std::ranges::count(regions, region, &core::Location::region) == 0)
      regions.push_back({.region = region});
  };
  for (const world::Group& group : design.system.groups)
    for (const core::Location place : group.place) add(place.region);
  std::ranges::for_each(design.requirements.users, add);
  if (regions.empty()) add(core::Region::virginia);
  for (std::size_t i = 1; i < names(core::Region{}).size(); ++i)
    others.push_back({.region = static_cast<core::Region>(i)});
  std::ranges::stable_sort(
      others, {}, [&](core::Location other) { return core::round_trip(regions.front(), other); });
  for (std::size_t i = 0; regions.size() < at_least; ++i) add(others[i].region);
  return regions;
}

void spread_over_zones(world::System& system, core::Location home) {
  for (world::Group& group : system.groups) {
    if (is_users(group) || !group.owner.empty()) continue;
    if (group.place.empty()) group.place = {home};
    for (core::Location& place : group.place) place.zone = core::Zone::any;
  }
}

// A caller stays in its region, so a group without data needs its nodes in each.
std::size_t spread_over_regions(world::System& system, const std::vector<core::Location>& regions) {
  for (world::Group& group : system.groups) {
    if (is_users(group) || !group.owner.empty() || regions.size() == 1 || group.place == regions)
      continue;
    const std::size_t each =
        (group.shard_size() - 1) / std::max<std::size_t>(group.place.size(), 1) + 1;
    resize(group, group.kind->calls_interfaces() ? each * regions.size()
                                                 : std::max(group.shard_size(), regions.size()));
    group.place = regions;
  }
  return regions.size();
}

// Of the time that its workers are busy, the share in which they need a core. It is that of its hardest handler.
double cpu_share_of(world::Group group) {
  std::map<std::string, std::pair<double, double>> times;  // By handler: of work and of waits.
  change_actions(group,
                 [&](const handlers::Action& action, const std::string& handler, std::size_t) {
                   auto& [work, wait] = times[handler];
                   if (action.is_work())
                     (action.needs_core() ? work : wait) += core::to_ms(action.work_time().mean());
                 });
  double most = times.empty() ? 1 : 0;
  for (const auto& [handler, time] : times) {
    const double work = time.first + core::to_ms(service_time(group));
    most = std::max(most, time.second > 0 ? work / (work + time.second) : 1);
  }
  return most;
}

// More workers would stay idle if the node took no more messages at a time.
void raise_concurrency(const world::System& system, world::Group& subscriber, std::size_t workers) {
  for (const core::Connection& to : subscriber.connections) {
    const std::string setting =
        world::connection_prefix(to.group) +
        std::string(system.find(to.group)->kind->descriptor.workers.concurrency);
    // With one at a time, the design may rely on their order.
    if (const double own = number_of(subscriber, setting);
        to.subscribes && own > 1 && own < static_cast<double>(workers))
      change_settings(subscriber, {{setting, std::to_string(workers)}});
  }
}

// With enough cores to keep them all busy.
std::size_t set_workers(const world::System& system, world::Group& group, std::size_t count,
                        bool has_enough_cores) {
  const std::string setting(group.kind->descriptor.workers.count);
  change_settings(group, {{setting, std::to_string(count)}});
  const auto workers = static_cast<std::size_t>(number_of(group, setting));
  const auto cores =
      static_cast<std::size_t>(std::ceil(static_cast<double>(workers) * cpu_share_of(group)));
  if (!has_enough_cores && cores > machine_to_buy(system.machine_of(group)).cores)
    group.change_machine("cores", std::to_string(cores));
  raise_concurrency(system, group, workers);
  return workers;
}

// A node without a partition gets no messages. Returns how many nodes the subscriber has.
std::size_t match_partitions(world::System& system, const world::Group& subscriber) {
  for (const core::Connection& to : subscriber.connections)
    for (world::Group& controller : system.groups) {
      const world::Group& broker = *system.find(to.group);
      const std::string setting(controller.kind->descriptor.workers.partitions);
      if (!to.subscribes || setting.empty() || !is_companion_of(broker, controller)) continue;
      const auto own = static_cast<std::size_t>(number_of(controller, setting));
      if (subscriber.count <= (own > 0 ? own : broker.count)) continue;
      spell_out(system, controller);
      change_settings(controller, {{setting, std::to_string(subscriber.count)}});
    }
  return subscriber.count;
}

bool has_more_partitions(const world::System& before, const world::System& after) {
  return std::ranges::any_of(after.groups, [&](const world::Group& group) {
    const std::string_view setting = group.kind->descriptor.workers.partitions;
    const world::Group* const old = before.find(group.name);
    return !setting.empty() && old != nullptr &&
           number_of(group, setting) > number_of(*old, setting);
  });
}

// That saves a trip between regions for each call but one.
void move_callers_to(world::System& system, const world::Group& store) {
  const auto is_far = [&](core::Location place) { return place.region != store.place[0].region; };
  if (!holds_data(store) || store.place.empty() || std::ranges::any_of(store.place, is_far)) return;
  for (world::Group& caller : system.groups) {
    std::map<std::string, int> calls;  // By handler.
    int most = 0;
    change_actions(caller,
                   [&](const handlers::Action& action, const std::string& handler, std::size_t) {
                     if (action.group == store.name) most = std::max(most, ++calls[handler]);
                   });
    if (most > 1 && std::ranges::any_of(caller.place, is_far))
      caller.place = {{.region = store.place[0].region}};
  }
}

// Returns the number for its title. `group` may be gone afterwards.
std::size_t act(const Change& change, const Design& design, world::System& system,
                world::Group& group) {
  const Remedy& remedy = *change.remedy;
  const auto grown = [&](auto count) {
    return static_cast<std::size_t>(std::ceil(static_cast<double>(count) * change.growth));
  };
  const std::size_t nodes = group.shard_size(), enough = std::max(nodes, remedy.nodes);
  const std::string workers(group.kind->descriptor.workers.count);
  const world::Kind* const kind = remedy.kind.empty() ? nullptr : catalog::find_kind(remedy.kind);
  switch (remedy.action) {
    case Action::replicate:
      if (group.kind->replicated != nullptr) group.kind = group.kind->replicated;
      [[fallthrough]];
    case Action::spare:
      return resize(group, enough);
    case Action::add_nodes:
      resize(group, grown(nodes));
      match_partitions(system, group);
      return group.shard_size();
    case Action::add_partitions:
      return match_partitions(system, group);
    case Action::move_to_store:
      move_callers_to(system, group);
      break;
    case Action::add_shards:
      group.shards = grown(group.shards);
      resize(group, nodes);
      return group.shards;
    case Action::add_workers:
      return set_workers(system, group, grown(number_of(group, workers)), change.has_enough_cores);
    case Action::spread_regions:
      return spread_over_regions(system, choose_regions(design, remedy.nodes));
    case Action::spread_zones:
      spread_over_zones(system, choose_regions(design, 1).front());
      break;
    case Action::become:
      if (kind == nullptr) break;
      resize(group, enough);
      change_kind(system, group, *kind);
      break;
    case Action::put_in_front:
      if (kind != nullptr && holds_data(group) && !is_cache(group))
        add_neighbor(system, group, *kind, remedy);
      break;
    case Action::put_behind:
      if (kind != nullptr && holds_data(group) && group.to.empty())
        add_neighbor(system, group, *kind, remedy);
      break;
    case Action::remove:
      remove_group(system, group);
      break;
    case Action::none:
      break;
  }
  return 0;
}

bool has_own_deadline(const world::Group& users) {
  return std::ranges::any_of(users.settings, [&](const auto& entry) {
    return entry.first == users.kind->descriptor.load.deadline;
  });
}

// A deadline that the design states is part of its problem. The default may only have been overlooked.
core::Duration fitting_deadline(const Design& design) {
  const core::Duration own =
      std::max<core::Duration>(longest_deadline(design.system), std::chrono::seconds(1));
  if (std::ranges::any_of(design.system.groups, has_own_deadline)) return own;
  return std::chrono::ceil<std::chrono::seconds>(std::max(own, 6 * longest_work(design.system)));
}

void replace_default_deadlines(world::System& system, const std::string& callee,
                               const std::string& deadline) {
  for (world::Group& users : system.groups)
    if (is_users(users) && !has_own_deadline(users) && std::ranges::count(users.to, callee) > 0)
      change_settings(users, {{std::string(users.kind->descriptor.load.deadline), deadline}});
}

void change_connection(world::Group& caller, const Change& change, const std::string& settings) {
  const std::string prefix = world::connection_prefix(change.group);
  for (const std::string& setting : strings::split_nonempty<std::string>(settings, ' ')) {
    const std::string name = prefix + setting.substr(0, setting.find('='));
    const auto is_own = [&](const auto& entry) { return entry.first == name; };
    if (!setting.ends_with("{more}")) apply_setting_list(caller, setting, prefix);
    else if (std::ranges::any_of(caller.settings, is_own))
      change_settings(caller,
                      {{name, core::text(std::ceil(number_of(caller, name) * change.growth))}});
  }
}

bool applies_to(const Remedy& remedy, const world::Kind& kind) {
  return std::ranges::count(kForAnyGroup, remedy) > 0 ||
         std::ranges::count(kind.descriptor.remedies, remedy) > 0;
}

}  // namespace

std::vector<const Remedy*> remedies_for(const world::System& system, core::Weakness weakness) {
  std::vector<const Remedy*> found;
  const auto consider = [&](const Remedy& remedy) {
    const auto is_same = [&](const Remedy* known) { return *known == remedy; };
    if (remedy.cures.contains(weakness) && std::ranges::none_of(found, is_same))
      found.push_back(&remedy);
  };
  std::ranges::for_each(kForAnyGroup, consider);
  for (const world::Group& group : system.groups)
    std::ranges::for_each(group.kind->descriptor.remedies, consider);
  std::ranges::stable_sort(found, {}, &Remedy::order);
  return found;
}

std::string apply_change(const Change& change, Design& design) try {
  const Remedy& remedy = *change.remedy;
  world::System system = design.system;
  const auto group = std::ranges::find(system.groups, change.group, &world::Group::name);
  if (group == system.groups.end() ||
      (remedy.action == Action::add_shards && group->kind->descriptor.takes_shards) ||
      !applies_to(remedy, *group->kind))
    return "";
  if (remedy.is_across_regions && (group->place.size() < 2 || !spans_regions(system))) return "";
  const bool adds_spares = remedy.action == Action::spare || remedy.action == Action::replicate;
  if (adds_spares && group->shard_size() < remedy.nodes) spell_out(system, *group);
  apply_with_companions(system, *group, remedy.settings);
  const std::string deadline = core::text(fitting_deadline(design));
  const std::string callers =
      strings::replace_all(std::string(remedy.callers), "{deadline}", deadline);
  if (callers != remedy.callers) replace_default_deadlines(system, change.group, deadline);
  for (world::Group& caller : system.groups) change_connection(caller, change, callers);
  world::remove_ignored_settings(system);
  const std::size_t number = act(change, design, system, *group);
  if (guide::format_system_toml(system) == guide::format_system_toml(design.system)) return "";
  std::string title(remedy.title);
  if (remedy.action == Action::add_nodes && has_more_partitions(design.system, system))
    title += ", each with a partition";
  design = with_system(design, system);
  return strings::replace_all(strings::replace_all(title, "{n}", std::to_string(number)), "{}",
                              wording::group(change.group));
} catch (const guide::BadLab&) {
  return "";
}

bool has_idle_cores(const world::System& system, const world::Group& group) {
  const double share = cpu_share_of(group);
  return share < 0.5 && 2 * share * number_of(group, group.kind->descriptor.workers.count) <=
                            machine_to_buy(system.machine_of(group)).cores;
}

}  // namespace review
