#include "labs/analysis/review/trials/cost.h"

#include "labs/analysis/review/growth/grown_traffic.h"
#include "labs/analysis/review/growth/growth.h"
#include "labs/analysis/review/incidents/storms.h"
#include "labs/analysis/review/runs/inflows.h"
#include "labs/analysis/review/trials/request_mix.h"
#include "labs/analysis/review/wording.h"
#include "labs/engine/world/groups/groups.h"
#include "labs/text/format.h"

namespace review {
namespace {

constexpr double kGigabyte = 1e9;

double stored_bytes(const Design& design) {
  double held = 0;
  const world::System system = system_with_data(design);
  for (const world::Group& store : system.groups) {
    const world::Group& drawn = *design.system.find(store.name);
    const double rows = static_cast<double>(drawn.data_per_node()) *
                        static_cast<double>(drawn.data_nodes()) / drawn.copies();
    held += copies_with_backups(system, store) *
            std::max(static_cast<double>(store.data), rows > kGigabyte ? rows : 0);
  }
  return std::max(held, design.requirements.data_bytes);
}

double bytes_in_month(const Usage& usage) {
  return (usage.zone_bytes + usage.region_bytes + usage.user_bytes) * kMonth /
         seconds(usage.length);
}

// A cache may renew its values long before they expire. A run with a short TTL shows how often.
void bill_renewals(Runner& runner, const Design& design, const Period& ttl, core::Duration brief,
                   Usage& steady) {
  constexpr int kLifetimes = 2;
  world::System system = system_under_load(design, design.requirements.load);
  world::Group& cache = *std::ranges::find(system.groups, ttl.group, &world::Group::name);
  change_settings(cache, {{ttl.setting, setting_with_length(system, ttl, brief)}});
  Experiment experiment(runner, system, design.assumptions.seed);
  warm_up(experiment, design);
  experiment.run_for(brief);
  if (const LoadResult run = measure_window(experiment, design, kLifetimes * brief);
      run.point.holds)
    add_periodic_traffic(run.usage, kLifetimes * ttl.length, steady);
}

}  // namespace

void bill_expiry(Runner& runner, const Design& design, const Experiment& soaked,
                 core::Duration length, Usage& steady) {
  for (const Period& ttl : cache_lifetimes(system_under_load(design, design.requirements.load))) {
    if (ttl.length <= length) continue;
    Usage renewed = steady;
    // They are fetched again as they were at the start.
    add_periodic_traffic(soaked.usage(), ttl.length, steady);
    if (!design.requirements.budget || bytes_in_month(steady) - bytes_in_month(renewed) < kGigabyte)
      continue;
    bill_renewals(runner, design, ttl, length / 4, renewed);
    keep_higher_traffic(renewed, steady);
  }
}

double price_of_nodes(const world::System& system, const world::Group& group,
                      const Assumptions& assumptions) {
  if (is_users(group) || group.kind->descriptor.is_sidecar) return 0;
  const double size = machine_to_buy(system.machine_of(group)).monthly_price() /
                      world::MachineSpec{}.monthly_price();
  return static_cast<double>(group.count) * size * assumptions.node_price;
}

double price_of_traffic(const Assumptions& prices, const Usage& usage) {
  return (usage.zone_bytes * prices.zone_traffic_price +
          usage.region_bytes * prices.region_traffic_price +
          usage.user_bytes * prices.user_traffic_price) /
         kGigabyte * kMonth / seconds(usage.length);
}

Cost cost_of(const Design& design, const LoadResult& usual, const Soak* soak) {
  Usage usage = usual.usage;
  const world::System system = system_under_load(design, design.requirements.load);
  double added = bytes_added(
      system, inflows_of(trace_data(system, usual.actions), usual.key_skew.same_key_chance),
      kMonth);
  if (soak != nullptr) {
    keep_higher_traffic(soak->load.usage, usage);
    added = std::max(added, soak->new_bytes * kMonth);
  }
  const Assumptions& prices = design.assumptions;
  Cost cost{.outage_hour = design.requirements.load * 3600 * prices.failed_request_price,
            .run = usual.point.load_run};
  for (const world::Group& group : design.system.groups) {
    if (is_users(group)) continue;
    cost.items.push_back({wording::group(group.name), strings::format_integer(group.count, "node"),
                          price_of_nodes(design.system, group, prices)});
    cost.nodes += cost.items.back().dollars;
  }
  const auto add_bytes = [&](const char* title, double bytes, double price) {
    if (bytes > 0)
      cost.items.push_back({title, strings::format_bytes(bytes), bytes / kGigabyte * price});
    return bytes / kGigabyte * price;
  };
  cost.storage = add_bytes("Storage, with all copies", stored_bytes(design), prices.storage_price);
  if (stored_bytes(design) == 0)
    cost.items.push_back({"Storage", "no size of the data is given", 0});
  if (added > kGigabyte)
    cost.storage += add_bytes("Storage for a month of new data", added, prices.storage_price);
  // The retries of an overloaded system end once it holds its load.
  const double repeats = has_known_traffic(usual) ? 1 : amplification(usual);
  const double runs_in_month =
      usual.point.load_run.scale * kMonth / seconds(usage.length) / repeats;
  const double answers = usage.user_bytes * runs_in_month;
  const double aged = std::max(answers, answer_bytes(design, usual) * kMonth);
  // What answers gain with age takes the same way as those that were measured, and may cross several borders.
  const Usage of_answers = grown_traffic(design, usual, Grown::answers),
              of_others = grown_traffic(design, usual, Grown::others);
  const auto with_age = [&](double Usage::*traffic) {
    const double measured = usage.*traffic * runs_in_month;
    return measured + of_others.*traffic * kMonth +
           std::max((aged - answers) * std::min(1.0, measured / (answers + 1)),
                    of_answers.*traffic * kMonth);
  };
  cost.traffic +=
      add_bytes("Traffic between zones", with_age(&Usage::zone_bytes), prices.zone_traffic_price);
  cost.traffic += add_bytes("Traffic between regions", with_age(&Usage::region_bytes),
                            prices.region_traffic_price);
  cost.traffic += add_bytes("Traffic to users", aged, prices.user_traffic_price);
  return cost;
}

bool has_known_traffic(const LoadResult& load) {
  return load.failures.requests.failed_share() < 0.1;
}

double cost_of_outages(const Cost& cost, double availability) {
  return cost.outage_hour * kMonth / 3600 * (1 - availability);
}

}  // namespace review
