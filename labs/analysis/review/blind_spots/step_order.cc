#include "labs/analysis/review/blind_spots/step_order.h"

#include <algorithm>

#include "labs/analysis/review/runs/inflows.h"
#include "labs/analysis/review/runs/repeats.h"
#include "labs/analysis/review/wording.h"
#include "labs/engine/world/groups/groups.h"

namespace review {
namespace {

using core::Function;
using Timing = DataUse::Timing;

// To delete the original of what the mark holds is only to tidy up.
bool is_work_of(const DataUses& uses, const DataUse& mark, const DataUse& step) {
  const bool tidies_up = step.function == Function::del && mark.source &&
                         mentions(mark.value, "{result}") && uses[*mark.source].meets(step);
  return step.request == mark.request && step.has_effect() && step.step != mark.step && !tidies_up;
}

// That check stops the handler before this work, or its result decides on a step that leads there.
bool decides_on(const DataUses& uses, const DataUse& check, const DataUse& work) {
  if (check.timing != Timing::awaited && (check.function == Function::create || check.expected))
    return check.precedes(work);
  const auto index = static_cast<std::size_t>(&check - uses.data());
  return std::ranges::any_of(uses, [&](const DataUse& step) {
    return step.action.is_conditional() && (step.source == index || step.counter == index) &&
           step.action.uses_result() && work.shared_hops(step) == step.path.size();
  });
}

// Some check of its key guards work that may not be done yet when it is written, wherever these steps run.
bool guards_unfinished_work(const DataUses& uses, const DataUse& mark) {
  for (const DataUse& check : uses) {
    if (!check.has_same_store(mark) || check.key != mark.key ||
        (&check != &mark && !check.precedes(mark)))
      continue;
    for (const DataUse& work : uses)
      if (is_work_of(uses, mark, work) && !work.is_volatile() && !work.precedes(mark) &&
          std::ranges::all_of(std::span(work.path).subspan(work.shared_hops(mark)),
                              &Hop::is_awaited) &&
          decides_on(uses, check, work))
        return true;
  }
  return false;
}

// A handler marks its request as seen, and only then does its work. After a crash, the mark turns the
// second attempt away. A user who is declined knows of that, but not one whose work is skipped.
bool is_early_mark(const world::System& system, const DataUses& uses, const DataUse& mark) {
  const auto is_skipped = [&](const DataUse& later) {
    return later.action.is_conditional() && later.action.uses_result() &&
           (std::ranges::count(later.guards, mark.key) > 0 ||
            (later.source && uses[*later.source].meets(mark)));
  };
  const auto depends_on_it = [&](const DataUse& later) {
    if (mark.timing == Timing::awaited) return is_skipped(later);
    return mark.function == Function::create || mark.is_key_guarded() ||
           (mark.has_new_keys() ? later.action.is_conditional() : is_skipped(later));
  };
  // A counter lets the second attempt through, unless it is that of one request.
  if ((mark.timing == Timing::timer && !mark.is_sent_as_message()) ||
      (mark.is_volatile() && !mark.has_private_key()) ||
      (mark.function == Function::add && !mark.has_new_keys()))
    return false;
  // On a key that requests share, the next request is the second attempt.
  const bool comes_again = !mark.has_new_keys() || !repeats_of(system, mark.path).empty();
  if (!comes_again) return false;
  if (mark.function != Function::del && guards_unfinished_work(uses, mark)) return true;
  return !mark.is_volatile() &&
         std::any_of(&mark + 1, uses.data() + uses.size(), [&](const DataUse& later) {
           return is_work_of(uses, mark, later) &&
                  (later.service == mark.service || mark.precedes(later)) && depends_on_it(later);
         });
}

// An amount that others have counted is lost in a crash between the two. A user who moves an amount of their own learns of a failure.
bool subtracts_before_adding(const DataUses& uses, const DataUse& removal) {
  return removal.function == Function::add && removal.value.starts_with('-') &&
         !removal.is_volatile() &&
         (removal.timing == Timing::timer || mentions(removal.value, "{result}")) &&
         std::ranges::any_of(uses, [&](const DataUse& credit) {
           return removal.precedes(credit) && credit.has_effect() &&
                  credit.value == removal.value.substr(1);
         });
}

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

std::vector<BlindSpot> losses_between_steps(const world::System& system) {
  const DataUses uses = trace_data(system);
  std::vector<BlindSpot> spots;
  for (const DataUse& use : uses) {
    // A rate limiter counts in keys of its own, and marks no message.
    if (!use.writes() || use.step.position == 0 ||
        (use.action.limit && variants_of(use.key, *use.origin) < kCountless))
      continue;
    if (subtracts_before_adding(uses, use))
      spots.push_back(
          spot_at(use,
                  "takes an amount from " + wording::group(use.key) +
                      " before it has added that elsewhere, so a crash between the two loses it",
                  "Make both in one transaction."));
    if (is_early_mark(system, uses, use))
      spots.push_back(spot_at(use,
                              "writes " + wording::group(use.key) +
                                  " before its work, so a crash between the two loses that work",
                              "Make both in one transaction, or write the mark last."));
  }
  return spots;
}

}  // namespace review
