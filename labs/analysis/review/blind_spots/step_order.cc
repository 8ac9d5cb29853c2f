#include "labs/analysis/review/blind_spots/step_order.h"

#include <algorithm>

#include "labs/analysis/review/proofs/lineage.h"
#include "labs/analysis/review/runs/periods.h"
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

// A step that comes only after a test of the claim cannot remove one that was left behind.
bool is_stopped_by(const DataUses& uses, const DataUse& claim, const DataUse& step) {
  return std::ranges::any_of(uses, [&](const DataUse& test) {
    const bool is_own_claim = test.writes() && test.function == claim.function && test.meets(claim);
    return test.precedes(step) && (is_own_claim || (is_check(test) && test.meets(claim)));
  });
}

Period timer_of(const DataUse& use) {
  return {use.origin->name, std::string(handlers::kSettingPrefix) + use.path.front().request,
          use.period};
}

// A sweep of one fixed key leaves the claims of all other keys and users.
bool covers(const DataUse& sweep, const DataUse& claim) {
  return mentions(sweep.key, "{") || !mentions(claim.key, "{");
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

std::optional<BlindSpot> abandoned_claim(const world::System& system, core::Duration patience) {
  const Lineage lineage(system);  // In which a sweep hits only the keys of its scan.
  const DataUses& uses = lineage.uses();
  for (const DataUse& claim : uses) {
    const auto depends_on_it = [&](const DataUse& use) {
      return use.action.is_conditional() && use.tested && uses[*use.tested].meets(claim);
    };
    // A message comes again, and so does the turn of a quick timer.
    const bool is_finished_soon = claim.timing == Timing::message ||
                                  (claim.timing == Timing::timer && claim.period <= patience);
    const auto checks_it = [&](const DataUse& use) {
      return !is_finished_soon && (use.expected || use.required) && use.meets(claim) &&
             use.request != claim.request;
    };
    const bool excludes_others =
        claim.function == Function::create ||
        (claim.writes() && (claim.is_key_guarded() || std::ranges::any_of(uses, depends_on_it) ||
                            std::ranges::any_of(uses, checks_it)));
    if (!excludes_others || is_undo(claim) || claim.has_new_keys() || claim.store == nullptr)
      continue;
    const auto lasts_too_long = [&](const Period& ttl) {
      return ttl.group == claim.store->name && ttl.length > patience;
    };
    bool is_given_back = false,
         is_swept =
             claim.is_volatile() && std::ranges::none_of(cache_lifetimes(system), lasts_too_long);
    for (const DataUse& use : uses) {
      if (!use.writes() || is_undo(use) || use.step == claim.step || !use.meets(claim) ||
          (use.function != Function::del && claim.function == Function::create))
        continue;
      if (use.request == claim.request) is_given_back = true;
      else if (use.timing == Timing::timer &&
               use.period + own_time_of(system, timer_of(use)) <= patience)
        is_swept |= !is_stopped_by(uses, claim, use) && covers(use, claim);
    }
    if (is_given_back && !is_swept)
      return spot_at(claim,
                     "leaves " + wording::group(claim.key) +
                         " behind if its node dies before it gives that back, and later requests "
                         "are then turned away",
                     "Use a lock, which expires.");
  }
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
