#include "labs/analysis/review/proofs/views.h"

#include <algorithm>

#include "labs/analysis/review/blind_spots/stale_copies.h"
#include "labs/analysis/review/proofs/lineage.h"
#include "labs/analysis/review/proofs/order.h"
#include "labs/analysis/review/runs/repeats.h"
#include "labs/analysis/review/wording.h"

namespace review {
namespace {

using core::Function;

bool is_row(const DataUse& use) {
  return use.writes() && !use.is_volatile() && !use.action.limit && !is_undo(use);
}

// Otherwise the row only happens to be written on the way, as a counter of all orders is.
bool is_reflected_in(const DataUse& row, const DataUse& view) {
  if (row.value == view.value && row.function == view.function &&
      (mentions(row.value, "{") || (row.function == Function::add && row.value != "1")))
    return true;
  if (!mentions(row.key, "{")) return !mentions(view.key, "{");
  return follows_from(row.key, view.key + view.value) ||
         (mentions(row.key, "{key}") && mentions(view.key, "{key}"));
}

// The view has the same value as that row, and not merely something that is made of it.
bool is_mirrored_in(const Lineage& lineage, const DataUse& row, const DataUse& view) {
  const DataUse* const source = lineage.source_of(view);
  return source != nullptr ? source->meets(row)
                           : row.function == view.function && row.value == view.value;
}

// A crash cannot come between the two, since a change feed or an outbox carries the message.
bool is_bound_to_follow(const Lineage& lineage, const DataUse& change, const DataUse& write) {
  return own_hops(change, write).empty() ||
         std::ranges::any_of(outbox_rows_before(lineage.uses(), write),
                             [&](const DataUse* row) { return is_atomic_with(*row, change); });
}

// The rows that its request writes before the view's message, or in any case before the user's answer. Also the
// row that the subscriber reads and copies.
Steps originals_of(const Lineage& lineage, const DataUse& view) {
  return lineage.all([&](const DataUse& row) {
    if (&row == lineage.source_of(view))
      return row.is_sent_as_message() && !row.searches() && !row.is_volatile() &&
             !row.meets(view) && !view.has_private_key() && view.function == Function::put;
    const bool is_data = is_row(row) || (row.action.limit && !row.is_volatile() &&
                                         is_served_later(lineage.uses(), row));
    const bool comes_first =
        row.timing == DataUse::Timing::awaited ||
        (happens_before(row, view) && !std::ranges::all_of(own_hops(view, row), &Hop::is_awaited));
    return row.request == view.request && comes_first && is_data && row.can_change() &&
           !row.meets(view) && (row.has_private_key() || !view.has_private_key()) &&
           is_reflected_in(row, view);
  });
}

// The conditions between a change and a write that it causes. Two that complement each other leave no gap.
bool always_leads_to_one(const Lineage& lineage, const DataUse& change, const Steps& writes) {
  std::set<std::string> when, unless;
  for (const DataUse* const write : writes) {
    Steps branches = lineage.way_to(*write);
    std::erase_if(branches, [&](const DataUse* step) {
      const auto is_shared = [&](const DataUse* own) {
        return std::tie(own->action.when, own->action.unless) ==
               std::tie(step->action.when, step->action.unless);
      };
      return !mentions(step->action.when + step->action.unless, "{value}") ||
             std::ranges::any_of(lineage.way_to(change), is_shared);
    });
    if (branches.empty()) return true;
    when.insert(branches.front()->action.when);
    unless.insert(branches.front()->action.unless);
  }
  when.erase("");
  return std::ranges::find_first_of(when, unless) != when.end();
}

// That a write can hit some key of the view is not enough. If that key is made of the row's, then the
// write's must be made of the change's.
bool reaches(const Lineage& lineage, const DataUse& change, const DataUse& row,
             const DataUse& view) {
  const auto is_sent_too_early = [&](const DataUse* step) {
    return step->function == Function::send && row.precedes(*step) && step->precedes(change);
  };
  Steps writes = lineage.writes_to(view);
  std::erase_if(writes, [&](const DataUse* write) {
    return write->request != change.request || is_undo(*write) != is_undo(change) ||
           (row.function == Function::add && is_mirrored_in(lineage, row, view) &&
            write->function == Function::add &&
            (change.function != Function::add || change.value != write->value)) ||
           (write == &view && std::ranges::any_of(lineage.way_to(view), is_sent_too_early)) ||
           (follows_from(row.key, view.key) && !follows_from(change.key, write->key) &&
            !mentions_any(write->key, {"{item}", "{result}"}));
  });
  return view.accumulates() ? !writes.empty() : always_leads_to_one(lineage, change, writes);
}

std::optional<BlindSpot> gap_in_delivery(const Lineage& lineage, const DataUse& view) {
  for (const DataUse* const row : originals_of(lineage, view))
    if (row->writes() && !row->is_sent_as_message() &&
        (row->timing == DataUse::Timing::awaited || row->accumulates()) &&
        is_mirrored_in(lineage, *row, view) && !is_bound_to_follow(lineage, *row, view))
      return spot_at(*row,
                     "may change " + name_of_key(*row) + " and crash before its message is safe",
                     "Publish that `via outbox`, right after that very step.");
  return std::nullopt;
}

// A mark lets a view take each request once, so its original must do the same.
std::optional<BlindSpot> gap_in_count(const Lineage& lineage, const DataUse& view) {
  for (const DataUse* const row : originals_of(lineage, view))
    if (row->writes() &&
        (row->accumulates() || (view.is_marked() && is_mirrored_in(lineage, *row, view) &&
                                !lineage.source_of(view) && can_undo(*row, *row))) &&
        !row->is_marked() && !repeats_of(lineage.system(), row->path).empty())
      return spot_at(*row,
                     "changes " + name_of_key(*row) + " twice if a call is retried, and " +
                         name_of_key(view) + " may change only once",
                     "Note the request's `{id}` in the transactions of both.");
  return std::nullopt;
}

std::optional<BlindSpot> gap_in_view(const Lineage& lineage, const DataUse& view) {
  for (const DataUse* const row : originals_of(lineage, view))
    for (const DataUse* const change : lineage.writes_to(*row))
      if (!reaches(lineage, *change, *row, view))
        return spot_at(view,
                       "may leave " + name_of_key(view) + " in " +
                           wording::group(view.store->name) + " as it is after " +
                           describe_action(change->step, change->action),
                       "Publish each such change, and apply it whatever its value.");
  for (const DataUse* const other : lineage.writes_to(view)) {
    if (other->function == view.function || other->timing == DataUse::Timing::awaited ||
        !other->is_sent_as_message() || is_undo(*other))
      continue;
    if (std::string advice = advice_for_order(lineage.uses(), view, *other); !advice.empty())
      return spot_at(view,
                     "ends up with a wrong " + name_of_key(view) + " if messages come out of order",
                     std::move(advice));
  }
  return std::nullopt;
}

// A poller never comes back to a key whose flag it has deleted. So, like a subscriber, it must not copy one
// key twice at a time, or the older value may be written last.
std::optional<BlindSpot> gap_in_polled_view(const Lineage& lineage, const DataUse& view) {
  const DataUse *const original = lineage.source_of(view), *const scan =
                                                               drained_scan(lineage.uses(), view);
  if (original == nullptr || scan == nullptr || view.function != Function::put ||
      lineage.is_private(*original) || lineage.writes_to(*original).empty() ||
      lineage.check_of(view) != nullptr)
    return std::nullopt;
  const auto is_one_of_several = [](const DataUse* flag) {
    return flag->function != Function::del && flag->has_new_keys();
  };
  if (std::ranges::none_of(lineage.writes_to(*scan), is_one_of_several) &&
      group_with_late_writes(view) == nullptr)
    return std::nullopt;
  return spot_at(view,
                 "may copy " + name_of_key(*original) +
                     " twice at a time, and then keeps the older value for good",
                 "Give each key one flag, and let only single nodes copy it, to a store that "
                 "applies writes in order.");
}

// A timer that copies only the keys of some list must find each change there.
std::optional<BlindSpot> gap_in_list(const Lineage& lineage, const DataUse& view) {
  const DataUse *const original = lineage.source_of(view), *const list = lineage.scan_behind(view);
  if (original == nullptr || list == nullptr || original->searches() || list->meets(*original) ||
      list->meets(view))
    return std::nullopt;
  const bool is_drained = drained_scan(lineage.uses(), view) != nullptr;
  for (const DataUse* const change : lineage.writes_to(*original)) {
    const auto announces_it = [&](const DataUse* entry) {
      return is_atomic_with(*entry, *change) || (!is_drained && entry->precedes(*change)) ||
             (entry->is_delivered() && is_bound_to_follow(lineage, *change, *entry));
    };
    if (change->timing == DataUse::Timing::awaited && !is_undo(*change) && !change->meets(view) &&
        !list->meets(*change) && std::ranges::none_of(lineage.writes_to(*list), announces_it))
      return spot_at(view,
                     "may leave " + name_of_key(view) + " as it is after " +
                         describe_action(change->step, change->action),
                     "Add each such change to the timer's list in the same transaction.");
  }
  return std::nullopt;
}

// Those that users read, and that no timer writes anew.
Steps views_in(const Lineage& lineage) {
  const DataUses& uses = lineage.uses();
  return lineage.all([&](const DataUse& view) {
    const auto repairs = [&](const DataUse& write) { return renews_all(uses, write, view, view); };
    return view.timing != DataUse::Timing::awaited && is_row(view) && is_served_later(uses, view) &&
           std::ranges::none_of(uses, repairs);
  });
}

}  // namespace

std::optional<BlindSpot> diverging_view(const world::System& system, Consistency) {
  const Lineage lineage(system);
  for (const DataUse* const view : views_in(lineage))
    if (view->is_sent_as_message())
      for (const auto find : {gap_in_view, gap_in_count, gap_in_delivery})
        if (auto gap = find(lineage, *view)) return gap;
  return std::nullopt;
}

std::optional<BlindSpot> diverging_polled_view(const world::System& system, Consistency) {
  const Lineage lineage(system);
  for (const DataUse* const view : views_in(lineage)) {
    if (auto gap = gap_in_list(lineage, *view)) return gap;
    if (!view->is_sent_as_message())
      if (auto gap = gap_in_polled_view(lineage, *view)) return gap;
  }
  return std::nullopt;
}

}  // namespace review
