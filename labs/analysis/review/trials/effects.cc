#include "labs/analysis/review/trials/effects.h"

#include "labs/analysis/review/histories/ledger.h"
#include "labs/engine/world/effects/hazard_checks.h"

namespace review {
namespace {

Finding finding_of(Experiment& experiment, const KeptEvents::Entry* report, std::string title) {
  if (report == nullptr)
    return {.runs = 1, .run = experiment.evidence("Requests contend", experiment.now())};
  return {.is_broken = true,
          .sentence = report->text(),
          .store = group_of(experiment.system(), report->event.node).name,
          .run = experiment.evidence(std::move(title), report->event.at)};
}

world::System checked_system(const Design& design, std::uint64_t seed) {
  world::System system = contended_system(design, seed);
  system.judge = true;
  return system;
}

bool could_have_broken_rule(const Experiment& experiment) {
  return experiment.world().effect_checks().front()->is_exercised();
}

// The moment just before the last of many seats is sold, or an account is empty. Nullopt if it takes too long to get there.
std::optional<Experiment> approach_bound(Runner& runner, const Design& design,
                                         const world::System& system) {
  using namespace std::chrono_literals;
  const double max_events = 1e6 * (1 + 3 * design.assumptions.soak_events);
  Experiment experiment(runner, system);
  experiment.start_users();
  Experiment scout = experiment;
  for (; !could_have_broken_rule(scout); scout.run_for(100ms))
    if (static_cast<double>(scout.world().event_count()) > max_events ||
        scout.now() > core::kStart + design.assumptions.longest_run)
      return std::nullopt;
  experiment.run_for(std::max<core::Duration>(scout.now() - experiment.now() - 1200ms, 0s));
  experiment.give("load off");
  return experiment;
}

// As it will be once most of each balance is spent. Nullopt if no store starts far above that lower bound.
std::optional<Design> with_low_balances(const Design& design, const world::Rule& rule) {
  constexpr std::int64_t kMargin = 100;
  if (rule.type != world::Rule::Type::at_least) return std::nullopt;
  world::System system = design.system;
  bool has_changed = false;
  const auto lowered = [&](const std::string& value) {
    std::int64_t number = 0;
    if (!core::parse(value, number) || number - kMargin <= rule.amount) return value;
    has_changed = true;
    return std::to_string(rule.amount + kMargin);
  };
  for (world::Group& store : system.groups) {
    if (store.preload > 0) store.preload_value = lowered(store.preload_value);
    if (const std::string balance(store.kind->descriptor.data.balance);
        !balance.empty() && rule.amount >= 0)
      change_settings(store, {{balance, lowered(setting_of(store, balance))}});
  }
  return has_changed ? std::optional(with_system(design, system)) : std::nullopt;
}

}  // namespace

Finding search_hazard(Runner& runner, const Design& design, core::Weakness hazard, bool shrinks) {
  const auto judge = [&](Experiment& experiment, const Episodes& episodes) {
    const auto report = [&] {
      return experiment.reports().find(record::EventKind::note, core::text(hazard));
    };
    play(experiment, episodes);
    if (report() == nullptr) check::wait_for_quiet(experiment);
    if (report() == nullptr) experiment.run_for(world::kGracePeriod);
    return finding_of(experiment, report(), "A run with a " + core::text(hazard));
  };
  return run_search(runner,
                    {.system = [&](std::uint64_t seed) { return checked_system(design, seed); },
                     .judge = judge,
                     .prefers_stores = false,
                     .runs = design.assumptions.search_runs,
                     .shrinks = shrinks,
                     .design = design});
}

Finding search_broken_rule(Runner& runner, const Design& design, const world::Rule& rule,
                           bool shrinks) {
  const auto system_for = [&](std::uint64_t seed) {
    // A race may need more users at once than contend otherwise.
    constexpr double kMaxRate = 2000;
    const bool is_crowded = seed % 12 == 6;
    world::System system =
        is_crowded ? system_under_load(design, std::min(design.requirements.peak, kMaxRate))
                   : contended_system(design, seed);
    system.judge = true;
    system.rules = {rule};
    if (!is_crowded) check::vary_contention(system, design.system, rule, seed);
    return system;
  };
  const auto judge = [&](Experiment& experiment, const Episodes& episodes) {
    const auto report = [&] {
      return experiment.reports().find(record::EventKind::violation, rule.text());
    };
    play(experiment, episodes);
    if (report() == nullptr && check::wait_for_quiet(experiment))
      check::read_final_values(experiment);
    Finding found = finding_of(experiment, report(), "A run that breaks a rule");
    found.runs = could_have_broken_rule(experiment) ? 1 : 0;
    return found;
  };
  Search search{.system = system_for,
                .judge = judge,
                .prefers_stores = false,
                .has_long_outages = rule.needs_final_values(),
                .runs = 2 * design.assumptions.search_runs,
                .shrinks = shrinks,
                .design = design};
  const Finding young = run_search(runner, search);
  if (young.is_broken || rule.needs_final_values() ||
      2 * young.runs > design.assumptions.search_runs)
    return young;
  const std::optional<Experiment> near_bound = approach_bound(runner, design, system_for(1));
  if (near_bound) {
    search.past = &*near_bound;
    return run_search(runner, search);
  }
  const std::optional<Design> spent = with_low_balances(design, rule);
  if (!spent) return young;
  // The real system may never get there, so a break proves nothing.
  Finding later = search_broken_rule(runner, *spent, rule, /*shrinks=*/false);
  later.sentence = " Those runs start with lower balances, so that they reach the bound.";
  return later.is_broken ? young : later;
}

}  // namespace review
