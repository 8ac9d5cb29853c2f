#include "labs/analysis/review/trials/worst_case.h"

#include <cmath>

#include "labs/analysis/review/growth/filled_keys.h"
#include "labs/analysis/review/growth/full_caches.h"
#include "labs/analysis/review/histories/ledger.h"
#include "labs/analysis/review/runs/call_graph.h"
#include "labs/analysis/review/runs/inflows.h"
#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/variants/branches.h"
#include "labs/analysis/review/variants/failing_checks.h"
#include "labs/analysis/review/variants/moving_keys.h"
#include "labs/analysis/review/variants/moving_shards.h"
#include "labs/analysis/review/variants/rare_routes.h"
#include "labs/analysis/review/variants/slow_jobs.h"
#include "labs/analysis/review/wording.h"
#include "labs/engine/world/groups/groups.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"
#include "mechanisms/interfaces/store/access.h"

namespace review {
namespace {

constexpr char kAlways[] = "{key}={key}";  // A condition.

bool tests(const handlers::Action& action, handlers::Placeholder placeholder) {
  return (action.when + action.unless)
             .find(handlers::kPlaceholders[static_cast<std::size_t>(placeholder)]) !=
         std::string::npos;
}

// With only two keys, each is used as often in a minute as it would otherwise be in hours.
ActionCounts counts_with_aged_keys(Runner& runner, const Design& design) {
  world::System system = system_under_load(design, design.requirements.load);
  limit_keys_and_users(system, 2);
  Experiment experiment(runner, system);
  experiment.set_pace({.factor = std::min(1.0, 50 / design.requirements.load), .floor = 1});
  experiment.start_users();
  experiment.run_for(std::chrono::seconds(60));
  const ActionCounts young = experiment.action_counts();
  experiment.run_for(std::chrono::seconds(20));
  return experiment.action_counts().since(young);
}

// By how much a key that this step takes from falls in a second, if it gets at least that share of the requests.
double drain_of(const DataUses& uses, const DataUse& take, double key_share = 0) {
  if (take.function != core::Function::add || take.amount() >= 0 || take.has_new_keys()) return 0;
  double drain = 0;
  for (const DataUse& use : uses)
    if (use.function == core::Function::add && use.meets(take))
      drain -= use.amount() * use.rate * use.reach *
               std::max(1 / variants_of(use.key, *use.origin), key_share);
  return drain;
}

// In time it passes any threshold, however many others have passed that already.
bool has_drifting_counter(const Design& design, const ActionCounts& measured) {
  const world::System system = system_under_load(design, design.requirements.load);
  const DataUses uses = trace_data(system, measured);
  const auto falls = [&](const DataUse& take) { return drain_of(uses, take) > 0; };
  if (std::ranges::any_of(uses, falls)) return true;
  return std::ranges::any_of(inflows_of(uses), [](const Inflow& inflow) {
    return inflow.write.function == core::Function::add && !inflow.write.has_new_keys() &&
           inflow.rate > 0 && inflow.lifetime == kCountless;
  });
}

// A time or a count that was stored or passed on rises without end, like the clock itself.
bool compares_rising_value(const Design& design, const handlers::Action& action) {
  using enum handlers::Placeholder;
  const bool compares_number =
      action.compares_result() ||
      ((tests(action, result) || tests(action, value)) &&
       (action.when + action.unless).find_first_of("0123456789") != std::string::npos);
  return compares_number && std::ranges::any_of(trace_data(design.system), [](const DataUse& use) {
           return mentions(use.value, "{second}") || mentions(use.value, "{tick}") ||
                  (use.writes() && mentions(use.value, kNewNumber));
         });
}

// Such as a thumbnail that the first view renders. That is never more frequent than in a new system.
bool runs_once_per_key(const DataUses& uses, const ActionId& where,
                       const handlers::Action& action) {
  const auto count = std::ranges::find(
      uses, ActionId{where.group, where.handler, where.position - 1}, &DataUse::step);
  return action.when == "{result}=1" && count != uses.end() && count->store != nullptr &&
         count->store->preload == 0 && count->function == core::Function::add &&
         count->value == "1" && !count->is_volatile() && !count->action.varies() &&
         std::ranges::none_of(uses, [&](const DataUse& other) {
           return other.writes() && other.step != count->step && other.meets(*count);
         });
}

// Such as `when {result}=5` after an `add`. Each key passes that number once, and many keys do so late.
bool awaits_count(const Design& design, const ActionId& where, const handlers::Action& action) {
  const std::string_view condition = action.when;
  if (double number = 0; !condition.starts_with("{result}=") ||
                         !core::parse(condition.substr(condition.find('=') + 1), number))
    return false;
  return std::ranges::any_of(trace_data(design.system), [&](const DataUse& count) {
    return count.step.group == where.group && count.step.handler == where.handler &&
           count.step.position < where.position && count.function == core::Function::add &&
           !count.has_new_keys();
  });
}

// A timer changes other keys in each of its runs, and no trial has a week of those.
bool reads_what_timer_sweeps(const DataUses& uses, const ActionId& step) {
  const auto is_in_handler = [&](const Hop& hop) {
    return hop.caller->name == step.group && hop.request == step.handler;
  };
  for (const DataUse& write : uses)
    for (const DataUse& read : uses)
      if (write.timing == DataUse::Timing::timer && write.writes() && write.has_new_keys() &&
          read.timing != DataUse::Timing::timer && read.reads() && !read.has_new_keys() &&
          read.meets(write) && std::ranges::any_of(read.path, is_in_handler))
        return true;
  return false;
}

Branches unsettled_branches(Runner& runner, const Design& design, const ActionCounts& measured) {
  using enum handlers::Placeholder;
  constexpr double kEnough = 5;
  Branches unsettled;
  std::optional<ActionCounts> aged;
  for (const auto& [where, action] : varying_actions(design.system)) {
    const ActionCount count = measured.of(where);
    // If so many requests skip it, nearly all keys have had their turn earlier in the run.
    const bool has_run = count.begun >= kEnough || count.reached >= 1000;
    if (!action.is_conditional() || count.reached == 0 || count.frequency() == 1 ||
        action.unless == kAlways ||
        (has_run && runs_once_per_key(trace_data(design.system), where, action)))
      continue;
    bool is_settled = count.begun >= kEnough && !tests(action, second) && !tests(action, tick) &&
                      !tests(action, id) && !awaits_count(design, where, action) &&
                      !compares_rising_value(design, action) &&
                      !(action.compares_result() && has_drifting_counter(design, measured));
    // A value may be a result that was passed on.
    if (is_settled && (action.compares_result() || tests(action, result) || tests(action, value))) {
      if (!aged) aged = counts_with_aged_keys(runner, design);
      const double expected = count.frequency() * aged->of(where).reached;
      is_settled = aged->of(where).begun <= 1.1 * expected + 3 * std::sqrt(expected) &&
                   !reads_what_timer_sweeps(trace_data(design.system), where);
    }
    // A fault is over before it meets a rare step, and `without errors` allows no exception.
    const auto& survival = design.requirements.survival;
    if (survival && survival->within == core::Duration{} && count.frequency() < 0.1)
      is_settled = false;
    if (!is_settled) unsettled.emplace(where, action);
  }
  return unsettled;
}

// A cleanup that always ran would cover for the other steps.
Branches without_cleanups(Branches branches) {
  const auto cleans_up = [](const auto& entry) {
    return entry.second.operation == name_of(core::Function::del) ||
           std::ranges::any_of(entry.second.arguments, [](const std::string& word) {
             return word.starts_with('-') || word == name_of(core::Function::del);
           });
  };
  if (!std::ranges::all_of(branches, cleans_up)) std::erase_if(branches, cleans_up);
  return branches;
}

// These return the gap, which is empty if they have changed nothing.
std::string take_branches(const Branches& branches, world::System& system) {
  if (branches.empty()) return "";
  return "But short runs seldom or never reach " + set_conditions(branches, /*unless=*/"", system) +
         ". If that always runs, this is no longer met. Remove the condition to see why, or give "
         "the case an endpoint of its own.";
}

std::string hasten_deferred_work(world::System& system) {
  constexpr core::Duration kSoon = std::chrono::seconds(1);
  std::vector<std::string> names;
  for (const OwnSetting& setting : own_settings(system, core::LateEffect::deferral)) {
    if (setting.time() <= std::max(setting.default_time(), kSoon)) continue;
    // A default of 0 means that the work is never done.
    const core::Duration sooner =
        setting.default_time() > core::Duration{} ? setting.default_time() : kSoon;
    change_settings(system.groups[setting.group - system.groups.data()],
                    {{setting.name, core::text(sooner)}});
    names.push_back(wording::group(setting.full_name()));
  }
  if (names.empty()) return "";
  return "But short runs miss the work that is put off by " + strings::join_list(names) +
         ". If that is done sooner, this is no longer met. Shorten that time to see why.";
}

bool has_conflicting_settings(const Design& design, const world::System& system) try {
  with_system(design, system);
  return false;
} catch (const guide::BadLab&) {
  return true;
}

// A few times the default still absorb the bursts that come by chance. Empty if it has no more than that.
std::string shallow_value(const OwnSetting& reserve) {
  constexpr int kShallow = 3;
  if (const core::Duration time = kShallow * reserve.default_time(); time > core::Duration{})
    return reserve.time() > time ? core::text(time) : "";
  double usual = 0;
  core::parse(reserve.declared->initial, usual);
  // By default, it has no limit at all.
  if (usual == 0 || number_of(*reserve.group, reserve.name) <= kShallow * usual) return "";
  return std::to_string(std::lround(kShallow * usual));
}

std::string spend_reserves(const Design& design, world::System& system) {
  std::vector<std::string> names;
  for (const OwnSetting& setting : own_settings(system, core::LateEffect::reserve)) {
    const std::string shallow = shallow_value(setting);
    if (shallow.empty()) continue;
    world::Group& group = system.groups[setting.group - system.groups.data()];
    change_settings(group, {{setting.name, shallow}});
    if (has_conflicting_settings(design, system))
      change_settings(group, {{setting.name, setting.value}});
    else names.push_back(wording::group(setting.full_name()));
  }
  if (names.empty()) return "";
  return "But short runs do not use up " + strings::join_list(names) +
         ". With less in reserve, this is no longer met. Use the default to see why.";
}

// A page that counts its views is a write to its store, and a read to its user. A share of writes may mean either.
void add_other_mix(const Design& design, std::vector<WorstCase>& cases) {
  if (!design.requirements.write_share) return;
  world::System system = design.system;
  std::set<std::string> unclear;
  bool has_plain_writes = false;
  for (world::Group& users : system.groups) {
    if (!is_active(users)) continue;
    for (const auto& [endpoint, rate] : request_rates(users)) {
      if (!is_timed(design.system, endpoint, {.of = Requirements::Latency::Of::reads}))
        has_plain_writes = true;
      else if (is_writing_endpoint(users, endpoint)) unclear.insert(endpoint);
    }
    set_write_share(users, *design.requirements.write_share, unclear);
  }
  if (unclear.empty() || !has_plain_writes) return;
  Design other = with_system(design, system);
  other.requirements.write_share.reset();
  cases.push_back(
      {other, "But the " + wording::group(*unclear.begin()) +
                  " requests were counted as writes. If they are reads, this is no longer met. "
                  "Give the users their mix, and leave the share out of the load."});
}

// The few keys that users have by default fit in any cache, whatever the size of the data.
std::string spread_over_data(const Design& design, world::System& system) {
  constexpr double kMuchData = 1e9;
  if (design.requirements.data_bytes < kMuchData || cache_lifetimes(system).empty()) return "";
  std::string gap;
  for (world::Group& users : system.groups) {
    const std::string setting(controls_of(users).key_count);
    if (!is_active(users) || std::ranges::any_of(users.settings, [&](const auto& entry) {
          return entry.first == setting;
        }))
      continue;
    const std::string keys = setting_of(users, setting);
    if (change_settings(users, {{setting, "1000000"}}))
      gap = "But the users ask for only " + keys +
            " keys, which all fit in a cache. With a million, this is no longer met. Set " +
            wording::group(users.name + "." + setting) + " to the number of keys in use.";
  }
  return gap;
}

// Stores are preloaded, which stands for the writes of the past. But a cache cannot keep a key that nothing writes.
std::string remove_unwritten_keys(const Design& design, world::System& system) {
  if (design.requirements.data_bytes > 0 || cache_lifetimes(system).empty()) return "";
  const world::System filled = system_under_load(design, design.requirements.load);
  std::map<std::string, double> writes;  // In a week, by store.
  for (const DataUse& use : trace_data(filled))
    if (use.store != nullptr && can_be_same_key(use.key, "{key}"))
      writes[use.store->name] +=
          use.writes() && use.function != core::Function::del ? use.rate * kWeek : 0;
  std::string gap;
  for (world::Group& store : system.groups) {
    if (store.preload > 0 || store.data > 0 || !writes.contains(store.name) ||
        writes[store.name] >= static_cast<double>(filled.find(store.name)->preload))
      continue;
    store.preload = 1 + static_cast<std::uint64_t>(writes[store.name] / 2);
    gap = "But a week of writes would not create the keys that are read from " +
          wording::group(store.name) +
          ". Without them, this is no longer met. If they exist, give it a `preload`.";
  }
  return gap;
}

// A key with `{id}` or `{tick}` only marks work as done, and never runs out.
bool is_one_of_a_stock(const std::string& key) {
  return (mentions(key, "{key}") || mentions(key, "{user}")) && !DataUse{.key = key}.has_new_keys();
}

// Takes out the checks at which a stock runs out: of an amount, or that a key is still free. Returns
// whether the step had any. `may_open`: an `expect` of any key counts.
bool remove_stock_checks(handlers::Action& action, bool may_open) {
  using transactions::Op;
  if (action.operation == name_of(core::Function::create) &&
      is_one_of_a_stock(world::key_of(action))) {
    action.operation = name_of(core::Function::put);
    return true;
  }
  if (action.operation != name_of(core::Function::txn)) return false;
  std::vector<std::string> rest;
  const std::vector<std::string>& words = action.arguments;
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (words[i] == core::name_of(Op::require)) {
      i += 1;
    } else if (words[i] == core::name_of(Op::expect) && i + 2 < words.size() &&
               (may_open || is_one_of_a_stock(words[i + 1]))) {
      // The read stays, since it takes the same lock and the same time.
      rest.insert(rest.end(), {std::string(name_of(core::Function::get)), words[i + 1]});
      i += 2;
    } else {
      rest.push_back(words[i]);
    }
  }
  return std::exchange(action.arguments, rest) != rest;
}

// Such as a key that serves as a lock. It is in short supply only because others hold it for a moment.
bool is_given_back(const DataUses& uses, const ActionId& claim) {
  for (const DataUse& taken : uses)
    for (const DataUse& use : uses)
      if (taken.step == claim && taken.writes() && use.function == core::Function::del &&
          use.key == taken.key && !use.is_conditional && taken.precedes(use))
        return true;
  return false;
}

// Nearly every run stops there, but another step changes the key, as when a waiting list opens once all is sold.
bool may_open_later(const DataUses& uses, const ActionCounts& measured, const ActionId& step) {
  ActionId next = step;
  ++next.position;
  return measured.reach_of(next) < 0.1 && std::ranges::any_of(uses, [&](const DataUse& check) {
           return check.step == step && check.expected && !check.has_new_keys() &&
                  std::ranges::any_of(uses, [&](const DataUse& write) {
                    return write.writes() && write.step != step && write.meets(check);
                  });
         });
}

// A stock may be gone before the first measurement, and "sold out" is a cheap answer.
void add_endless_stock(const Design& design, const ActionCounts& measured,
                       std::vector<WorstCase>& cases) {
  world::System system = design.system;
  const DataUses uses = trace_data(design.system);
  std::string gap;
  for (world::Group& group : system.groups)
    change_actions(group,
                   [&](handlers::Action& action, const std::string& handler, std::size_t position) {
                     const ActionId where{group.name, handler, position};
                     const double runs = measured.of({group.name, handler, 1}).reached;
                     const std::string step = describe_action(where, action);
                     if (measured.of(where).stopped > 0.1 * runs && !is_given_back(uses, where) &&
                         remove_stock_checks(action, may_open_later(uses, measured, where)))
                       gap = "But many requests were declined at " + step +
                             ". While they all pass it, this is no longer met. Give it a larger "
                             "stock to see why.";
                   });
  if (gap.empty()) return;
  cases.push_back({without_rules_about_values(with_system(design, system)), gap});
}

// The seconds until the initial number of the hottest key that this step takes from is used up.
double time_to_run_out(const DataUses& uses, const DataUse& take, const LoadResult& usual) {
  double initial = 0;
  if (take.store == nullptr || take.store->preload == 0 ||
      !core::parse(take.store->preload_value, initial))
    return kCountless;
  const double drain = drain_of(uses, take, usual.key_skew.hottest_share);
  return drain > 0 ? initial / drain : kCountless;
}

// Or it may outlast every run, and what happens once it is gone may be far from cheap. For a rule about lag,
// the moment at which it goes counts too.
void add_spent_stocks(const Design& design, const LoadResult& usual,
                      std::vector<WorstCase>& cases) {
  const world::System loaded = system_under_load(design, mean_load(design.requirements));
  const DataUses uses = trace_data(loaded, usual.actions);
  std::map<std::string, const DataUse*> takes;  // By store.
  for (const DataUse& take : uses)
    if (const double time = time_to_run_out(uses, take, usual);
        time < kMonth && time > seconds(usual.outcome.from - core::kStart) &&
        design.system.find(take.store->name)->preload > 0)
      takes.emplace(take.store->name, &take);
  for (const auto& [store, take] : takes) {
    const auto add = [&](double left) {
      world::System system = design.system;
      std::ranges::find(system.groups, store, &world::Group::name)->preload_value =
          core::text(left);
      cases.push_back(
          {.design = without_rules_about_values(with_system(design, system)),
           .gap = "But within a month, " + describe_action(take->step, take->action) +
                  " may use up what " + wording::group(store) +
                  " starts with, and then this is no longer met. Set its `preload_value` to " +
                  core::text(left) + " to see why.",
           .is_last = true,
           .is_only_for_misses = true});
    };
    add(0);
    if (std::ranges::contains(design.requirements.rules, world::Rule::Type::max_lag,
                              &world::Rule::type))
      add(-take->amount());
  }
}

// A step whose condition holds today may be what cleans up, refills or releases.
Branches fading_branches(const Design& design, const ActionCounts& measured) {
  using enum handlers::Placeholder;
  Branches fading;
  for (const auto& [where, action] : varying_actions(design.system)) {
    const double frequency = measured.of(where).frequency();
    const bool can_change =
        action.compares_result() ||
        std::ranges::any_of(std::array{result, value, second, tick, id},
                            [&](auto placeholder) { return tests(action, placeholder); });
    // The one key or user that it leaves out may be one in a million.
    const bool has_unseen_exception = frequency == 1 && (tests(action, key) || tests(action, user));
    if (action.is_work() || !(can_change || has_unseen_exception) || frequency == 0) continue;
    if (frequency == 1 || awaits_count(design, where, action) ||
        compares_rising_value(design, action) ||
        (action.up_to && has_drifting_counter(design, measured)))
      fading.emplace(where, action);
  }
  return fading;
}

// All together, and in parts, since one of them may be the cause of what another cleans up.
void add_faded_branches(const Design& design, const Branches& fading,
                        std::vector<WorstCase>& cases) {
  const auto add = [&](const Branches& skipped, bool is_last) {
    world::System system = design.system;
    const std::string steps = set_conditions(skipped, /*unless=*/kAlways, system);
    cases.push_back({with_system(design, system),
                     "But the condition of " + steps +
                         " may stop holding, and then this is no longer met. Remove the condition.",
                     is_last});
  };
  if (!fading.empty()) add(fading, /*is_last=*/false);
  for (const Branches& part : parts_of(fading)) add(part, /*is_last=*/true);
}

// A step that always runs may undo the harm of another, and an empty store makes reads cheap. So each of
// those changes is also tried without the others.
void add_later_states(const Design& design, const LoadResult& usual, const Branches& branches,
                      std::vector<WorstCase>& cases) {
  const auto add = [&](const Branches& taken, bool empties_stores, bool is_last) {
    world::System system = design.system;
    std::vector gaps{take_branches(taken, system),
                     hasten_deferred_work(system),
                     spend_reserves(design, system),
                     worsen_jobs(system),
                     spread_over_data(design, system),
                     crowd_caches(design, usual, system),
                     empties_stores ? remove_unwritten_keys(design, system) : ""};
    std::erase(gaps, "");
    const std::string gap = strings::join(gaps, " ");
    if (!gap.empty() && std::ranges::count(cases, gap, &WorstCase::gap) == 0)
      cases.push_back({with_system(design, system), gap, is_last});
  };
  add(without_cleanups(branches), /*empties_stores=*/true, /*is_last=*/false);
  for (const Branches& part : branches.size() == 1 ? std::vector{branches} : parts_of(branches))
    add(part, /*empties_stores=*/false, /*is_last=*/true);
  add({}, /*empties_stores=*/true, /*is_last=*/true);
  add({}, /*empties_stores=*/false, /*is_last=*/true);
}

}  // namespace

