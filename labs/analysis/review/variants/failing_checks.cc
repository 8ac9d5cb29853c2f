#include "labs/analysis/review/variants/failing_checks.h"

#include "labs/analysis/review/proofs/lineage.h"
#include "labs/engine/world/groups/groups.h"
#include "mechanisms/interfaces/store/access.h"

namespace review {
namespace {

// A key that is new each time only filters duplicates.
bool may_come_to_fail(const DataUses& uses, const DataUse& check) {
  return is_check(check) && !check.has_new_keys() && check.step.position > 0 &&
         (check.is_in_transaction() || check.function == core::Function::create) &&
         std::ranges::any_of(
             uses, [&](const DataUse& write) { return write.writes() && write.meets(check); });
}

bool has_undo(const DataUses& uses, std::size_t request) {
  return std::ranges::any_of(uses, [&](const DataUse& use) {
    return use.request == request && (is_undo(use) || use.action.undo);
  });
}

// Its request deletes after the check what it has written before.
bool comes_before_cleanup(const DataUses& uses, const DataUse& check) {
  for (const DataUse& write : uses)
    for (const DataUse& cleanup : uses)
      if (write.writes() && write.step != check.step && write.precedes(check) &&
          check.precedes(cleanup) && cleanup.step != check.step && cleanup.meets(write) &&
          (cleanup.function == core::Function::del || cleanup.amount() < 0))
        return true;
  return false;
}

void make_it_fail(handlers::Action& check) {
  if (check.operation == name_of(core::Function::create)) check.arguments = {"sold-out", "1"};
  else
    check.arguments = {std::string(core::name_of(transactions::Op::expect)), "sold-out:{id}", "1"};
}

}  // namespace

std::vector<WorstCase> with_failing_checks(const Design& design) {
  const DataUses uses = trace_data(design.system);
  std::map<ActionId, handlers::Action> checks;
  for (const DataUse& use : uses)
    if (may_come_to_fail(uses, use) &&
        (has_undo(uses, use.request) || comes_before_cleanup(uses, use)))
      checks.emplace(use.step, use.action);
  std::vector<WorstCase> cases;
  for (const auto& [id, check] : checks) {
    world::System system = design.system;
    change_actions(*std::ranges::find(system.groups, id.group, &world::Group::name),
                   [&](handlers::Action& action, const std::string& handler, std::size_t position) {
                     if (handler == id.handler && position == id.position) make_it_fail(action);
                   });
    cases.push_back({.design = without_rules_about_values(with_system(design, system)),
                     .gap = "But one day " + describe_action(id, check) +
                            " may decline all requests after their earlier steps, and then this "
                            "is no longer met. Check first, or give those steps a cheap `undo`.",
                     .is_last = true,
                     .is_only_for_misses = true});
  }
  return cases;
}

}  // namespace review
