// Why a put or a delete may take what a key holds. There are five reasons:
//
//   nothing is lost     all that it can hit is derived, or is the same as what it writes;
//   it has checked      its transaction expects the old value;
//   it is its own row   no other request has that key, and the steps of its own are in order;
//   a user has asked    and it takes effect in the order of the users' requests;
//   a timer sweeps      old rows, or starts its counters anew.
#include <algorithm>

#include "labs/analysis/review/histories/ledger.h"
#include "labs/analysis/review/proofs/kept_writes.h"
#include "labs/analysis/review/proofs/order.h"
#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/runs/repeats.h"
#include "labs/analysis/review/wording.h"

namespace review {
namespace {

using core::Function;
using Timing = DataUse::Timing;

constexpr char kUseCheck[] = "Use `create`, or a transaction that expects the old value.";

// --- Steps that build on the old value.

// Its store lets two nodes or transactions change a key at once, and then keeps the change of only one.
bool may_not_be_merged(const DataUse& write) {
  const core::ConsistencyModes& modes = write.store->kind->descriptor.consistency;
  if (write.has_private_key()) return false;
  if (write.function == Function::add && write.has_statement(transactions::Op::change))
    return !is_isolated(write);
  return write.store->copies() > 1 && ((write.function == Function::add &&
                                        has_any_setting(*write.store, modes.without_counters)) ||
                                       (write.function == Function::insert &&
                                        has_any_setting(*write.store, modes.without_sets)));
}

// The store knows what this put has seen, and the next get unites it with the others.
bool keeps_siblings(const world::System& system, const DataUse& read, const DataUse& step) {
  const auto drops_some = [&](const OwnSetting& own) {
    return own.callee == step.store &&
           is_cured_by(own, *step.store->kind, core::Weakness::lost_update);
  };
  return has_any_setting(*step.store, step.store->kind->descriptor.consistency.siblings) &&
         std::ranges::none_of(own_settings(system), drops_some) &&
         own_hops(step, read).size() == 1 && own_hops(read, step).size() == 1 &&
         (!read.action.merge || read.action.merge->rule == handlers::Merge::Rule::unite);
}

// A lock does not keep the old value current, since its holder may pause.
Gap gap_in_update(const Lineage& lineage, const DataUse& step, const Steps& victims) {
  const DataUse& read = *lineage.source_of(step);
  if (lineage.expects_result_of(step, read)) return std::nullopt;
  const std::string key = name_of_key(step);
  const bool is_private = lineage.is_private(step);
  if (!is_private && !std::ranges::all_of(own_hops(step, read), &Hop::is_awaited))
    return spot_at(step,
                   "overwrites " + key + " with a value that was read before its message was sent",
                   "Send only the change, and apply it with `append`, `insert` or `add`.");
  const bool is_direct = read.meets(step) && read.action.via.empty() && !read.is_cached &&
                         !read.path.back().is_optional && !step.may_have_fallback;
  if (!is_direct || (is_private && !lineage.is_reliable(read, step)))
    return spot_at(step, "overwrites " + key + " even if its old value has not come from the store",
                   "Read it without a fallback or a cache, or use `append`.");
  const auto takes_turns = [&](const DataUse* write) {
    return write == &step || happens_before(*write, read) || happens_before(step, *write);
  };
  if (keeps_siblings(lineage.system(), read, step) ||
      (is_private && step.timing != Timing::timer && std::ranges::all_of(victims, takes_turns)))
    return std::nullopt;
  return spot_at(step,
                 "writes back " + key + ", so a confirmed update since its read can be overwritten",
                 "Use `append`, `insert` or `add`, or a transaction that expects the old value.");
}

// Its request has failed, so that nothing of it is confirmed. But the undo of one attempt may come after the next
// attempt, and it is sent even if the step may not have happened.
Gap gap_in_undo(const Lineage& lineage, const DataUse& step) {
  const std::vector before(step.path.begin(), std::ranges::find_if(step.path, &Hop::is_undo));
  const bool is_only_attempt =
      mentions(step.key, kNewNumber) || repeats_of(lineage.system(), before).empty();
  const auto finds_own_mark = [&](const DataUse& read) {
    return is_atomic_with(read, step) && read.has_private_key() &&
           (read.required || read.expected.value_or("") != "");
  };
  // Nothing brings back what such a put has replaced.
  const auto has_overwritten = [&](const DataUse* write) {
    return write->request == step.request && !is_undo(*write) && write->function == Function::put &&
           lineage.check_of(*write) == nullptr;
  };
  const DataUse* const check = lineage.check_of(step);
  const bool takes_only_its_own =
      lineage.is_private(step) ||
      (check != nullptr && mentions_any(*check->expected, {"{id}", "{value}"}) &&
       std::ranges::none_of(lineage.writes_to(step), has_overwritten));
  if (step.function == Function::add
          ? takes_only_its_own || std::ranges::any_of(lineage.uses(), finds_own_mark)
          : takes_only_its_own && is_only_attempt)
    return std::nullopt;
  return spot_at(step,
                 "can wipe out what another request or attempt has saved in " + name_of_key(step),
                 "Write it last, so that it needs no `undo`.");
}

// --- Rows of one request.

// The counter that numbers these rows, unless it gives each number once. Nothing may take it back: no failover,
// no eviction, no reset and no undo.
const DataUse* doubtful_counter(const Lineage& lineage, const DataUse& step) {
  const DataUses& uses = lineage.uses();
  const auto counts = [](const DataUse* write) {
    return write->function == Function::add && write->amount() >= 0;
  };
  const auto never_lowers_it = [](const DataUse* write) {
    return write->always_counts_up() || (write->function == Function::add && write->value == "0");
  };
  if (step.source && mentions(step.key, "{result}") &&
      std::ranges::any_of(lineage.writes_to(uses[*step.source]), counts))
    return &uses[*step.source];
  if (!step.counter || !mentions(step.key, kNewNumber) || mentions(step.key, kIdOfChange))
    return nullptr;
  const DataUse& count = uses[*step.counter];
  const auto has_same_numbers = [&](const DataUse* rival) {
    return !sets_value(rival->function) || mentions_any(rival->key, {"{result}", "{item}"}) ||
           (rival->counter && mentions(rival->key, kNewNumber) &&
            uses[*rival->counter].has_same_store(count) && uses[*rival->counter].key == count.key);
  };
  const bool only_rises = !count.is_volatile() && count.always_counts_up() &&
                          guarantees(*count.store, core::Property::linearizable) &&
                          std::ranges::all_of(lineage.writes_to(count), never_lowers_it);
  // Without a separator, the 11th row of user 3 has the same key as the first of user 31.
  const std::string number(kNewNumber);
  const bool is_set_apart = !mentions_any(step.key, {"}" + number, number + "{"});
  const bool numbers_all = only_rises && is_set_apart && count.store->cells <= step.store->cells &&
                           !count.path.back().is_optional && key_follows_from(count, step) &&
                           std::ranges::all_of(lineage.writes_to(step), has_same_numbers);
  return numbers_all ? nullptr : &count;
}

Gap gap_in_numbers(const Lineage& lineage, const DataUse& step) {
  // A check turns the second row away. That is a loss too, unless a user is told.
  const bool is_checked = step.function == Function::create || lineage.check_of(step) != nullptr;
  if (!sets_value(step.function) || (is_checked && step.timing == Timing::awaited) ||
      (mentions(step.key, "{id}") ||
       (mentions(step.key, "{value}") && value_count_of(*step.origin) == 0)))
    return std::nullopt;
  if (mentions(step.key, "{token}"))
    return spot_at(step, "overwrites the row of another request if two locks give the same token",
                   "Use `{id}` in its key.");
  const DataUse* const count = doubtful_counter(lineage, step);
  if (count == nullptr) return std::nullopt;
  return spot_at(step,
                 "can get the same number twice from " + name_of_key(*count) +
                     " or another source, and then " +
                     (is_checked ? "drops its row" : "overwrites the row of another request"),
                 "Use `{id}`, or number all those rows with one `add` to a linearizable store, and "
                 "set that number apart in the key.");
}

Gap shared_key(const DataUse& step) {
  return spot_at(step,
                 "writes several values to " + name_of_key(step) + ", and keeps only the last",
                 "Give each a key of its own, as with `{id}` or `{item}`, or use `append`.");
}

// A second attempt writes the same again. If it takes a row back to an earlier state, then it must also repeat
// the later step.
Gap gap_in_own_row(const Lineage& lineage, const DataUse& step, const DataUse& victim) {
  if (&victim == &step)
    return lineage.is_private(step) ||
                   (mentions(step.key, "{tick}") && lineage.tells_items_apart(step))
               ? std::nullopt
               : shared_key(step);
  if (happens_before(victim, step) || is_atomic_with(victim, step)) return std::nullopt;
  const auto may_stop_it = [&](const DataUse& check) {
    return is_check(check) && !check.precedes(step) &&
           (check.precedes(victim) || is_atomic_with(check, victim));
  };
  const bool always_follows =
      !victim.is_conditional && std::ranges::none_of(lineage.uses(), may_stop_it);
  if (happens_before(step, victim) && (always_follows || !lineage.can_repeat(step, victim)))
    return std::nullopt;
  return spot_at(step,
                 "can overwrite " + name_of_key(step) +
                     " after a later step of the same request has changed it",
                 kUseCheck);
}

// --- Keys that requests share.

// It is harmless only if the victim's request has saved the same elsewhere, and this step copies it from there.
Gap gap_in_background(const Lineage& lineage, const DataUse& step, const DataUse& victim) {
  const auto is_original = [&](const DataUse* write) {
    return write->request == victim.request && write->value == victim.value &&
           !write->meets(victim);
  };
  if (const DataUse* const read = lineage.source_of(step);
      read != nullptr && std::ranges::any_of(lineage.writes_to(*read), is_original))
    return std::nullopt;
  return spot_at(step,
                 describe_overwrite(step) + " in the background, whatever a user has saved there",
                 kUseCheck);
}

// A row's value may also give way to a marker, once it is processed.
bool is_sweep(const Lineage& lineage, const DataUse& step, const DataUse& victim) {
  if (step.function == Function::del) return step.timing != Timing::message;
  const DataUse* const scan = lineage.scan_behind(step);
  const bool is_processed = scan != nullptr && lineage.work_on(*scan).size() > 1;
  return step.timing == Timing::timer && clears(step) &&
         (victim.function == Function::add || is_processed);
}

// Only a user who waits can be taken to mean the keys that a read has found.
bool has_chosen_key(const Lineage& lineage, const DataUse& step) {
  if (mentions_any(step.key, {"{second}", "{shard}"}) || !lineage.tells_items_apart(step))
    return false;
  return !mentions_any(step.key, {"{result}", "{item}"}) ||
         (step.timing == Timing::awaited && !step.may_have_fallback);
}

// It takes the key for empty, or for unchanged. Two requests that only render the same page lose nothing.
bool acts_on_old_read(const Lineage& lineage, const DataUse& step, const Steps& victims) {
  if (victims == Steps{&step} && lineage.source_of(step) != nullptr &&
      !mentions_any(step.value, {"{value}", "{id}", "{user}"}))
    return false;
  return std::ranges::any_of(lineage.way_to(step), [&](const DataUse* branch) {
    return branch->action.is_conditional() && branch->tested &&
           lineage.uses()[*branch->tested].meets(step);
  });
}

bool leaves_gap(const DataUse& step, const Steps& victims) {
  return clears(step) && std::ranges::any_of(victims, [&](const DataUse* write) {
           return write->request == step.request && write->key == step.key &&
                  write->function != Function::del && !is_atomic_with(*write, step) &&
                  !happens_before(*write, step) &&
                  (step.function == Function::del || mentions(write->value, "{"));
         });
}

// Its user has chosen the key, and wants whatever is there replaced.
Gap gap_in_command(const Lineage& lineage, const DataUse& step, const Steps& victims) {
  const std::string key = name_of_key(step);
  if (!has_chosen_key(lineage, step)) return shared_key(step);
  if (acts_on_old_read(lineage, step, victims))
    return spot_at(step,
                   "can wipe out what another request has saved in " + key +
                       " since its read, so a confirmed update can be overwritten",
                   kUseCheck);
  if (leaves_gap(step, victims))
    return spot_at(
        step,
        describe_overwrite(step) +
            " before it writes the new value, so it has neither for a while, or after a crash",
        "Write only the new value.");
  if (step.timing == Timing::awaited) return std::nullopt;
  for (const DataUse* const victim : victims) {
    if (victim->timing == Timing::awaited)
      if (Gap gap = gap_in_background(lineage, step, *victim)) return gap;
    if (victim->timing != Timing::message) continue;
    if (std::string advice = advice_for_order(lineage.uses(), step, *victim); !advice.empty())
      return spot_at(step,
                     "overwrites a newer " + key + " if an old message comes again or comes late",
                     std::move(advice));
  }
  return std::nullopt;
}

}  // namespace

Gap gap_in_overwrite(const Lineage& lineage, const DataUse& step) {
  if (step.writes() && may_not_be_merged(step))
    return spot_at(step,
                   "changes " + name_of_key(step) + ", and " + wording::group(step.store->name) +
                       " keeps only one of two concurrent changes",
                   "Let that store merge them, or isolate its transactions.");
  if (Gap gap = gap_in_numbers(lineage, step)) return gap;
  if (!overwrites(step) && !(step.function == Function::add && is_undo(step))) return std::nullopt;
  const Steps victims = lineage.victims_of(step);
  if (victims.empty()) return std::nullopt;
  if (is_undo(step)) return gap_in_undo(lineage, step);
  if (lineage.rewrites(step)) return gap_in_update(lineage, step, victims);
  if (lineage.check_of(step) != nullptr) return std::nullopt;
  if (step.timing != Timing::timer && !lineage.is_private(step))
    return gap_in_command(lineage, step, victims);
  for (const DataUse* const victim : victims) {
    if (victim->request != step.request && is_sweep(lineage, step, *victim)) continue;
    if (Gap gap = victim->request == step.request ? gap_in_own_row(lineage, step, *victim)
                                                  : gap_in_background(lineage, step, *victim))
      return gap;
  }
  return std::nullopt;
}

}  // namespace review