Design without_rules_about_values(Design design) {
  std::erase_if(design.requirements.rules,
                [](const world::Rule& rule) { return rule.type != world::Rule::Type::max_lag; });
  return design;
}

std::vector<WorstCase> worst_cases_of(Runner& runner, const Design& design,
                                      const LoadResult& usual) {
  const ActionCounts& measured = usual.actions;
  std::vector<WorstCase> cases;
  const Branches unsettled = unsettled_branches(runner, design, measured);
  add_later_states(design, usual, unsettled, cases);
  if (const auto slowest = with_slowest_path(design, unsettled)) cases.push_back(*slowest);
  add_faded_branches(design, fading_branches(design, measured), cases);
  world::System littered = design.system;
  if (const std::string gap = fill_caches(design, littered); !gap.empty())
    cases.push_back({.design = with_system(design, littered),
                     .gap = gap,
                     .is_last = true,
                     .is_only_for_misses = true});
  if (const auto filled = with_filled_keys(runner, design, measured)) cases.push_back(*filled);
  if (const auto grown = with_grown_values(design, usual)) cases.push_back(*grown);
  add_endless_stock(design, measured, cases);
  add_spent_stocks(design, usual, cases);
  cases.append_range(with_failing_checks(design));
  cases.append_range(with_rare_routes(design, usual));
  cases.append_range(with_pinned_keys(runner, design));
  cases.append_range(with_moved_shards(design, usual));
  add_other_mix(design, cases);
  return cases;
}

}  // namespace review
