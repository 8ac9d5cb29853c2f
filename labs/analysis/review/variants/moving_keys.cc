#include "labs/analysis/review/variants/moving_keys.h"

#include <numeric>

#include "labs/analysis/review/runs/data_uses.h"
#include "labs/analysis/review/trials/cost.h"
#include "labs/analysis/review/wording.h"
#include "labs/engine/world/groups/groups.h"
#include "labs/text/strings.h"

namespace review {
namespace {

using namespace std::chrono_literals;

constexpr double kSeldom = 0.2;  // Changes a second. A trial sees many of those that come faster.

// A check or a list would behave differently if its key never changed.
bool can_be_pinned(const DataUse& use) {
  return use.function != core::Function::create && !use.extends() && !use.action.limit &&
         !use.is_in_transaction();
}

// All requests read the same value there, and something replaces it now and then.
bool is_pointer(const DataUses& uses, const DataUse& read) {
  return !mentions(read.key, "{") && !read.searches() &&
         std::ranges::any_of(uses, [&](const DataUse& write) {
           return write.writes() && write.meets(read) && write.rate < kSeldom &&
                  (mentions(write.value, "{") || write.accumulates());
         });
}

// The placeholder in its step that changes only now and then. Empty if there is none.
std::string moving_part(const DataUses& uses, const DataUse& use) {
  if (use.period > from_seconds(1 / kSeldom) && mentions(use.key + use.value, "{tick}"))
    return "{tick}";
  return use.source && is_pointer(uses, uses[*use.source]) ? "{result}" : "";
}

bool is_divided(const world::Group& group) {
  return group.cluster_count() > 1 || group.contract.offer.has_routing_table ||
         group.copies() < static_cast<double>(group.count);
}

// Of those whose key moves among the nodes of a group, one with the largest such group. Null if there is none.
const DataUse* widest_move(const DataUses& uses) {
  const DataUse* widest = nullptr;
  for (const DataUse& use : uses)
    if (const std::string part = moving_part(uses, use);
        !part.empty() && mentions(use.key, part) &&
        !mentions(strings::replace_all(use.key, part, ""), "{") && can_be_pinned(use) &&
        use.store != nullptr && is_divided(*use.store) &&
        (widest == nullptr || use.store->count > widest->store->count))
      widest = &use;
  return widest;
}

Design pinned_at(std::size_t number, const Design& design, const DataUses& uses) {
  world::System system = design.system;
  for (world::Group& group : system.groups)
    change_actions(
        group, [&](handlers::Action& action, const std::string& handler, std::size_t position) {
          const auto use =
              std::ranges::find(uses, ActionId{group.name, handler, position}, &DataUse::step);
          if (use == uses.end() || !can_be_pinned(*use)) return;
          if (const std::string part = moving_part(uses, *use); !part.empty())
            for (std::string& word : action.arguments)
              word = strings::replace_all(word, part, std::to_string(number));
        });
  return without_rules_about_values(with_system(design, system));
}

// The failures, the tail, the busiest node and the traffic of a short run with every timer. Each has a floor, below
// which a difference is noise.
using Harms = std::array<double, 4>;
Harms harms_of(Runner& runner, const Design& design) {
  Experiment experiment(runner, design, std::min(design.requirements.load, 1000.0));
  warm_up(experiment, design);
  for (const Period& timer : timers_of(experiment.system())) experiment.start_job(timer);
  const LoadResult load = measure_window(
      experiment, design, from_seconds(std::clamp(300 / experiment.rate(), 3.0, 30.0)));
  return {0.01 + load.failures.requests.failed_share(), 10 + std::min(load.tail.ms, 1e6),
          0.01 + load.busiest.utilization, 10 + price_of_traffic(design.assumptions, load.usage)};
}

}  // namespace

std::vector<WorstCase> with_pinned_keys(Runner& runner, const Design& design) {
  constexpr double kNotable = 1.25;
  const world::System system = system_under_load(design, design.requirements.load);
  const DataUses uses = trace_data(system);
  const DataUse* const moving = widest_move(uses);
  if (moving == nullptr) return {};
  // So many keys miss a given shard with a chance of under 1 %.
  std::vector<std::size_t> numbers(5 * moving->store->count);
  std::iota(numbers.begin(), numbers.end(), 1);
  const std::vector<Harms> harms = runner.map(numbers, [&](std::size_t number) {
    return harms_of(runner, pinned_at(number, design, uses));
  });
  std::set<std::size_t> worst;
  for (std::size_t sort = 0; sort < Harms{}.size(); ++sort) {
    const auto of_sort = [&](const Harms& harm) { return harm[sort]; };
    const auto most = std::ranges::max_element(harms, {}, of_sort);
    if (of_sort(*most) > kNotable * of_sort(std::ranges::min(harms, {}, of_sort)))
      worst.insert(numbers[most - harms.begin()]);
  }
  std::vector<WorstCase> cases;
  for (const std::size_t number : worst)
    cases.push_back(
        {.design = pinned_at(number, design, uses),
         .gap = "But the key of " + describe_action(moving->step, moving->action) +
                " changes over time, and so does its node in " +
                wording::group(moving->store->name) + ". While it is " +
                wording::group(strings::replace_all(moving->key, moving_part(uses, *moving),
                                                    std::to_string(number))) +
                ", this is no longer met. Spread that key, or make every node fit for it.",
         .is_last = true,
         .is_only_for_misses = true});
  return cases;
}

}  // namespace review
