#include "labs/analysis/review/proofs/kept_writes.h"

#include <algorithm>

#include "labs/analysis/review/blind_spots/stale_copies.h"
#include "labs/analysis/review/proofs/order.h"
#include "labs/analysis/review/wording.h"

namespace review {
namespace {

using core::Function;
using Timing = DataUse::Timing;

bool is_lasting_effect(const DataUse& step) {
  return step.has_effect() && !step.is_volatile() && !step.action.limit;
}

// --- The write happens.

// An outbox commits a message with the step before it.
bool is_committed_with(const DataUse& write, const DataUse& work) {
  const std::span<const Hop> hops = own_hops(work, write);
  return is_atomic_with(write, work) ||
         (own_hops(write, work).size() == 1 && !hops.empty() && !hops[0].is_awaited &&
          hops[0].step == write.path.back().step + 1);
}

// Whatever a request writes to the key that this read decides by must mean that the work is done, or else be
// there before the message that leads to the read. Returns a write that is neither, or null.
const DataUse* early_mark(const Lineage& lineage, const DataUse& read, const DataUse& work) {
  // A timer that only gives a claim back has no work to lose. abandoned_claim() asks whether it goes on.
  if (work.timing == Timing::timer && !work.is_sent_as_message() && work.meets(read))
    return nullptr;
  // The next tick has a mark of its own.
  if ((mentions(read.key, "{tick}") && !read.is_sent_as_message()) ||
      (lineage.is_private(read) && !lineage.can_repeat(read, read) && !read.is_sent_as_message()))
    return nullptr;
  const auto is_before_message = [&](const DataUse& mark) {
    return happens_before(mark, read) &&
           !std::ranges::all_of(own_hops(read, mark), &Hop::is_awaited) &&
           lineage.is_reliable(read, work);
  };
  // A mark need not wait for what a message will do, once that is sent.
  const auto is_after_work = [&](const DataUse& mark) {
    return is_committed_with(mark, work) || happens_before(work, mark) ||
           std::ranges::any_of(lineage.way_to(work), [&](const DataUse* step) {
             return step == &mark || (step->function == Function::send && step->precedes(mark));
           });
  };
  for (const DataUse* const mark : lineage.writes_to(read))
    if (mark->request == work.request && !is_undo(*mark) && !is_after_work(*mark) &&
        !is_before_message(*mark))
      return mark;
  return nullptr;
}

Gap decided_by_fallback(const DataUse& branch, const DataUse* read, const DataUse& step) {
  if (read != nullptr && read->meets(step) && step.function == Function::put)
    return spot_at(branch,
                   "takes the value of an `or` for that of " + name_of_key(step) +
                       " if the read fails, and may then overwrite what it has not seen",
                   "Remove that `or`, or store a default with `create`.");
  return spot_at(
      branch,
      "may leave out " + name_of_key(step) + " if an earlier call fails, and still reports success",
      "Remove the `or` of that call.");
}

// It may keep the work from running, while the request or the message counts as done.
Gap gap_in_decision(const Lineage& lineage, const DataUse& read, const DataUse& work,
                    bool only_opens) {
  if (const DataUse* const mark = only_opens ? nullptr : early_mark(lineage, read, work))
    return spot_at(*mark,
                   "writes " + name_of_key(*mark) +
                       " before its work, so a crash between the two loses that work",
                   "Make both in one transaction, or write the mark last.");
  if (read.has_private_key() && !lineage.tells_items_apart(read) &&
      std::ranges::any_of(lineage.writes_to(read),
                          [&](const DataUse* mark) { return !happens_before(*mark, read); }))
    return spot_at(read,
                   "has one mark " + name_of_key(read) +
                       " for all items of a fan-out, so the first turns the others away",
                   "Put the item in its key.");
  // The cause is clearer where the mark turns its work away, or where the write replaces what it has tested.
  const auto follows = [&](const DataUse& later) {
    return is_lasting_effect(later) && later.writes() && work.precedes(later);
  };
  if (work.meets(read) && (is_check(read) ? std::ranges::any_of(lineage.uses(), follows)
                                          : work.function == Function::put))
    return std::nullopt;
  // A timer finds the same rows again.
  const bool is_only_record = work.timing == Timing::timer
                                  ? work.is_sent_as_message() && !lineage.is_derived(work)
                                  : lineage.original_of(work) == nullptr;
  if (!work.writes() || !is_only_record || lineage.is_private(read) ||
      lineage.writes_to(read).empty())
    return std::nullopt;
  return spot_at(
      work,
      "may skip its write to " + name_of_key(work) +
          " without telling the user, depending on what other requests have left in " +
          name_of_key(read),
      "Check that with `expect` or `create` before the user's answer, or store the request first.");
}

// --- It has the right value.

Gap takes_fallback(const DataUse& step) {
  return spot_at(step,
                 "writes " + name_of_key(step) +
                     " with the value of an `or` in place of its result, if an earlier call fails",
                 "Make that call before the result is fetched, or remove its `or`.");
}

bool saves_users_value(const DataUse& use) {
  return use.timing != Timing::timer && use.writes() && !use.is_volatile() &&
         mentions(use.value, "{value}");
}

// The writes that have left a value there for this very read. A message whose request has no value of its
// own is there to pass on that of an earlier one.
Steps left_for(const Lineage& lineage, const DataUse& read) {
  const bool has_own_value = std::ranges::any_of(lineage.uses(), [&](const DataUse& own) {
    return own.request == read.request && saves_users_value(own);
  });
  return lineage.all([&](const DataUse& saved) {
    if (!saved.writes() || !saved.meets(read) || clears(saved)) return false;
    return saved.request == read.request
               ? !read.precedes(saved)
               : read.timing == Timing::message && !has_own_value && saves_users_value(saved);
  });
}

}  // namespace

Gap gap_in_conditions(const Lineage& lineage, const DataUse& step) {
  const bool only_tidies_up =
      step.function == Function::del && (lineage.is_private(step) || step.timing == Timing::timer);
  if (only_tidies_up || is_undo(step)) return std::nullopt;
  for (const DataUse* const branch : lineage.way_to(step)) {
    const DataUse* const read = branch->tested ? &lineage.uses()[*branch->tested] : nullptr;
    if (branch->tests_fallback && !(step.timing == Timing::timer && lineage.is_derived(step)))
      return decided_by_fallback(*branch, read, step);
    if (read != nullptr && branch->action.each && read->is_volatile() && step.writes() &&
        !step.is_volatile() && step.timing != Timing::timer && lineage.original_of(step) == nullptr)
      return spot_at(*branch,
                     "goes through " + name_of_key(*read) +
                         ", which a crash wipes out, and then writes nothing but reports success",
                     "Keep that list in a store.");
    if (read == nullptr || !branch->action.is_conditional()) continue;
    // A second attempt finds a counter only higher.
    const bool only_opens =
        branch->action.above && !branch->action.up_to && read->always_counts_up();
    if (auto gap = gap_in_decision(lineage, *read, step, only_opens)) return gap;
  }
  for (const DataUse* const row : outbox_rows_before(lineage.uses(), step))
    if (row->function == Function::del && saves_users_value(step))
      return spot_at(*row,
                     "publishes nothing if the key that it deletes is already gone, and still "
                     "reports success",
                     "Publish that message with a put.");
  // A user who is declined knows of it.
  for (const DataUse& check : lineage.uses())
    if (is_check(check) && check.timing != Timing::awaited &&
        (check.precedes(step) || is_atomic_with(check, step)))
      if (auto gap = gap_in_decision(lineage, check, step, /*only_opens=*/false)) return gap;
  return std::nullopt;
}

Gap gap_in_copy(const Lineage& lineage, const DataUse& step) {
  const auto names_sender = [](const std::string& word) {
    return mentions_any(word, {"{user}", "{tenant}"});
  };
  if (step.timing == Timing::message && std::ranges::any_of(step.action.arguments, names_sender))
    return spot_at(
        step, "takes all users for the same one, since a message does not say who has caused it",
        "Send that in its key or its value.");
  if (step.writes() && !mentions(step.key, "{id}") && lineage.may_get_fallback(step, &DataUse::key))
    return takes_fallback(step);
  const DataUse* const read = lineage.source_of(step);
  if (read == nullptr || read->searches() || lineage.rewrites(step)) return std::nullopt;
  const bool is_moved = lineage.is_cleared_by_its_request(*read);
  // A view may fall behind its original. That is a matter of consistency.
  if (!is_moved && (!step.writes() || !(lineage.is_private(step) || step.extends())))
    return std::nullopt;
  const Steps values = left_for(lineage, *read);
  if (!is_moved && values.empty()) return std::nullopt;
  if (lineage.may_get_fallback(step, &DataUse::value)) return takes_fallback(step);
  const std::string original = name_of_key(*read);
  const auto may_be_late = [&](const DataUse* saved) {
    return saved->request == read->request && !happens_before(*saved, *read);
  };
  if (std::ranges::any_of(values, [&](const DataUse* saved) {
        return saved->function == Function::put && !lineage.is_private(*saved);
      }))
    return spot_at(step,
                   "copies " + original + ", which can change before " +
                       wording::group(read->service->name) +
                       " has read it for its message or request",
                   "Give each value a key of its own, or send it along.");
  if (std::ranges::any_of(values, may_be_late) || !lineage.is_reliable(*read, step))
    return spot_at(step,
                   "may read " + original + " before it has arrived, and then stores nothing in " +
                       name_of_key(step),
                   "Send the value along, or read it where it was confirmed, and without an `or`.");
  const bool is_unconditional_put = step.function == Function::put && !step.is_conditional &&
                                    !step.is_guarded() && !step.is_marked() && !read->required &&
                                    !read->expected && !mentions(step.key, "{result}");
  if (is_moved && is_unconditional_put && (lineage.can_repeat(step, *read) || !step.has_new_keys()))
    return spot_at(step,
                   "copies " + original +
                       " again in a second attempt, and stores nothing over the copy if it has "
                       "been cleared by then",
                   "Store the copy with `create`.");
  return std::nullopt;
}

std::vector<BlindSpot> gaps_in_kept_writes(const world::System& system) {
  std::vector<BlindSpot> gaps;
  for (const Lineage& lineage : Lineage::variants(system))
    for (const auto find : {gap_in_conditions, gap_in_move, gap_in_overwrite, gap_in_copy})
      for (const DataUse* const step : lineage.all(is_lasting_effect))
        if (const auto gap = find(lineage, *step)) gaps.push_back(*gap);
  return gaps;
}

std::optional<BlindSpot> visible_overwrite(const world::System& system, Consistency required) {
  for (const Lineage& lineage : Lineage::variants(system))
    for (const DataUse* const step : lineage.all(is_lasting_effect)) {
      const auto is_shown = [&](const DataUse& write) {
        return write.writes() && std::ranges::any_of(lineage.uses(), [&](const DataUse& read) {
                 return read.shapes_answer && read.meets(write);
               });
      };
      // No user knows if work in the background is skipped, or if the flag that asks for it is cleared too soon.
      const auto is_shown_later = [&](const DataUse& write) {
        return write.request == step->request && write.timing != Timing::awaited &&
               !write.is_volatile() && is_shown(write);
      };
      if (step->timing != Timing::awaited && std::ranges::any_of(lineage.uses(), is_shown_later))
        for (const auto find : {gap_in_conditions, gap_in_move})
          if (auto gap = find(lineage, *step)) return gap;
      if (!is_shown(*step)) continue;
      // No later message comes to correct such a copy.
      if (step->is_sent_as_message() && lineage.may_get_fallback(*step, &DataUse::value))
        return takes_fallback(*step);
      if (required == Consistency::eventual) continue;
      for (const auto find : {gap_in_move, gap_in_overwrite, gap_in_copy})
        if (auto gap = find(lineage, *step)) return gap;
    }
  return std::nullopt;
}

}  // namespace review
