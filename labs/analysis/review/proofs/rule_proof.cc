#include "labs/analysis/review/proofs/rule_proof.h"

#include "labs/analysis/review/proofs/bounds.h"
#include "labs/analysis/review/proofs/totals.h"
#include "labs/analysis/review/wording.h"

namespace review {

std::optional<BlindSpot> gap_in_proof(const std::vector<const world::System*>& versions,
                                      const world::Rule& rule) {
  const AtomicSteps steps = atomic_steps(versions);
  for (const AtomicStep& step : steps)
    if (const DataUse& use = step.use;
        use.is_volatile() && use.function == core::Function::add && may_cover(rule, use.key))
      return spot_at(use,
                     "counts in " + wording::group(use.action.group) + ", where no rule is checked",
                     "Count in a store.");
  // Users who call a store send the same few kinds of requests all the time, and a search meets them all.
  const auto is_up_to_handler = [&](const AtomicStep& step) {
    return step.is_of_handler() && std::ranges::any_of(step.changes, [&](const Change& change) {
             return may_cover(rule, change.key.pattern);
           });
  };
  if (std::ranges::none_of(steps, is_up_to_handler)) return std::nullopt;
  if (rule.type == world::Rule::Type::constant_sum) return gap_in_constant_sum(steps, rule);
  if (rule.type == world::Rule::Type::exactly_once) return gap_in_exactly_once(steps, rule);
  return gap_in_bound(steps, rule);
}

}  // namespace review
