#include "labs/analysis/review/growth/filled_keys.h"

#include <cmath>

#include "labs/analysis/review/histories/ledger.h"
#include "labs/analysis/review/runs/inflows.h"
#include "labs/analysis/review/runs/periods.h"
#include "labs/analysis/review/wording.h"
#include "labs/text/format.h"
#include "mechanisms/core/containers/sized_value.h"

namespace review {
namespace {

struct KeyScale {
  double keys = 0;
  double share = 1;         // Of the real number.
  double time_to_fill = 0;  // In seconds of the usual load.
  double write_rate = 0;    // Of the most frequent write.
};

// Nullopt if the users write no keys of their own.
std::optional<KeyScale> key_scale_for(const DataUses& uses) {
  constexpr double kFewestKeys = 20, kWritesPerKey = 3;
  double slowest = kCountless, fastest = 0, most_keys = 0;
  for (const DataUse& write : uses) {
    if (!write.writes() || write.rate == 0 || write.has_new_keys() || !mentions(write.key, "{") ||
        !is_users(*write.origin))
      continue;
    slowest = std::min(slowest, write.rate);
    fastest = std::max(fastest, write.rate);
    most_keys = std::max(
        most_keys, variants_of(mentions(write.key, "{user}") ? "{user}" : "{key}", *write.origin));
  }
  if (fastest == 0) return std::nullopt;
  const double keys = std::max(kFewestKeys, std::floor(slowest)),
               share = std::min(1.0, keys / most_keys);
  return KeyScale{keys, share, std::min(kWeek * share, kWritesPerKey * keys / slowest), fastest};
}

// The same share of the keys is preloaded. Each key is asked for more often, so a cache must be smaller and
// forget sooner to keep its hit rate.
void scale_data(const KeyScale& scale, world::System& system) {
  const auto scaled = [&](double count) {
    return static_cast<std::uint64_t>(std::ceil(count * scale.share));
  };
  for (world::Group& group : system.groups) {
    if (const std::uint64_t rows = scaled(static_cast<double>(group.preload));
        static_cast<double>(rows) < scale.keys)
      group.preload = rows;
    if (!group.contract.has_cache) continue;
    const std::string entries(group.kind->descriptor.data.cache_entries);
    change_settings(group, {{entries, std::to_string(scaled(number_of(group, entries)))}});
    for (const core::SettingInfo& setting : group.kind->settings)
      if (core::Duration own{}, least{}; setting.late_effect == core::LateEffect::period &&
                                         core::parse(setting_of(group, setting.name), own) &&
                                         core::parse(setting.low, least))
        change_settings(group,
                        {{setting.name,
                          core::text(std::max(least, from_seconds(seconds(own) * scale.share)))}});
  }
}

// How often each step is taken in one run of its handler.
std::map<ActionId, double> steps_per_run(world::System system, const ActionCounts& counts) {
  std::map<ActionId, double> steps;
  for (world::Group& group : system.groups)
    change_actions(group, [&](const handlers::Action& action, const std::string& handler,
                              std::size_t position) {
      const ActionId id{group.name, handler, position};
      const bool is_counted = action.is_conditional() || action.each;
      const double reach = counts.reach_of(id);
      if (is_counted || reach < 1) steps[id] = reach * (is_counted ? counts.of(id).frequency() : 1);
    });
  return steps;
}

// The writes keep their proportions, since those decide what the keys come to hold.
ActionCounts counts_when_filled(Runner& runner, const Design& model, const KeyScale& scale) {
  constexpr double kRate = 25, kEvents = 500'000;
  const double rate = std::max(kRate, scale.keys / 10);
  world::System system = system_under_load(model, model.requirements.load);
  shorten_long_work(system);
  Experiment experiment(runner, system, model.assumptions.seed);
  experiment.set_pace({.factor = rate / scale.write_rate, .ceiling = rate});
  experiment.start_users();
  measure_up_to(experiment, model, from_seconds(scale.time_to_fill / experiment.pace().factor),
                kEvents);
  return measure_up_to(experiment, model, std::chrono::seconds(20), kEvents).actions;
}

// In words. Empty if there is none.
std::string handler_that_does_more(Runner& runner, const Design& model, const KeyScale& scale,
                                   const ActionCounts& measured) {
  const std::map<ActionId, double> young = steps_per_run(model.system, measured);
  if (young.empty()) return "";
  const std::map<ActionId, double> filled =
      steps_per_run(model.system, counts_when_filled(runner, model, scale));
  for (const auto& [id, steps] : young)
    if ((filled.contains(id) ? filled.at(id) : 1) > 1.1 * steps + 0.05)
      return wording::group(id.group + "." + std::string(handlers::kSettingPrefix) + id.handler);
  return "";
}

// Counting steps does not show that one of them adds another amount, looks up another key, or carries a
// large value which cannot be preloaded.
bool changes_with(const DataUses& uses, const DataUse& step, const DataUse& write) {
  constexpr double kLarge = 20e3;
  if (!write.writes() || !mentions(write.key, "{")) return false;
  const bool uses_result =
      mentions(step.key, "{result}") ||
      (step.function == core::Function::add && mentions(step.value, "{result}"));
  if (uses_result && step.source && write.request != step.request &&
      write.meets(uses[*step.source]))
    return true;
  return sets_value(write.function) && step.reads() &&
         (mentions(step.key, "{result}") || write.function == core::Function::create) &&
         write.meets(step) && value_bytes(uses, write) >= kLarge;
}

std::string step_that_carries_more(const DataUses& uses) {
  for (const DataUse& step : uses)
    for (const DataUse& write : uses)
      if (changes_with(uses, step, write)) return describe_action(step.step, step.action);
  return "";
}

// Initial data has the keys k0, k1 and so on.
std::string as_initial_key(const std::string& pattern) {
  return mentions(pattern, "{key}") ? "{key}" : mentions(pattern, "{user}") ? "k{user}" : "k0";
}

// Its keys can be swapped for initial ones, and no step looks into its values.
bool can_preload(const DataUses& uses, const DataUse& write) {
  return std::ranges::none_of(uses, [&](const DataUse& other) {
    const bool looks_inside = other.source && uses[*other.source].meets(write) &&
                              (other.action.varies() || mentions(other.key, "{result}"));
    return looks_inside || (other.has_same_store(write) && !other.meets(write) &&
                            can_be_same_key(other.key, "{key}"));
  });
}

void preload_grown(const DataUse& write, double bytes, world::Group& store, world::System& system) {
  const std::string key = as_initial_key(write.key);
  store.preload = 1 + static_cast<std::uint64_t>(std::min(1e6, variants_of(key, *write.origin)));
  store.preload_value = "x" + core::size_mark(static_cast<std::uint64_t>(bytes));
  store.change_machine("disk", "0");  // Rare keys are smaller, and growth.h knows what fits.
  for (world::Group& group : system.groups)
    change_actions(group, [&](handlers::Action& action) {
      std::ranges::replace(action.arguments, write.key, key);
    });
}

}  // namespace

bool limit_keys_and_users(world::System& system, double most) {
  bool has_changed = false;
  for (world::Group& users : system.groups)
    for (const std::string_view setting :
         {controls_of(users).key_count, controls_of(users).user_count})
      if (is_users(users) && number_of(users, setting) > most)
        has_changed |=
            change_settings(users, {{std::string(setting), std::to_string(std::lround(most))}});
  // A range of keys would now end past the last one.
  for (world::Group& users : system.groups)
    for (const std::string_view list : controls_of(users).named_keys)
      if (has_changed && mentions(setting_of(users, list), ".."))
        change_settings(users, {{std::string(list), ""}});
  return has_changed;
}

std::optional<WorstCase> with_filled_keys(Runner& runner, const Design& design,
                                          const ActionCounts& measured) {
  constexpr double kMaxRequests = 60'000, kMaxSeconds = 600;
  const world::System loaded = system_under_load(design, design.requirements.load);
  const DataUses uses = trace_data(loaded, measured);
  const std::optional<KeyScale> scale = key_scale_for(uses);
  Design model = design;
  if (!scale) return std::nullopt;
  // A design with so few keys is its own model, and may only need more time.
  if (!limit_keys_and_users(model.system, scale->keys) &&
      scale->time_to_fill <= 3 * seconds(design.assumptions.warm_up))
    return std::nullopt;
  std::string step = step_that_carries_more(uses);
  scale_data(*scale, model.system);
  if (step.empty()) step = handler_that_does_more(runner, model, *scale, measured);
  if (step.empty()) return std::nullopt;

  const std::string gap =
      "But few of the users' keys were written in these runs. Once all are, " + step + " does more";
  if (scale->time_to_fill > std::min(kMaxSeconds, kMaxRequests / design.requirements.load))
    return WorstCase{
        std::nullopt,
        gap + ". Give the store that data at the start, or make the writes more frequent."};
  model = with_system(design, model.system);
  model.assumptions.warm_up += from_seconds(scale->time_to_fill);
  return WorstCase{model, gap + ", and this is no longer met. Try it with " +
                              std::to_string(std::lround(scale->keys)) +
                              " keys and users to see why."};
}

std::optional<WorstCase> with_grown_values(const Design& design, const LoadResult& usual) {
  constexpr double kLarge = 10e3;
  const world::System loaded = system_under_load(design, design.requirements.load);
  const DataUses uses = trace_data(loaded, usual.actions);
  const Inflows inflows = inflows_with_peak(uses, /*key_share=*/0, design.requirements);
  world::System system = design.system;
  std::string gap;
  for (world::Group& store : system.groups) {
    const auto size_of = [&](const DataUse& write) {
      return write.extends() && !write.has_new_keys() && write.store == loaded.find(store.name) &&
                     can_preload(uses, write)
                 ? aged_read(write, inflows, usual.key_skew.same_key_chance).bytes
                 : 0;
    };
    const auto write = std::ranges::max_element(uses, {}, size_of);
    const double bytes = write != uses.end() && store.kind->has_local_store ? size_of(*write) : 0;
    if (bytes < std::max(kLarge, 1.5 * static_cast<double>(core::full_size(store.preload_value))))
      continue;
    preload_grown(*write, bytes, store, system);
    gap = "But " + wording::group(write->key) + " in " + wording::group(store.name) + " grows to " +
          strings::format_bytes(bytes) +
          " in a week, and then this is no longer met. Add a step that clears it, or start with "
          "such values to see why: give it a `preload` with `preload_value = \"" +
          store.preload_value + "\"`.";
  }
  if (gap.empty()) return std::nullopt;
  Design model = with_system(design, system);
  if (model.requirements.budget)
    model.requirements.budget = kCountless;  // The bill has that growth already.
  return WorstCase{model, gap};
}

}  // namespace review
