#include "labs/analysis/review/proofs/lineage.h"

#include <algorithm>

#include "labs/analysis/review/blind_spots/stale_copies.h"
#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/runs/repeats.h"
#include "labs/analysis/review/wording.h"
#include "labs/text/strings.h"

namespace review {
namespace {

using core::Function;
using Timing = DataUse::Timing;

bool may_be_skipped(const Hop& hop) { return hop.is_of_handler && hop.is_optional; }

}  // namespace

Lineage::Lineage(const world::System& system)
    : system_(system), uses_(trace_possible_data(system)) {
  for (DataUse& use : uses_)
    if (const DataUse* const scan = scan_behind(use))
      use.key = strings::replace_all(use.key, "{item}", scan->key + "{item}");
}

std::vector<Lineage> Lineage::variants(const world::System& system) {
  std::vector<Lineage> all{Lineage(system)};
  for (std::size_t index = 0;; ++index) {
    Lineage next = all.front();
    bool differs = false;
    for (DataUse& use : next.uses_) {
      if (index >= use.other_sources.size()) continue;
      use.take_other_source(index);
      differs = true;
    }
    if (!differs) return all;
    all.push_back(std::move(next));
  }
}

Steps Lineage::writes_to(const DataUse& use) const {
  return all([&](const DataUse& write) { return write.writes() && write.meets(use); });
}

Steps Lineage::way_to(const DataUse& use) const {
  return all([&](const DataUse& step) {
    return step.path.size() < use.path.size() ? use.shared_hops(step) == step.path.size()
                                              : &step == &use;
  });
}

const DataUse* Lineage::scan_behind(const DataUse& use) const {
  Steps fan_outs = way_to(use);
  std::erase_if(fan_outs, [](const DataUse* step) { return !step->action.each; });
  if (fan_outs.size() != 1 || !fan_outs[0]->tested) return nullptr;
  const DataUse& scan = uses_[*fan_outs[0]->tested];
  return scan.searches() && !scan.path.back().is_optional ? &scan : nullptr;
}

const DataUse* Lineage::source_of(const DataUse& use) const {
  return use.source && mentions(use.value, "{result}") ? &uses_[*use.source] : nullptr;
}

Steps Lineage::work_on(const DataUse& read) const {
  return all([&](const DataUse& step) {
    const bool is_work =
        step.writes() ? !step.is_volatile() && step.function != Function::del : !step.reads();
    const bool has_result = step.source && uses_[*step.source].is_returned_with(read) &&
                            mentions(step.key + step.value, "{result}");
    const bool has_rows = read.searches() && read.precedes(step);
    return is_work && step.step.position > 0 && !is_undo(step) && (has_result || has_rows);
  });
}

Steps Lineage::victims_of(const DataUse& step) const {
  const auto is_expendable = [&](const DataUse* write) {
    const auto has_same_value = [&](const DataUse& other) {
      return other.function == write->function &&
             (write->function == Function::del || other.value == write->value);
    };
    const bool is_foreign = write->request != step.request;
    const auto is_copied = [&](const DataUse& read) {
      return read.request == step.request && read.function == Function::get && read.meets(*write);
    };
    if ((write->action.limit && std::ranges::none_of(uses_, is_copied)) || is_undo(*write) ||
        (is_foreign && write->timing == Timing::timer && clears(*write)) ||
        (is_foreign && write->has_private_key() && step.has_private_key()))
      return true;
    if (!overwrites(*write)) return false;
    const bool is_constant = write->function == Function::del || !mentions(write->value, "{");
    if (is_constant && has_same_value(step) && !is_undo(step)) return true;
    // Of two states, such as `paid` and `shipped`, only the original can say which is the later one.
    return write->timing != Timing::awaited && is_derived(*write) &&
           (!is_constant || write->timing == Timing::timer || has_same_value(*original_of(*write)));
  };
  Steps victims = writes_to(step);
  std::erase_if(victims, is_expendable);
  return victims;
}

const DataUse* Lineage::check_of(const DataUse& write) const {
  for (const DataUse& read : uses_)
    if (is_atomic_with(read, write) && read.expected && read.key == write.key && is_isolated(write))
      return &read;
  return nullptr;
}

bool Lineage::expects_result_of(const DataUse& write, const DataUse& read) const {
  const DataUse* const check = check_of(write);
  return check != nullptr && check->expected == "{result}" && check->source &&
         &uses_[*check->source] == &read;
}

bool Lineage::tells_items_apart(const DataUse& use) const {
  const auto has_own_number = [&](const DataUse& fan_out) {
    if (mentions(use.key, kIdOfChange)) return fan_out.timing == Timing::awaited;
    return mentions(use.key, kNewNumber) && use.counter &&
           own_hops(fan_out, uses_[*use.counter]).empty();
  };
  return std::ranges::all_of(way_to(use), [&](const DataUse* step) {
    return has_own_number(*step) || ((!step->action.each || mentions(use.key, "{item}")) &&
                                     (!step->action.scatters || mentions(use.key, "{shard}") ||
                                      !mentions_any(use.value, {"{shard}", "{result}"})));
  });
}

bool Lineage::is_private(const DataUse& use) const {
  if (use.has_private_key()) return tells_items_apart(use);
  const DataUse* const scan = scan_behind(use);
  if (scan == nullptr || !mentions(use.key, "{item}")) return false;
  return std::ranges::all_of(writes_to(*scan), [&](const DataUse* row) {
    return row->has_private_key() || row->function == Function::del || scan_behind(*row) == scan;
  });
}

bool Lineage::rewrites(const DataUse& write) const {
  const DataUse* const read = source_of(write);
  if (read == nullptr) return false;
  const auto is_own_key = [&](const DataUse& use) {
    return use.is_returned_with(*read) && use.meets(write);
  };
  const auto is_fed_by_write = [&](const DataUse* copy) {
    const DataUse* const original = source_of(*copy);
    return copy->request == write.request
               ? read->key == write.key && !happens_before(*copy, *read) && !clears(*copy)
               : original != nullptr && original->meets(write);
  };
  return std::ranges::any_of(uses_, is_own_key) ||
         std::ranges::any_of(writes_to(*read), is_fed_by_write);
}

bool Lineage::is_cleared_by_its_request(const DataUse& read) const {
  return std::ranges::any_of(writes_to(read), [&](const DataUse* write) {
    return write->request == read.request && !is_undo(*write) && !happens_before(*write, read) &&
           (clears(*write) || (write->function == Function::add && write->value.starts_with('-')));
  });
}

const DataUse* Lineage::original_of(const DataUse& write) const {
  for (const DataUse& original : uses_) {
    const bool comes_first =
        happens_before(original, write) ||
        (original.timing == Timing::awaited && write.timing == Timing::message);
    if (original.request != write.request || !comes_first || !original.writes() ||
        original.is_volatile() || original.action.limit || original.meets(write) ||
        std::ranges::any_of(own_hops(original, write), may_be_skipped))
      continue;
    const bool has_value = !mentions_any(write.value, {"{value}", "{result}"}) ||
                           mentions_any(original.value, {"{value}", "{result}"});
    const bool keeps_each = is_private(write) || write.extends();
    // A row that all requests share cannot stand for the rows of single keys.
    const bool has_key = !mentions(write.key, "{key}") || mentions(original.key, "{");
    if (has_value && ((has_key && !keeps_each) || is_private(original) || original.extends()) &&
        !is_cleared_by_its_request(original))
      return &original;
  }
  return nullptr;
}

bool Lineage::is_derived(const DataUse& write) const {
  if (write.timing != Timing::timer) return original_of(write) != nullptr && !rewrites(write);
  if (const DataUse* const read = source_of(write); read != nullptr && !read->searches())
    return !is_cleared_by_its_request(*read);
  return std::ranges::none_of(uses_, [&](const DataUse& read) {
    return read.request == write.request && read.reads() && is_cleared_by_its_request(read);
  });
}

bool Lineage::may_get_fallback(const DataUse& step, std::string DataUse::*part) const {
  const auto has_result = [](const std::string& text) {
    return mentions_any(text, {"{result}", kNewNumber});
  };
  return has_result(step.*part) && std::ranges::any_of(way_to(step), [&](const DataUse* use) {
           return use->may_have_fallback && use->action.uses_result() &&
                  has_result(use->key + use->value);
         });
}

bool Lineage::is_reliable(const DataUse& read, const DataUse& step) const {
  // A row that never changes can only be missing from its cache.
  DataUse of_store = read;
  if (is_private(read) && writes_to(read).size() == 1) of_store.action.via.clear();
  return read.store != nullptr && is_fresh(system_, uses_, of_store) &&
         !may_get_fallback(step, &DataUse::value) &&
         std::ranges::none_of(own_hops(read, step), [&](const Hop& hop) {
           return may_be_skipped(hop) && (!hop.is_manifold || hop.has_fallback);
         });
}

bool Lineage::can_repeat(const DataUse& one, const DataUse& other) const {
  const auto claims_tick = [&](const DataUse& claim) {
    return claim.function == Function::create && mentions(claim.key, "{tick}") &&
           claim.precedes(one);
  };
  // Each node's run of a timer has an `{id}` of its own.
  const bool has_peers = one.timing == Timing::timer && one.origin->count > 1 &&
                         !mentions(one.key, "{id}") && std::ranges::none_of(uses_, claims_tick);
  const auto shared = std::span(one.path).first(one.shared_hops(other));
  return has_peers || !repeats_of(system_, {shared.begin(), shared.end()}).empty();
}

bool clears(const DataUse& use) {
  return use.function == Function::del ||
         (use.function == Function::put &&
          !mentions_any(use.value, {"{value}", "{result}", "{item}", kNewNumber}));
}

bool is_undo(const DataUse& use) { return std::ranges::any_of(use.path, &Hop::is_undo); }

// A `limit` on a key of one request filters its duplicates. Any other lets a later attempt pass.
bool is_check(const DataUse& use) {
  return use.function == Function::create || use.function == Function::cas || use.expected ||
         (use.action.limit && use.has_private_key()) ||
         (use.reads() && use.has_statement(transactions::Op::require));
}

bool is_isolated(const DataUse& use) {
  return !has_any_setting(*use.store, use.store->kind->descriptor.consistency.without_snapshots);
}

bool is_atomic_with(const DataUse& one, const DataUse& other) {
  return one.request == other.request && one.path.back().id == other.path.back().id;
}

bool happens_before(const DataUse& use, const DataUse& later) {
  return use.precedes(later) ||
         (use.path.size() < later.path.size() && own_hops(use, later).empty());
}

std::span<const Hop> own_hops(const DataUse& use, const DataUse& other) {
  return std::span(use.path).subspan(use.shared_hops(other));
}

bool mentions_any(std::string_view text, std::initializer_list<std::string_view> placeholders) {
  return std::ranges::any_of(placeholders,
                             [&](std::string_view name) { return mentions(text, name); });
}

bool follows_from(const std::string& text, const std::string& other) {
  return std::ranges::all_of(handlers::kPlaceholders, [&](std::string_view name) {
    return !mentions(text, name) || mentions(other, name);
  });
}

bool key_follows_from(const DataUse& use, const DataUse& other) {
  const bool share_handler = own_hops(use, other).size() <= 1 && own_hops(other, use).size() <= 1;
  const bool has_same_number = mentions(other.key, kNewNumber) && use.counter == other.counter;
  return follows_from(use.key, other.key) && (has_same_number || !mentions(use.key, kNewNumber)) &&
         (share_handler || !mentions_any(use.key, {"{second}", "{shard}"}));
}

std::string name_of_key(const DataUse& use) {
  if (use.function == Function::send) return "its message";
  return wording::group(strings::replace_all(use.key, "{item}", "*"));
}

std::string describe_overwrite(const DataUse& step) {
  if (step.function == Function::del) return "deletes " + name_of_key(step);
  return (clears(step) ? "resets " : "overwrites ") + name_of_key(step);
}

}  // namespace review
