#include "labs/analysis/review/proofs/atomic_steps.h"

#include "labs/analysis/review/blind_spots/failovers.h"
#include "labs/analysis/review/proofs/lineage.h"
#include "labs/analysis/review/runs/repeats.h"
#include "labs/text/strings.h"
#include "mechanisms/interfaces/store/access.h"

namespace review {
namespace {

using core::Function;
using transactions::Op;

constexpr char kAnyValue[] = "{item}";

bool keeps_values(const world::Group* group) {
  return group != nullptr && (group->kind->has_local_store ||
                              group->kind->descriptor.operations.contains(Function::statements));
}

std::size_t count_checks(const DataUse& use) {
  std::size_t checks = use.action.limit.has_value();
  if (!use.is_in_transaction())
    return checks + (use.function == Function::create || use.function == Function::cas ||
                     use.expected || use.required || use.action.fenced);
  for (const Op check : {Op::expect, Op::require, Op::rollback})
    checks += std::ranges::count(use.action.arguments, core::name_of(check));
  return checks;
}

// Two steps that both add `{result}` may have read different values. So such an amount is named after its step.
Amount amount_of(const DataUse& use) {
  if (!mentions(without_placeholders(use.value, kOfRequest), "{")) return Amount(use.value);
  const std::string own = "@" + std::to_string(use.path.back().id);
  return Amount(use.value + own + (has_one_result(use.action) ? "" : use.key));
}

void add_statement(const DataUse& use, const StoredKey& key, std::vector<KeyChange>& changes) {
  const auto known = std::ranges::find(changes, key, &KeyChange::key);
  KeyChange& change = known != changes.end() ? *known : changes.emplace_back(KeyChange{key});
  const bool is_written = std::ranges::any_of(
      changes, [&](const KeyChange& other) { return other.writes() && other.key.overlaps(key); });
  if (use.reads()) {
    // What a transaction reads after its own write says nothing about the value before it.
    if (is_written) return;
    if (use.expected) change.expected = use.expected;
    if (use.required) change.required = number_in(*use.required);
  } else if (use.function == Function::add) {
    // `change` adds to the value that was read, and so it overwrites an earlier `add` or `put`.
    const bool overwrites =
        use.has_statement(Op::change) && (use.has_statement(Op::add) || use.has_statement(Op::put));
    if (overwrites && is_written) change.replacement = kAnyValue;
    change.added += amount_of(use);
  } else {
    if (use.function == Function::create) change.expected = "";
    const bool is_plain = use.function == Function::put || use.function == Function::create;
    change.replacement = use.function == Function::del ? "" : is_plain ? use.value : kAnyValue;
    change.added = {};
  }
}

// If two patterns of a transaction turn out to be the same key, then the order of their statements matters.
void blur_overlapping_writes(std::vector<KeyChange>& changes) {
  for (KeyChange& change : changes)
    for (const KeyChange& other : changes)
      if (&other != &change && change.replacement && other.key.overlaps(change.key))
        change.replacement = kAnyValue;
}

void add_steps(const world::System& system, AtomicSteps& steps) {
  const std::size_t first_request = steps.empty() ? 0 : steps.back().request + 1;
  const Lineage lineage(system);
  std::map<std::size_t, std::size_t> indexes;  // By the step's own hop.
  for (const DataUse& use : lineage.uses()) {
    const auto [index, is_new] = indexes.emplace(use.path.back().id, steps.size());
    if (is_new)
      steps.push_back({.use = use,
                       .request = first_request + use.request,
                       .checks = count_checks(use),
                       .repeats = repeats_of(system, use.path),
                       .loss_on_the_way = loss_on_the_way(system, use),
                       .lost_cause = message_of_discarded_write(lineage.uses(), use)});
    if (!keeps_values(use.store) || !(use.writes() || use.function == Function::get)) continue;
    add_statement(use, {use.store->name, use.key}, steps[index->second].changes);
  }
  for (AtomicStep& step : steps) blur_overlapping_writes(step.changes);
}

}  // namespace

Amount::Amount(std::string_view text) {
  const bool is_negative = text.starts_with('-');
  const std::string rest(text.substr(is_negative));
  const std::optional<double> known = number_in(rest);
  if (known != 0) factors_[known ? "" : rest] = (is_negative ? -1 : 1) * known.value_or(1);
}

Amount& Amount::operator+=(const Amount& other) {
  for (const auto& [placeholder, factor] : other.factors_) factors_[placeholder] += factor;
  std::erase_if(factors_, [](const auto& entry) { return entry.second == 0; });
  return *this;
}

Amount Amount::operator-() const {
  Amount opposite = *this;
  for (auto& [placeholder, factor] : opposite.factors_) factor = -factor;
  return opposite;
}

std::optional<double> Amount::number() const {
  if (factors_.size() > factors_.count("")) return std::nullopt;
  return factors_.empty() ? 0 : factors_.at("");
}

std::optional<Amount> KeyChange::difference() const {
  if (!replacement) return added;
  if (!expected) return std::nullopt;
  Amount total = added;
  total += Amount(*replacement);
  total += -Amount(*expected);
  return total;
}

bool AtomicStep::is_of_handler() const {
  return std::ranges::any_of(use.path, [](const Hop& hop) { return hop.is_of_handler; });
}

bool AtomicStep::is_final() const {
  return use.store != nullptr && guarantees(*use.store, core::Property::linearizable) &&
         guarantees(*use.store, core::Property::durable) && !loss_in_buffers(use);
}

std::size_t AtomicStep::shared_hops(const AtomicStep& other) const {
  return request == other.request ? use.shared_hops(other.use) : 0;
}

bool AtomicStep::precedes(const AtomicStep& later) const {
  return request == later.request && use.precedes(later.use);
}

bool AtomicStep::always_precedes(const AtomicStep& later) const {
  return precedes(later) &&
         std::ranges::none_of(std::span(use.path).subspan(shared_hops(later)), &Hop::is_optional);
}

AtomicSteps atomic_steps(const std::vector<const world::System*>& versions) {
  AtomicSteps steps;
  for (const world::System* const system : versions) add_steps(*system, steps);
  return steps;
}

bool may_cover(const world::Rule& rule, const std::string& pattern) {
  return can_be_same_key(strings::to_lower(pattern), rule.prefix + "{item}");
}

std::vector<const KeyChange*> changes_under(const world::Rule& rule, const AtomicStep& step) {
  std::vector<const KeyChange*> covered;
  for (const KeyChange& change : step.changes)
    if (change.writes() && may_cover(rule, change.key.pattern)) covered.push_back(&change);
  return covered;
}

std::optional<double> number_in(const std::string& value) {
  std::int64_t number = 0;
  if (!value.empty() && !core::parse(value, number)) return std::nullopt;
  return static_cast<double>(number);
}

bool has_one_result(const handlers::Action& action) {
  return action.arguments.size() > 1 &&
         std::ranges::none_of(action.arguments,
                              [](const std::string& word) { return mentions(word, "{value}"); }) &&
         std::ranges::any_of(action.arguments,
                             [](const std::string& word) { return mentions(word, "{result}"); });
}

bool can_become(const KeyChange& change, const std::string& value) {
  if (!change.added.is_zero()) return !value.empty() && number_in(value);
  if (!change.replacement) return false;
  const std::string& written = *change.replacement;
  if (!value.empty()) return written == value || mentions(written, "{");
  return may_be_empty(written);
}

std::string without_placeholders(std::string pattern, std::span<const std::string_view> names) {
  for (const std::string_view name : names) pattern = strings::replace_all(pattern, name, "");
  return pattern;
}

const KeyChange* mark_of(const AtomicStep& step) {
  for (const KeyChange& change : step.changes)
    if (change.expected == "" && change.writes() && !can_become(change, "") &&
        mentions(change.key.pattern, "{id}") &&
        !mentions(without_placeholders(change.key.pattern, kOfRequest), "{"))
      return &change;
  return nullptr;
}

bool is_permanent(const AtomicSteps& steps, const KeyChange& mark) {
  for (const AtomicStep& step : steps)
    for (const KeyChange& change : step.changes)
      if (change.key.overlaps(mark.key) && can_become(change, "")) return false;
  return true;
}

bool happens_at_most_once(const AtomicSteps& steps, const AtomicStep& step) {
  const KeyChange* const mark = mark_of(step);
  return step.repeats.empty() || (mark != nullptr && is_permanent(steps, *mark));
}

}  // namespace review
