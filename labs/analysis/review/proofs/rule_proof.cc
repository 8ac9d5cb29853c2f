#include "labs/analysis/review/proofs/rule_proof.h"

#include "labs/analysis/review/blind_spots/failovers.h"
#include "labs/analysis/review/proofs/bounds.h"
#include "labs/analysis/review/proofs/lineage.h"
#include "labs/analysis/review/proofs/totals.h"
#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/wording.h"
#include "mechanisms/interfaces/store/access.h"

namespace review {
namespace {

// Every check of a proof is about a key that the same transaction writes, so snapshots are enough.
bool isolates_transactions(const world::Group& store) {
  return store.kind->descriptor.properties.contains(core::Property::linearizable) &&
         !has_any_setting(store, store.kind->descriptor.consistency.without_snapshots);
}

bool can_be_overtaken(const AtomicStep& step) {
  const DataUse& use = step.use;
  return use.is_in_transaction() && use.store != nullptr &&
         use.store->kind->descriptor.operations.contains(core::Function::statements) &&
         (step.checks > 0 ||
          std::ranges::count(use.action.arguments, core::name_of(transactions::Op::change)) > 0) &&
         std::ranges::any_of(step.changes, &KeyChange::writes) &&
         !isolates_transactions(*use.store);
}

BlindSpot explain_overtaking(const DataUse& use) {
  return spot_at(use,
                 "relies on what a transaction has read in " + wording::group(use.store->name) +
                     ", where another one can change that before the commit",
                 "Use a store with snapshot isolation or better.");
}

// A caller can pass what it has looked up as the key or the value. That has the same pattern as the handler's own
// result, although it may be another key.
bool may_confuse_lookups(const AtomicStep& step) {
  const auto is_looked_up = [](const KeyChange& change) {
    return mentions(without_placeholders(change.key.pattern, kOfRequest), "{");
  };
  const std::string text = format_action(step.use.action);
  const int sources = mentions(text, "{key}") + mentions(text, "{value}") +
                      (mentions(text, "{result}") || mentions(text, "{item}"));
  return step.use.is_in_transaction() && sources > 1 && step.checks > 0 &&
         std::ranges::count_if(step.use.path, &Hop::is_of_handler) > 1 &&
         std::ranges::any_of(step.changes, is_looked_up);
}

// The same goes for amounts and conditions: two results would cancel out, or one would pass the other's check.
bool may_confuse_results(const AtomicSteps& steps, const AtomicStep& step) {
  const handlers::Action& action = step.use.action;
  if (step.changes.empty() || !action.uses_result() ||
      !(step.use.is_in_transaction() || action.compares_result()))
    return false;
  const auto gets_result = [text = format_action(action)](std::string_view placeholder,
                                                          const std::string& passed) {
    return mentions(text, placeholder) && mentions_any(passed, {"{result}", kNewNumber});
  };
  return std::ranges::any_of(steps, [&](const AtomicStep& call) {
    return &call != &step && call.shared_hops(step) == call.use.path.size() &&
           (gets_result("{key}", call.use.key) || gets_result("{value}", call.use.value));
  });
}

// Users who call a store send the same few kinds of requests all the time, and a search meets them all.
// But their transactions are only as sound as the store, and one bad commit may take a rare fault.
std::optional<BlindSpot> gap_in_stores(const AtomicSteps& steps) {
  for (const AtomicStep& step : steps) {
    const world::Group* const store = step.use.store;
    if (store == nullptr || step.is_of_handler()) continue;
    if (has_any_setting(*store, store->kind->descriptor.consistency.without_snapshots))
      return explain_overtaking(step.use);
    if (auto split = split_commit(*store)) return split;
  }
  return std::nullopt;
}

// Each version is proved by itself. But a message or a retry may begin in one and end in the other, and so
// may a request that passes through two services which are both being released.
std::optional<BlindSpot> gap_between_versions(const std::vector<const world::System*>& versions) {
  std::map<std::tuple<std::string, std::string, std::string>, std::set<const world::System*>>
      owners;
  const auto name_of = [](const AtomicStep& step) {
    return std::tuple(step.use.step.group, step.use.step.handler, format_action(step.use.action));
  };
  for (const world::System* const system : versions)
    for (const AtomicStep& step : atomic_steps({system})) owners[name_of(step)].insert(system);
  std::set<std::string> changed;
  for (const AtomicStep& step : atomic_steps(versions)) {
    if (step.changes.empty() || owners[name_of(step)].size() == versions.size()) continue;
    changed.insert(step.use.step.group);
    if (changed.size() > 1 || !step.repeats.empty())
      return spot_at(
          step.use,
          "has " + wording::group(format_action(step.use.action)) +
              " in only one version, which may finish what the other has begun",
          "Keep that step as it is, and give the new one a topic or an endpoint of its own.");
  }
  return std::nullopt;
}

std::optional<BlindSpot> gap_in_argument(const AtomicSteps& steps, const world::Rule& rule) {
  if (rule.type == world::Rule::Type::constant_sum) return gap_in_constant_sum(steps, rule);
  if (rule.type == world::Rule::Type::exactly_once) return gap_in_exactly_once(steps, rule);
  return gap_in_bound(steps, rule);
}

}  // namespace

std::optional<BlindSpot> gap_in_proof(const std::vector<const world::System*>& versions,
                                      const world::Rule& rule) {
  const AtomicSteps steps = atomic_steps(versions);
  for (const AtomicStep& step : steps)
    if (const DataUse& use = step.use;
        use.is_volatile() && use.function == core::Function::add && may_cover(rule, use.key))
      return spot_at(use,
                     "counts in " + wording::group(use.action.group) + ", where no rule is checked",
                     "Count in a store.");
  const auto is_up_to_handler = [&](const AtomicStep& step) {
    return step.is_of_handler() && std::ranges::any_of(step.changes, [&](const KeyChange& change) {
             return may_cover(rule, change.key.pattern);
           });
  };
  if (auto gap = gap_in_stores(steps); gap || std::ranges::none_of(steps, is_up_to_handler))
    return gap;
  if (auto gap = gap_between_versions(versions)) return gap;
  if (const auto step = std::ranges::find_if(steps, can_be_overtaken); step != steps.end())
    return explain_overtaking(step->use);
  if (const auto step = std::ranges::find_if(steps, may_confuse_lookups); step != steps.end())
    return spot_at(step->use,
                   "has a transaction whose keys may come from several lookups, so it may check "
                   "one key and change another",
                   "Look them all up in that handler, or name the same key in both places.");
  for (const AtomicStep& step : steps)
    if (step.changes.size() > 1)
      if (auto split = split_commit(*step.use.store)) return split;
  if (auto gap = gap_in_argument(steps, rule)) return gap;
  for (const AtomicStep& step : steps)
    if (may_confuse_results(steps, step))
      return spot_at(step.use, "uses both its own result and one from its caller, which may differ",
                     "Read both in that handler.");
  return std::nullopt;
}

}  // namespace review
