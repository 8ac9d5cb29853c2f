#include "labs/analysis/review/blind_spots/step_order.h"

#include <algorithm>

#include "labs/analysis/review/wording.h"

namespace review {
namespace {

using core::Function;
using Timing = DataUse::Timing;

// The holder of the lock that this request awaits may in turn wait for it, perhaps by way of others.
bool is_in_cycle(const std::vector<NestedLocks>& all, const NestedLocks& first) {
  std::set<const NestedLocks*> reached;
  for (std::vector open{&first}; !open.empty();) {
    const DataUse& awaited = open.back()->awaited;
    open.pop_back();
    for (const NestedLocks& next : all)
      if (awaited.meets(next.held) && !awaited.has_private_key() && reached.insert(&next).second)
        open.push_back(&next);
  }
  return reached.contains(&first);
}

}  // namespace

std::optional<BlindSpot> possible_deadlock(const world::System& system) {
  const std::vector<NestedLocks> all = nested_locks(system);
  for (const NestedLocks& locks : all)
    if (is_in_cycle(all, locks))
      return spot_at(locks.awaited,
                     "waits for the lock " + wording::group(locks.awaited.key) +
                         " while its request holds " + wording::group(locks.held.key) +
                         ", and so two requests can wait for each other",
                     "Take all locks in one order, or take only one.");
  return std::nullopt;
}

std::optional<BlindSpot> stored_fallback(const world::System& system) {
  const DataUses uses = trace_data(system);
  for (const DataUse& write : uses) {
    const auto builds_on_it = [&](const DataUse& use) {
      return use.request != write.request && use.timing == Timing::awaited && use.source &&
             uses[*use.source].meets(write) &&
             (use.action.is_conditional() || mentions(use.key, "{result}") ||
              (use.function == Function::add && mentions(use.value, "{result}")));
    };
    const auto checks_it = [&](const DataUse& use) {
      return (use.expected || use.required) && use.meets(write);
    };
    if (write.writes() && write.may_have_fallback && write.action.uses_result() &&
        !write.action.is_conditional() && !write.has_private_key() &&
        (std::ranges::any_of(uses, builds_on_it) || std::ranges::any_of(uses, checks_it)))
      return spot_at(write,
                     "stores a fallback in " + wording::group(write.key) +
                         " if a call fails, and later requests build on that even after the repair",
                     "Remove that `or`, so that the old value stays.");
  }
  return std::nullopt;
}

}  // namespace review
