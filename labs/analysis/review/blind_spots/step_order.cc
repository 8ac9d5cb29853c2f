#include "labs/analysis/review/blind_spots/step_order.h"

#include <algorithm>
#include <functional>

#include "labs/analysis/review/runs/inflows.h"
#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/runs/repeats.h"
#include "labs/analysis/review/wording.h"
#include "labs/engine/world/groups/groups.h"
#include "labs/text/strings.h"

namespace review {
namespace {

using core::Function;
using Timing = DataUse::Timing;

// A message that goes through an outbox is part of the write before it.
bool has_effect(const DataUse& use) {
  return use.step.position > 0 &&
         (use.writes() || (use.function == Function::send && use.action.via.empty()));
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
  if (mark.timing == Timing::timer || mark.is_volatile() ||
      (mark.function == Function::add && !mark.has_new_keys()))
    return false;
  // On a key that requests share, the next request is the second attempt.
  const bool comes_again = !mark.has_new_keys() || !repeats_of(system, mark.path).empty();
  return comes_again &&
         std::any_of(&mark + 1, uses.data() + uses.size(), [&](const DataUse& later) {
           return later.request == mark.request && has_effect(later) && later.step != mark.step &&
                  (later.service == mark.service || mark.precedes(later)) && depends_on_it(later);
         });
}

bool clears(const DataUse& use) {
  return !use.is_volatile() && (use.function == Function::del ||
                                (use.function == Function::put && !mentions(use.value, "{")));
}

// Until a later step has stored what it has read, that value is only in the memory of one node.
bool clears_before_copying(const DataUses& uses, const DataUse& removal) {
  return clears(removal) &&
         std::any_of(&removal + 1, uses.data() + uses.size(), [&](const DataUse& copy) {
           return copy.request == removal.request && copy.step != removal.step &&
                  !copy.is_volatile() && has_effect(copy) && mentions(copy.value, "{result}") &&
                  std::any_of(uses.data(), &removal, [&](const DataUse& read) {
                    return read.request == removal.request && read.reads() && read.meets(removal) &&
                           std::none_of(&read + 1, &copy, std::mem_fn(&DataUse::reads));
                  });
         });
}

// An amount that others have counted is lost in the same way. A user who moves an amount of their own learns of a failure.
bool subtracts_before_adding(const DataUses& uses, const DataUse& removal) {
  return removal.function == Function::add && removal.value.starts_with('-') &&
         !removal.is_volatile() &&
         (removal.timing == Timing::timer || mentions(removal.value, "{result}")) &&
         std::ranges::any_of(uses, [&](const DataUse& credit) {
           return removal.precedes(credit) && has_effect(credit) &&
                  credit.value == removal.value.substr(1);
         });
}

// A poller finds its work by a scan. Once it has deleted the row, nothing reminds it of the rest.
bool deletes_own_reminder(const DataUses& uses, const DataUse& removal) {
  const auto finds_it = [&](const DataUse& scan) {
    return scan.searches() && scan.has_same_store(removal) && scan.precedes(removal);
  };
  const auto is_left_to_do = [&](const DataUse& later) {
    return has_effect(later) && !later.is_volatile() && later.function != Function::del &&
           removal.precedes(later);
  };
  return removal.function == Function::del && !removal.is_volatile() &&
         mentions(removal.key, "{item}") && std::ranges::any_of(uses, finds_it) &&
         std::ranges::any_of(uses, is_left_to_do);
}

// One scan finds the rows to process, and another one those to delete. Rows may have come between the two.
bool deletes_unseen_rows(const DataUses& uses, const DataUse& removal) {
  if (removal.function != Function::del || removal.is_volatile() || removal.key != "{item}" ||
      !removal.source || !uses[*removal.source].searches())
    return false;
  const DataUse& sweep = uses[*removal.source];
  const auto is_processed = [&](const DataUse& scan) {
    return std::ranges::any_of(uses, [&](const DataUse& work) {
      return has_effect(work) && work.function != Function::del && scan.precedes(work) &&
             std::none_of(&scan + 1, &work, [&](const DataUse& later) {
               return later.searches() && later.meets(scan);
             });
    });
  };
  return !is_processed(sweep) && std::ranges::any_of(uses, [&](const DataUse& scan) {
    return scan.searches() && scan.timing != Timing::awaited && scan.meets(sweep) &&
           is_processed(scan);
  });
}

// A job moves a value elsewhere, while users go on writing to its key.
bool deletes_more_than_copied(const DataUses& uses, const DataUse& removal) {
  if (!clears(removal) || removal.timing == Timing::awaited || removal.is_key_guarded())
    return false;
  const auto copies_it = [&](const DataUse& copy) {
    return copy.request == removal.request && has_effect(copy) && copy.source &&
           mentions(copy.value, "{result}") && uses[*copy.source].function == Function::get &&
           uses[*copy.source].key == removal.key && uses[*copy.source].step != removal.step;
  };
  const auto changes_it = [&](const DataUse& write) {
    return is_users(*write.origin) && write.writes() && write.step != removal.step &&
           !write.action.limit && !write.has_private_key() && write.meets(removal);
  };
  return std::ranges::any_of(uses, copies_it) && std::ranges::any_of(uses, changes_it);
}

bool is_undo(const DataUse& use) {
  return std::ranges::any_of(use.path,
                             [](const Hop& hop) { return hop.is_manifold && !hop.is_awaited; });
}

// The attempts of one request share its keys, and the undo of the first may come after the second.
bool undoes_later_attempt(const world::System& system, const DataUse& write) {
  return is_undo(write) && !mentions(write.key, kNewNumber) &&
         !repeats_of(system, {write.path.begin(), write.path.end() - 1}).empty();
}

// No store loses anything here. A handler itself wipes out what another request has saved, when it takes back
// its own write or when it takes the key for empty.
bool wipes_out_others(const world::System& system, const DataUses& uses, const DataUse& write) {
  if ((write.function != Function::put && write.function != Function::del) || write.is_volatile() ||
      (write.has_private_key() && !undoes_later_attempt(system, write)) || write.is_key_guarded() ||
      write.action.fenced)
    return false;
  const bool follows_own_read = std::any_of(uses.data(), &write, [&](const DataUse& read) {
    return read.request == write.request && read.reads() && read.meets(write);
  });
  const bool writes_default = write.function == Function::put && follows_own_read &&
                              write.action.is_conditional() && write.action.uses_result() &&
                              !mentions(write.value, "{");
  return (writes_default || is_undo(write)) && std::ranges::any_of(uses, [&](const DataUse& saved) {
           return &saved != &write && saved.writes() && saved.meets(write) &&
                  is_users(*saved.origin) &&
                  (is_undo(write) || mentions(saved.value, "{value}") ||
                   saved.function == Function::add);
         });
}

// It writes back what it has read, but a fallback, a condition or a cache may have stood in for the store.
bool builds_on_substitute(const DataUses& uses, const DataUse& write) {
  if (write.function != Function::put || write.is_volatile() || write.has_private_key() ||
      write.is_key_guarded() || !write.source || !mentions(write.value, "{result}"))
    return false;
  const DataUse& read = uses[*write.source];
  return read.meets(write) &&
         (!read.action.via.empty() ||
          std::ranges::any_of(std::span(read.path).subspan(read.shared_hops(write)),
                              &Hop::is_optional));
}

// Nothing takes that counter back: no failover, no eviction, no reset and no undo.
bool only_rises(const DataUses& uses, const DataUse& count) {
  return !count.is_volatile() && guarantees(*count.store, core::Property::linearizable) &&
         std::ranges::all_of(uses, [&](const DataUse& write) {
           return !write.writes() || !write.meets(count) ||
                  (write.function == Function::add && write.amount() >= 0);
         });
}

// The counter that numbers these rows, if two of them can get the same number. Otherwise null.
const DataUse* unreliable_counter(const DataUses& uses, const DataUse& write) {
  const DataUse unnumbered{.key = strings::replace_all(write.key, kNewNumber, "")};
  if (write.function != Function::put || write.is_volatile() || write.is_key_guarded() ||
      unnumbered.has_private_key())
    return nullptr;
  for (const DataUse& count : uses)
    if (count.function == Function::add && count.request == write.request && write.source &&
        mentions(write.key, "{result}") && count.meets(uses[*write.source]))
      return &count;
  if (!write.counter || !mentions(write.key, kNewNumber) || mentions(write.key, kIdOfChange))
    return nullptr;
  const DataUse& count = uses[*write.counter];
  const auto splits_only_counter = [&](std::string_view placeholder) {
    return mentions(count.key, placeholder) && !mentions(write.key, placeholder);
  };
  return only_rises(uses, count) && count.amount() > 0 &&
                 std::ranges::none_of(handlers::kPlaceholders, splits_only_counter)
             ? nullptr
             : &count;
}

// Its store lets two nodes change a key at once, and then keeps the change of only one.
bool may_not_be_merged(const DataUse& write) {
  if (write.is_volatile() || write.store->copies() == 1 || write.has_private_key()) return false;
  const core::ConsistencyModes& modes = write.store->kind->descriptor.consistency;
  return (write.function == Function::add &&
          has_any_setting(*write.store, modes.without_counters)) ||
         (write.function == Function::insert && has_any_setting(*write.store, modes.without_sets));
}

std::vector<BlindSpot> losses_to_other_requests(const world::System& system) {
  const DataUses uses = trace_possible_data(system);
  std::vector<BlindSpot> spots;
  for (const DataUse& use : uses) {
    if (builds_on_substitute(uses, use))
      spots.push_back(spot_at(use,
                              "overwrites " + wording::group(use.key) +
                                  " even if its old value has not come from the store",
                              "Read it without a fallback or a cache, or use `append`."));
    if (wipes_out_others(system, uses, use))
      spots.push_back(spot_at(
          use,
          "can wipe out what another request or attempt has saved in " + wording::group(use.key),
          is_undo(use) ? "Write it last, so that it needs no `undo`."
                       : "Write a default with `create`."));
    if (const DataUse* const count = unreliable_counter(uses, use))
      spots.push_back(spot_at(use,
                              "can get the same number twice from " + wording::group(count->key) +
                                  ", and then overwrites the row of another request",
                              "Use `{id}`, or what an `add` to a linearizable store returns."));
    if (may_not_be_merged(use))
      spots.push_back(spot_at(use,
                              "changes " + wording::group(use.key) + ", and " +
                                  wording::group(use.store->name) +
                                  " keeps only one of two concurrent changes",
                              "Let that store merge them."));
  }
  return spots;
}

}  // namespace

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
  std::vector<BlindSpot> spots = losses_to_other_requests(system);
  for (const DataUse& use : uses) {
    // A rate limiter counts in keys of its own, and marks no message.
    if (!use.writes() || use.step.position == 0 ||
        (use.action.limit && variants_of(use.key, *use.origin) < kCountless))
      continue;
    if (clears_before_copying(uses, use))
      spots.push_back(spot_at(
          use,
          (use.function == Function::del ? "deletes " : "resets ") + wording::group(use.key) +
              " before it has stored the copy, so a crash between the two loses it",
          "Do that last."));
    if (subtracts_before_adding(uses, use))
      spots.push_back(
          spot_at(use,
                  "takes an amount from " + wording::group(use.key) +
                      " before it has added that elsewhere, so a crash between the two loses it",
                  "Make both in one transaction."));
    if (deletes_own_reminder(uses, use))
      spots.push_back(spot_at(use,
                              "deletes a scanned row before processing it, so a crash "
                              "between the two loses that work",
                              "Delete it last."));
    if (deletes_unseen_rows(uses, use))
      spots.push_back(spot_at(use, "deletes rows that have come since the scan that processes them",
                              "Delete only the rows of that scan."));
    if (deletes_more_than_copied(uses, use))
      spots.push_back(spot_at(use,
                              (use.function == Function::del ? "deletes " : "resets ") +
                                  wording::group(use.key) +
                                  " with whatever was written since it made the copy",
                              "Give each write a key of its own."));
    if (is_early_mark(system, uses, use))
      spots.push_back(spot_at(use,
                              "writes " + wording::group(use.key) +
                                  " before its work, so a crash between the two loses that work",
                              "Make both in one transaction, or write the mark last."));
  }
  return spots;
}

}  // namespace review
