#include "labs/analysis/review/runs/aged_system.h"

#include "labs/analysis/review/runs/inflows.h"
#include "labs/analysis/review/runs/periods.h"
#include "labs/analysis/review/runs/workload.h"
#include "labs/engine/world/groups/groups.h"
#include "mechanisms/core/containers/sized_value.h"
#include "mechanisms/interfaces/endpoint/route.h"

namespace review {
namespace {

constexpr double kLargeValue = 1000;  // Bytes.

// If they do not fit, the verdict on the load says so.
void add_week_of_rows(const Inflows& inflows, const world::System& system, world::Group& store) {
  const std::uint64_t initial = store.data;
  const double preloaded = static_cast<double>(store.preload) *
                           static_cast<double>(core::full_size(store.preload_value));
  double bytes = 0;
  for (const Inflow& inflow : inflows)
    if (inflow.write.store != nullptr && inflow.write.store->name == store.name)
      bytes += std::max(
          0.0, inflow.bytes_after(kWeek) - (inflow.write.key == "{key}"
                                                ? std::max(preloaded, static_cast<double>(initial))
                                                : 0));
  if (bytes < 1e9) return;
  store.data += static_cast<std::uint64_t>(std::min(bytes, 1e17));
  const std::uint64_t disk = system.machine_of(store).disk;
  if (store.data_per_node() > disk) store.data = initial;
  else if (store.data_per_node() > disk / 10 * 9)
    store.data = std::max(initial, store.data / 10 * 9);
}

bool is_large_and_read(const DataUses& uses, const DataUse& write) {
  constexpr double kSmall = 100, kMuchTraffic = 20e3;  // Bytes, and bytes a second.
  const double bytes = value_bytes(uses, write);
  const bool sets_value =
      write.function == core::Function::put || write.function == core::Function::create;
  return sets_value && !write.has_new_keys() && mentions(write.key, "{") && bytes >= kSmall &&
         std::ranges::any_of(uses, [&](const DataUse& read) {
           return read.function == core::Function::get && read.meets(write) &&
                  (bytes >= kLargeValue || bytes * read.rate >= kMuchTraffic);
         });
}

// Initial data has no keys such as `video:{key}`, so the steps with the largest values get the users' own.
void add_large_values(const DataUses& uses, world::System& system, world::Group& store) {
  const auto is_here = [&](const DataUse& use) {
    return use.store != nullptr && use.store->name == store.name;
  };
  const bool has_plain_keys = std::ranges::all_of(uses, [&](const DataUse& use) {
    return !is_here(use) || core::kBasicOperations.contains(use.function) ||
           !can_be_same_key(use.key, "{key}");
  });
  const auto weight = [&](const DataUse& write) {
    return is_here(write) && is_large_and_read(uses, write) ? value_bytes(uses, write) : 0;
  };
  const auto largest = std::ranges::max_element(uses, {}, weight);
  if (!has_plain_keys || largest == uses.end() || weight(*largest) == 0) return;
  // That would spread the load of a few hot keys.
  if (variants_of(largest->key, *largest->origin) < variants_of("{key}", *largest->origin)) return;
  // And fewer keys would fit a cache better.
  if (variants_of(largest->key, *largest->origin) > variants_of("{key}", *largest->origin) &&
      std::ranges::any_of(system.groups, world::is_cache))
    return;
  const auto bytes = static_cast<std::uint64_t>(weight(*largest));
  if (bytes > core::full_size(store.preload_value) * 11 / 10)
    store.preload_value = "x" + core::size_mark(bytes);
  store.preload =
      std::max(store.preload, static_cast<std::uint64_t>(variants_of("{key}", *largest->origin)));
  for (world::Group& group : system.groups)
    change_actions(group, [&](handlers::Action& action) {
      if (action.operation != name_of(core::Function::create))
        std::ranges::replace(action.arguments, largest->key, "{key}");
    });
  if (!world::data_error(system, store).empty()) store.change_machine("disk", "0");
}

void drain_token_buckets(world::Group& group) {
  for (auto& [name, text] : group.settings) {
    routes::Route route;
    if (!name.starts_with(routes::kSettingPrefix) || !parse_route(text, route).empty() ||
        route.burst <= route.limit + 20)
      continue;
    route.burst = route.limit + 20;
    text = format_route(route);
  }
}

// No run could outlast such a period. A shorter one only makes for more misses, renewals or backups.
void shorten_long_periods(world::Group& group, core::Duration longest_run) {
  constexpr core::Duration kShort = std::chrono::minutes(30);
  if (horizon_of({.groups = {group}}).length <= longest_run) return;
  for (const core::SettingInfo& setting : group.kind->settings)
    if (core::Duration own{}; setting.late_effect == core::LateEffect::period &&
                              core::parse(setting_of(group, setting.name), own) &&
                              own > std::max(longest_run / 2, kShort))
      change_settings(group, {{setting.name, core::text(kShort)}});
}

}  // namespace

world::System aged_system(const Design& design, double rate) {
  const world::System usual = system_under_load(design, design.requirements.load);
  const DataUses uses = trace_data(usual);
  const Inflows inflows = inflows_with_peak(uses, /*key_share=*/0, design.requirements);
  world::System system = system_under_load(design, rate);
  for (world::Group& group : system.groups) {
    drain_token_buckets(group);
    if (is_cache(group) || group.kind->descriptor.archives_store ||
        group.kind->descriptor.purpose == core::NodeCategory::security)
      shorten_long_periods(group, design.assumptions.longest_run);
    if (!group.kind->has_local_store) continue;
    add_large_values(uses, system, group);
    add_week_of_rows(inflows, system, group);
  }
  return system;
}

double shortening_behind(const world::System& drawn, const world::System& aged,
                         core::Duration delay) {
  std::optional<double> least;
  world::System unchanged = aged;
  for (world::Group& group : unchanged.groups)
    for (const core::SettingInfo& setting : group.kind->settings)
      if (core::Duration own{}, used{};
          setting.late_effect == core::LateEffect::period &&
          core::parse(setting_of(*drawn.find(group.name), setting.name), own) &&
          core::parse(setting_of(group, setting.name), used) && own > used) {
        least = std::min(least.value_or(kCountless), core::to_ms(own) / core::to_ms(used));
        change_settings(group, {{setting.name, "1s"}});
      }
  return delay > 2 * horizon_of(unchanged).length ? least.value_or(1) : 1;
}

std::string missing_large_values(const world::System& aged, double rate) {
  constexpr double kSoonWritten = 100;
  const double costly = std::clamp(1e6 / rate, kLargeValue, 20e3);  // Bytes.
  const DataUses uses = trace_data(aged);
  for (const DataUse& write : uses)
    if (write.store != nullptr && write.store->kind->has_local_store &&
        write.function == core::Function::put && is_large_and_read(uses, write) &&
        value_bytes(uses, write) >= costly &&
        variants_of(write.key, *write.origin) > kSoonWritten &&
        (write.key != "{key}" || write.store->preload == 0))
      return write.key;
  return "";
}

}  // namespace review
