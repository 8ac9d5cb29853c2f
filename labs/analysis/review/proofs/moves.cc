// A request that passes a value on and then takes it away must be done with it by then. So must all others
// that were to work on it.
#include <algorithm>

#include "labs/analysis/review/proofs/kept_writes.h"
#include "labs/analysis/review/wording.h"

namespace review {
namespace {

using core::Function;
using Timing = DataUse::Timing;

bool has_same_condition(const DataUse& one, const DataUse& other) {
  const handlers::Action &a = one.action, &b = other.action;
  return one.tested == other.tested && std::tie(a.when, a.unless, a.above, a.up_to) ==
                                           std::tie(b.when, b.unless, b.above, b.up_to);
}

// An outbox commits its message with the step before it, and a broker keeps what it has confirmed.
bool is_done_before(const Lineage& lineage, const DataUse& work, const DataUse& step) {
  const std::span<const Hop> hops = own_hops(work, step), others = own_hops(step, work);
  if (work.action.via == handlers::kOutbox && hops.size() == 1)
    return !others.empty() && hops[0].step <= others[0].step + 1;
  if (hops.empty() || !std::ranges::all_of(hops, &Hop::is_awaited)) return true;
  const auto is_certain = [&](const DataUse* call) {
    const auto goes_with_it = [&](const DataUse* own) { return has_same_condition(*own, *call); };
    return !call->action.fallback && (!call->action.is_conditional() ||
                                      std::ranges::any_of(lineage.way_to(step), goes_with_it));
  };
  return work.precedes(step) && std::ranges::all_of(lineage.way_to(work), is_certain);
}

// A user who moves an amount of their own learns of a failure. Nobody does if others have counted it.
Gap gap_in_subtraction(const Lineage& lineage, const DataUse& step) {
  if (!step.value.starts_with('-') ||
      (step.timing != Timing::timer && !mentions_any(step.value, {"{result}", kNewNumber})))
    return std::nullopt;
  const auto comes_too_late = [&](const DataUse& credit) {
    const DataUse* const balance = lineage.source_of(step);
    const bool has_amount = credit.value == step.value.substr(1) ||
                            (balance != nullptr && balance == lineage.source_of(credit)) ||
                            (mentions(step.value, kNewNumber) &&
                             mentions(credit.value, kNewNumber) && credit.counter == step.counter);
    return &credit != &step && credit.request == step.request && credit.has_effect() &&
           has_amount && !is_atomic_with(credit, step) && !is_done_before(lineage, credit, step);
  };
  if (std::ranges::none_of(lineage.uses(), comes_too_late)) return std::nullopt;
  return spot_at(step,
                 "takes an amount from " + name_of_key(step) +
                     " before it has added that elsewhere, so a crash between the two loses it",
                 "Make both in one transaction.");
}

// It may be that of a view in another store, or the scan that has found the key.
bool reads_what_it_takes(const Lineage& lineage, const DataUse& read, const DataUse& step) {
  if (read.request != step.request || !read.reads() || happens_before(step, read)) return false;
  if (read.searches())
    return mentions(step.key, "{item}") &&
           (read.meets(step) || (clears(step) && lineage.scan_behind(step) == &read));
  return read.meets(step) || (read.key == step.key && clears(step) && !read.is_volatile());
}

// Its rows are written only once, or its transaction checks that.
bool is_unchanged_since(const Lineage& lineage, const DataUse& read, const DataUse& step) {
  const DataUse* const check = lineage.check_of(step);
  if (lineage.expects_result_of(step, read) ||
      (check != nullptr && !mentions(*check->expected, "{")) ||
      (is_atomic_with(read, step) && is_isolated(step)))
    return true;
  const Steps victims = lineage.victims_of(step);
  return std::ranges::all_of(victims, [&](const DataUse* write) {
    if (!read.searches() && !read.meets(step)) return false;
    if (write->request == step.request)
      return lineage.is_private(*write) || (write == &step && clears(step));
    return lineage.is_private(*write) &&
           std::ranges::count(victims, write->request, &DataUse::request) == 1;
  });
}

Gap rows_of_another_scan(const DataUse& step) {
  return spot_at(step, "deletes rows that have come since the scan that processes them",
                 "Delete only the rows of that scan.");
}

// No answer is confirmed. Of a list or a count, the user cannot have meant what others have added unseen.
Gap gap_in_answer(const Lineage& lineage, const DataUse& read, const DataUse& step) {
  const auto is_added = [&](const DataUse* write) {
    return write->request != step.request && (write->extends() || write->function == Function::add);
  };
  if (!read.shapes_answer || read.expected || !clears(step) ||
      std::ranges::none_of(lineage.victims_of(step), is_added))
    return std::nullopt;
  return spot_at(step, describe_overwrite(step) + " before the user has got all that it holds",
                 "Give each entry a key of its own, and delete it in a request that confirms it.");
}

// Until its copy is confirmed, that value is only in the memory of one node.
Gap gap_in_own_work(const Lineage& lineage, const DataUse& read, const DataUse& step) {
  Steps work = lineage.work_on(read);
  std::erase(work, &step);
  if (work.empty()) return gap_in_answer(lineage, read, step);
  const auto is_done = [&](const DataUse* copy) { return is_done_before(lineage, *copy, step); };
  if (!std::ranges::all_of(work, is_done))
    return spot_at(
        step,
        describe_overwrite(step) +
            " before it has stored the copy, so a crash between the two loses it",
        "Do that last, in a step of its own, and give no step before it a condition or an `or`.");
  if (read.searches() && lineage.scan_behind(step) != &read) return rows_of_another_scan(step);
  if (is_unchanged_since(lineage, read, step)) return std::nullopt;
  return spot_at(
      step, describe_overwrite(step) + " with whatever was written since it made the copy",
      "Give each write a key of its own, or clear it in a transaction that expects that value.");
}

// Some step gets its value, or runs only if that row is there.
bool has_work(const Lineage& lineage, const DataUse& read) {
  const auto needs_row = [&](const DataUse& step) {
    return step.tested && &lineage.uses()[*step.tested] == &read &&
           (step.action.above || (!step.action.when.empty() && !step.action.when.ends_with('=')) ||
            step.action.unless.ends_with('='));
  };
  return !lineage.work_on(read).empty() ||
         (read.is_delivered() && (read.expected.value_or("") != "" || read.required ||
                                  std::ranges::any_of(lineage.uses(), needs_row)));
}

// Its transaction expects a state that a row has only once this read is done.
bool waits_for_read(const Lineage& lineage, const DataUse& step, const DataUse& read) {
  const DataUse* const check = lineage.check_of(step);
  if (check == nullptr || !read.is_delivered()) return check != nullptr;
  return !mentions(*check->expected, "{") &&
         std::ranges::all_of(lineage.writes_to(read), [&](const DataUse* write) {
           return (write->value != check->expected && !mentions(write->value, "{")) ||
                  write->function == Function::del || is_atomic_with(read, *write) ||
                  happens_before(read, *write);
         });
}

// A message can wait for any time, and one timer knows nothing of another. But a user may take back what has not
// been processed yet, and one who reads a shared key gets whatever is there.
Gap gap_in_others_work(const Lineage& lineage, const DataUse& read, const DataUse& step) {
  const bool is_own = read.request == step.request;
  const bool is_asked_for = step.timing != Timing::timer && !(is_own && lineage.is_private(step));
  const bool uses_it_up = step.function == Function::add && !step.always_counts_up() &&
                          read.required && read.has_private_key();
  if (!read.reads() || !read.meets(step) || !(clears(step) || uses_it_up) || is_undo(step) ||
      is_asked_for || (read.timing == Timing::awaited && (is_own || !read.has_private_key())) ||
      happens_before(read, step) || is_atomic_with(read, step) || !has_work(lineage, read) ||
      lineage.victims_of(step).empty() || waits_for_read(lineage, step, read) ||
      (happens_before(step, read) && step.function == Function::put))
    return std::nullopt;
  if (read.searches() && step.timing == Timing::timer) return rows_of_another_scan(step);
  return spot_at(step,
                 "can change " + name_of_key(read) + " before " +
                     wording::group(read.service->name) + " has read it for its message or request",
                 "Give each value a key of its own, and let only that handler delete it.");
}

}  // namespace

Gap gap_in_move(const Lineage& lineage, const DataUse& step) {
  const bool adds = step.function == Function::add;
  if (Gap gap = adds ? gap_in_subtraction(lineage, step) : std::nullopt) return gap;
  if (!(adds || overwrites(step)) || is_undo(step) || lineage.rewrites(step)) return std::nullopt;
  for (const DataUse& read : lineage.uses()) {
    if (!adds && reads_what_it_takes(lineage, read, step))
      if (Gap gap = gap_in_own_work(lineage, read, step)) return gap;
    if (Gap gap = gap_in_others_work(lineage, read, step)) return gap;
  }
  return std::nullopt;
}

}  // namespace review
