#include "labs/analysis/review/proofs/stocks.h"

#include "labs/analysis/review/blind_spots/untried_cases.h"
#include "labs/analysis/review/runs/inflows.h"
#include "labs/engine/world/effects/initial_value.h"
#include "labs/text/strings.h"

namespace review {
namespace {

struct Write {
  std::size_t index;  // Of its step.
  const AtomicStep& step;
  const KeyChange& change;
};

std::vector<Write> writes_to(const AtomicSteps& steps, const StoredKey& key) {
  std::vector<Write> writes;
  for (std::size_t i = 0; i < steps.size(); ++i)
    for (const KeyChange& change : steps[i].changes)
      if (change.writes() && change.key.overlaps(key)) writes.push_back({i, steps[i], change});
  return writes;
}

// An absent key has an empty one.
std::vector<std::string> initial_values(const AtomicStep& step, const KeyChange& change) {
  const world::Group& store = *step.use.store;
  const std::string& pattern = change.key.pattern;
  if (!mentions(pattern, "{")) return {initial_value(store, pattern).value_or("")};
  std::vector<std::string> values;
  if (pattern != "{key}" ||
      variants_of(pattern, *step.use.origin) > static_cast<double>(store.preload))
    values.emplace_back();
  for (const auto& [example, others] : {std::pair{"k0", "{key}"}, {"a1", "a{user}"}})
    if (const auto value = initial_value(store, example); value && can_be_same_key(pattern, others))
      values.push_back(*value);
  for (const std::string& key : unusual_keys_of(*step.use.origin))
    if (const auto value = initial_value(store, strings::replace_all(pattern, "{key}", key)))
      values.push_back(*value);
  return values;
}

// Another pattern may mean the same key or another one. So its writes may fill the stock, and need not take.
void add_take(const Write& write, double take, Stock& stock) {
  if (write.change.key == stock.key) stock.takes[write.index] += take;
  else if (take < 0) stock.takes[write.index] = -kCountless;
}

std::optional<Stock> number_with_floor(const AtomicSteps& steps, Stock stock) {
  const std::vector<Write> writes = writes_to(steps, stock.key);
  double floor = kCountless, highest = -kCountless;
  for (const auto& [index, step, change] : writes) {
    if (change.key == stock.key) highest = std::max(highest, initial_extreme(step, change, 1));
    if (const auto added = change.added.number(); !change.replacement && added > 0) continue;
    const std::optional<double> lowest = extreme_after(step, change, -1);
    if (!lowest) return std::nullopt;
    floor = std::min(floor, *lowest);
  }
  stock.initial = std::max(0.0, highest - floor);
  for (const Write& write : writes) {
    const std::optional<Amount> difference = write.change.difference();
    const double refill = extreme_after(write.step, write.change, 1).value_or(kCountless) - floor;
    add_take(write, -(difference ? difference->number() : std::nullopt).value_or(refill), stock);
  }
  return stock;
}

// The step that goes on only if this `add` has counted no further than some number, and that number.
std::optional<std::pair<std::size_t, double>> check_of_count(const AtomicSteps& steps,
                                                             const Write& add, double direction) {
  const handlers::Action& own = add.step.use.action;
  if (add.step.use.is_in_transaction()) return std::nullopt;
  if (own.limit && direction > 0) return std::pair(add.index, static_cast<double>(*own.limit));
  if (add.index + 1 == steps.size() || !add.step.is_final()) return std::nullopt;
  const AtomicStep& next = steps[add.index + 1];
  const std::size_t hops = add.step.use.path.size();
  if (!add.step.always_precedes(next) || next.use.path.size() != hops ||
      add.step.shared_hops(next) + 1 != hops || std::ranges::count(next.repeats, hops) > 0)
    return std::nullopt;
  const handlers::Action& check = next.use.action;
  if (check.up_to && direction > 0)
    return std::pair(add.index + 1, static_cast<double>(*check.up_to));
  if (check.above && direction < 0)
    return std::pair(add.index + 1, static_cast<double>(*check.above) + 1);
  return std::nullopt;
}

// Each number is given out once, as long as the counter only ever moves one way.
Stock numbers_of_counter(const AtomicSteps& steps, Stock stock, double direction) {
  for (const Write& write : writes_to(steps, stock.key)) {
    const double added = direction * write.change.added.number().value_or(-direction);
    const auto check = check_of_count(steps, write, direction);
    if (write.change.replacement || added < 0) {
      stock.takes[write.index] = -kCountless;
    } else if (check && write.change.key == stock.key) {
      stock.takes[check->first] += added;
      const double first = initial_extreme(write.step, write.change, -direction);
      stock.initial = std::max(stock.initial, direction * (check->second - first));
    }
  }
  return stock;
}

Stock value_to_replace(const AtomicSteps& steps, Stock stock, const std::string& value) {
  for (const Write& write : writes_to(steps, stock.key)) {
    if (std::ranges::count(initial_values(write.step, write.change), value) > 0) stock.initial = 1;
    const bool takes = write.change.expected == value, returns = can_become(write.change, value);
    add_take(write, takes - returns, stock);
  }
  return stock;
}

}  // namespace

std::vector<Stock> find_stocks(const AtomicSteps& steps) {
  std::map<StoredKey, const world::Group*> keys;
  std::set<std::pair<StoredKey, std::string>> expectations;
  for (const AtomicStep& step : steps)
    for (const KeyChange& change : step.changes) {
      if (change.writes()) keys.emplace(change.key, step.use.store);
      if (change.writes() && change.expected && !mentions(*change.expected, "{"))
        expectations.emplace(change.key, *change.expected);
    }
  std::vector<Stock> stocks;
  for (const auto& [key, store] : keys) {
    if (const auto stock = number_with_floor(steps, {key, store})) stocks.push_back(*stock);
    for (const double direction : {1.0, -1.0})
      stocks.push_back(numbers_of_counter(steps, {key, store}, direction));
  }
  for (const auto& [key, value] : expectations)
    stocks.push_back(value_to_replace(steps, {key, keys.at(key)}, value));
  std::erase_if(stocks, [](const Stock& stock) {
    return std::ranges::none_of(stock.takes, [](const auto& take) { return take.second > 0; });
  });
  return stocks;
}

double initial_extreme(const AtomicStep& step, const KeyChange& change, double direction) {
  double furthest = -kCountless;
  for (const std::string& value : initial_values(step, change))
    furthest = std::max(furthest, direction * number_in(value).value_or(0));
  return direction * furthest;
}

std::optional<double> extreme_after(const AtomicStep& step, const KeyChange& change,
                                    double direction) {
  std::optional<double> before;
  const handlers::Action& action = step.use.action;
  const std::optional<std::string>& known =
      change.replacement ? change.replacement : change.expected;
  if (known == "{result}" || known == kNewNumber) {
    if (has_one_result(action) && (direction > 0 ? action.up_to : action.above))
      before = static_cast<double>(direction > 0 ? *action.up_to : *action.above + 1);
  } else if (known) {
    before = number_in(*known);
  } else if (direction < 0) {
    before = change.required;
  }
  if (!before) return std::nullopt;
  for (const KeyChange& other : step.changes) {
    if (!other.key.overlaps(change.key)) continue;
    const std::optional<double> added = other.added.number();
    if (!added || (&other != &change && other.replacement)) return std::nullopt;
    if (&other == &change || direction * *added > 0) *before += *added;
  }
  return before;
}

}  // namespace review
