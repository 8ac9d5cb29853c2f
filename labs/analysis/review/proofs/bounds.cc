#include "labs/analysis/review/proofs/bounds.h"

#include <cmath>

#include "labs/analysis/review/proofs/stocks.h"
#include "labs/analysis/review/runs/inflows.h"
#include "labs/analysis/review/wording.h"

namespace review {
namespace {

constexpr double kRounding = 1e-9;

double direction_of(const world::Rule& rule) {
  return rule.type == world::Rule::Type::at_most ? 1 : -1;
}

// The proof for one pattern of keys. It follows a single one of those keys, with the requests that change it.
// All values are multiplied by the direction, so that the bound is an upper one.
class BoundProof {
 public:
  BoundProof(const AtomicSteps& steps, const world::Rule& rule, StoredKey key)
      : steps_(steps),
        direction_(direction_of(rule)),
        bound_(direction_ * static_cast<double>(rule.amount)),
        key_(std::move(key)),
        gains_(steps.size()) {
    for (const std::string_view placeholder : kOfRequest)
      if (mentions(key_.pattern, placeholder)) placeholders_.push_back(placeholder);
    add_gains();
    for (Stock& stock : find_stocks(steps)) add_stock(std::move(stock));
  }

  std::optional<BlindSpot> find_gap() {
    // Prices only rise, and they go on rising if stocks refill each other at a profit.
    for (std::size_t round = 0; const std::optional<Debt> debt = find_debt(); ++round)
      if (round > 10 * steps_.size() || !raise_price(*debt)) return explain(*debt);
    if (extreme() <= bound_) return std::nullopt;
    const std::string name = wording::group(key_.pattern);
    if (cells_ > 1)
      return spot_at(writer_->use, "counts " + name + " separately in each cell",
                     "Count it in a store that all cells share.");
    return spot_at(writer_->use,
                   "has checks that may let " + name + " reach " +
                       std::to_string(std::llround(direction_ * extreme())),
                   "Make those checks stricter.");
  }

  // How far the key can get, once no debt is left.
  double extreme() const {
    double potential = start_;
    for (const Account& account : accounts_)
      if (account.price > 0) potential += account.price * account.total;
    return std::floor(potential + kRounding);
  }
  const AtomicStep& writer() const { return *writer_; }

 private:
  // A stock as far as it can pay for this key.
  struct Account {
    Stock stock;
    double total = 0;  // At the start, in all the keys that those requests can draw on.
    double price = 0;
  };
  // How much a request may have raised the potential once it has taken that step.
  struct Debt {
    std::size_t step = 0;
    std::size_t scope = 0;  // The hops that lead to the part of the request that is repeated, or 0.
    double amount = 0;
  };

  void add_gains() {
    bool is_only_added_to = !mentions(without_placeholders(key_.pattern, placeholders_), "{");
    for (std::size_t i = 0; i < steps_.size(); ++i)
      for (const KeyChange& change : steps_[i].changes) {
        if (!change.writes() || !change.key.overlaps(key_)) continue;
        const bool is_same = change.key == key_;
        const std::optional<double> added =
            change.replacement ? std::nullopt : change.added.number();
        const double gain = added ? direction_ * *added : kCountless;
        const std::optional<double> settled = extreme_after(steps_[i], change, direction_);
        if (is_same) note_writer(steps_[i], change, settled ? -kCountless : std::min(gain, 0.0));
        if (gain > 0 && settled) start_ = std::max(start_, direction_ * *settled);
        else if (is_same || gain > 0) gains_[i] += is_same ? gain : kCountless;
        is_only_added_to &= !(gain > 0 && settled);
      }
    if (!is_only_added_to)
      for (double& gain : gains_) gain = std::max(gain, 0.0);
    if (start_ > 0) start_ *= cells_;
  }

  // A key counts only from its first change. `gain` is what that adds to its initial value for free.
  void note_writer(const AtomicStep& step, const KeyChange& change, double gain) {
    if (writer_ == nullptr || gain == 0) writer_ = &step;
    start_ = std::max(start_, direction_ * initial_extreme(step, change, direction_) + gain);
    // The users mean all cells together, unless each key has only one of them.
    if (!has_one_cell(key_) && !mentions(key_.pattern, "{id}"))
      cells_ = static_cast<double>(step.use.store->cells);
  }

  bool has_one_cell(const StoredKey& key) const {
    std::set<std::string> parts;
    for (const AtomicStep& step : steps_)
      for (const KeyChange& change : step.changes)
        if (change.key.overlaps(key))
          parts.insert(part_for_cell(change.key.pattern, step.use.cell_key));
    return parts.size() <= 1 && !parts.contains("");
  }

  void add_stock(Stock stock) {
    const std::string rest = without_placeholders(stock.key.pattern, placeholders_);
    double keys = has_one_cell(stock.key) ? 1 : static_cast<double>(stock.store->cells);
    if (mentions(without_placeholders(rest, std::array{std::string_view("{key}")}), "{"))
      keys = kCountless;
    else if (mentions(rest, "{key}")) keys *= count_users_keys();
    // The requests for other keys draw on it too, and what they put back is paid for by nothing here.
    const bool is_shared = std::ranges::any_of(placeholders_, [&](std::string_view placeholder) {
      return !mentions(stock.key.pattern, placeholder);
    });
    for (auto& [step, take] : stock.takes)
      if (is_shared && take < 0) take = -kCountless;
    const double total = stock.initial > 0 ? stock.initial * keys : 0;
    if (total < kCountless) accounts_.push_back({std::move(stock), total});
  }

  double count_users_keys() const {
    std::set<const world::Group*> users;
    for (const AtomicStep& step : steps_)
      if (is_users(*step.use.origin)) users.insert(step.use.origin);
    return std::max(1.0, count_keys(users));
  }

  // Whether that step has passed its checks for good by the time of the debt. A `limit` is checked only after
  // its counter has changed.
  bool has_paid(std::size_t step, const Debt& debt) const {
    const AtomicStep &payment = steps_[step], &debtor = steps_[debt.step];
    const bool leads_there = payment.shared_hops(debtor) == payment.use.path.size();
    if (step == debt.step) return !payment.use.action.limit;
    // A message of the outbox is committed with that change.
    if (payment.use.action.limit && payment.precedes(debtor))
      if (const Hop& next = debtor.use.path[payment.shared_hops(debtor)];
          !next.is_awaited && next.step == payment.use.path.back().step + 1)
        return false;
    return (leads_there || payment.always_precedes(debtor)) &&
           (payment.changes.empty() || (payment.is_final() && !debtor.lost_cause));
  }

  // Those of the same request, up to the debt's own, that lie within its scope.
  std::vector<std::size_t> steps_in_scope(const Debt& debt) const {
    std::vector<std::size_t> indexes;
    for (std::size_t i = 0; i <= debt.step; ++i)
      if (steps_[i].request == steps_[debt.step].request &&
          steps_[i].shared_hops(steps_[debt.step]) >= debt.scope)
        indexes.push_back(i);
    return indexes;
  }

  // What that step has done to the potential by the time of the debt.
  double effect_of(std::size_t step, const Debt& debt) const {
    const bool may_have_taken_nothing = steps_[step].use.action.limit && !has_paid(step, debt);
    double effect = gains_[step];
    for (const Account& account : accounts_)
      if (const auto take = account.stock.takes.find(step);
          account.price > 0 && take != account.stock.takes.end() &&
          !(may_have_taken_nothing && take->second > 0))
        effect -= account.price * take->second;
    return effect;
  }

  // A repeated part must pay for itself, except for the steps that a mark keeps from happening again.
  double amount_of(const Debt& debt) const {
    double sum = 0;
    for (const std::size_t step : steps_in_scope(debt)) {
      const double effect = effect_of(step, debt);
      if (effect > 0 ? debt.scope == 0 || !happens_at_most_once(steps_, steps_[step])
                     : effect < 0 && has_paid(step, debt))
        sum += effect;
    }
    return sum;
  }

  std::optional<Debt> find_debt() const {
    for (std::size_t step = 0; step < steps_.size(); ++step) {
      if (effect_of(step, {.step = step}) <= 0) continue;
      std::vector<std::size_t> scopes = steps_[step].repeats;
      scopes.insert(scopes.begin(), 0);
      for (const std::size_t scope : scopes) {
        Debt debt{.step = step, .scope = scope};
        debt.amount = amount_of(debt);
        if (debt.amount > kRounding) return debt;
      }
    }
    return std::nullopt;
  }

  // Any prices that leave no debt make a proof. This takes the stock that adds least to the potential, and
  // one that is refilled without limit only if there is no other.
  bool raise_price(const Debt& debt) {
    Account* cheapest = nullptr;
    std::pair<bool, double> least_cost;
    double best_raise = 0;
    for (Account& account : accounts_) {
      const std::map<std::size_t, double>& takes = account.stock.takes;
      double taken = 0;
      for (const std::size_t step : steps_in_scope(debt))
        if (takes.contains(step) && (takes.at(step) < 0 || has_paid(step, debt)))
          taken += takes.at(step);
      if (taken <= 0 || debt.amount == kCountless) continue;
      const auto is_unlimited = [](const auto& take) { return take.second == -kCountless; };
      const std::pair cost(std::ranges::any_of(takes, is_unlimited), account.total / taken);
      if (cheapest != nullptr && cost >= least_cost) continue;
      cheapest = &account;
      least_cost = cost;
      best_raise = debt.amount / taken;
    }
    if (cheapest != nullptr) cheapest->price += best_raise;
    return cheapest != nullptr;
  }

  BlindSpot explain(const Debt& debt) const {
    const DataUse& use = steps_[debt.step].use;
    const std::string name = wording::group(key_.pattern);
    for (const Account& account : accounts_)
      if (const auto take = account.stock.takes.find(debt.step);
          account.price > 0 && take != account.stock.takes.end() && take->second < 0)
        return spot_at(use,
                       "can refill " + wording::group(account.stock.key.pattern) +
                           " again and again, and only that key limits " + name,
                       "Refill it only in a transaction that takes as much from " + name + ".");
    if (debt.amount == kCountless)
      return spot_at(use, "changes " + name + " by an amount that no check covers",
                     "Use a transaction with `require` and a fixed amount.");
    if (debt.scope > 0)
      return spot_at(use,
                     "changes " + name +
                         " again without a check if a call is retried or a message comes twice",
                     "Check and change it in one transaction.");
    return spot_at(use, "changes " + name + " without any check in the same step that limits it",
                   "Use a transaction with `require`. A lock is not enough, since its holder may "
                   "pause and lose it.");
  }

  const AtomicSteps& steps_;
  const double direction_, bound_;
  const StoredKey key_;
  std::vector<std::string_view> placeholders_;  // Those of the request that choose the key.
  std::vector<double> gains_;                   // By step: what it adds without a check of the key.
  double start_ = -kCountless;                  // The most that the key has without those gains.
  double cells_ = 1;                            // That each have a copy of the key.
  const AtomicStep* writer_ = nullptr;          // If possible, one that moves it toward the bound.
  std::vector<Account> accounts_;
};

// Whenever the other step happens, so does this one: it has come first, or nothing stops it once their paths part.
bool accompanies(const AtomicSteps& steps, const AtomicStep& step, const AtomicStep& other) {
  const std::size_t fork = step.shared_hops(other);
  const auto may_stop_it = [&](const AtomicStep& check) {
    return check.checks > 0 && check.shared_hops(step) > fork &&
           (&check == &step || check.precedes(step));
  };
  return step.request == other.request &&
         (fork == step.use.path.size() || step.always_precedes(other) ||
          (std::ranges::none_of(std::span(step.use.path).subspan(fork), &Hop::is_optional) &&
           std::ranges::none_of(steps, may_stop_it)));
}

// Otherwise one is a copy of the other.
bool count_apart(const AtomicSteps& steps, const AtomicStep& one, const AtomicStep& other) {
  return !accompanies(steps, one, other) && !accompanies(steps, other, one);
}

// Such a bound holds whatever happens. Its author more likely means the number of those rows.
std::optional<BlindSpot> rows_that_count_nothing(const AtomicSteps& steps,
                                                 const world::Rule& rule) {
  std::optional<BlindSpot> spot;
  for (const AtomicStep& step : steps)
    for (const KeyChange* const change : changes_under(rule, step)) {
      if (!change->added.is_zero() || mentions(change->replacement.value_or(""), "{"))
        return std::nullopt;
      if (change->replacement && mentions(change->key.pattern, "{"))
        spot =
            spot_at(step.use,
                    "only sets " + wording::group(change->key.pattern) +
                        " to a constant, and the rule does not limit how many such keys there are",
                    "Count them in one key, in the same transaction.");
    }
  return spot;
}

}  // namespace

std::optional<BlindSpot> gap_in_bound(const AtomicSteps& steps, const world::Rule& rule) {
  std::set<StoredKey> keys;
  for (const AtomicStep& step : steps)
    for (const KeyChange* const change : changes_under(rule, step)) keys.insert(change->key);
  struct Count {
    StoredKey key;
    const AtomicStep* writer;
    double most;
  };
  std::vector<Count> counts;
  const double direction = direction_of(rule);
  for (const StoredKey& key : keys) {
    BoundProof proof(steps, rule, key);
    if (auto gap = proof.find_gap()) return gap;
    if (proof.extreme() <= 0 || mentions(key.pattern, "{id}")) continue;
    std::map<std::string, double> elsewhere;  // By store.
    for (const Count& other : counts)
      if (other.key.store != key.store && can_be_same_key(other.key.pattern, key.pattern) &&
          count_apart(steps, *other.writer, proof.writer()))
        elsewhere[other.key.store] = std::max(elsewhere[other.key.store], other.most);
    double total = proof.extreme();
    for (const auto& [store, most] : elsewhere) total += most;
    if (total > direction * static_cast<double>(rule.amount))
      return spot_at(proof.writer().use,
                     "counts " + wording::group(key.pattern) + " in " + wording::group(key.store) +
                         " apart from " + wording::group(elsewhere.begin()->first) +
                         ", and together they may reach " +
                         std::to_string(std::llround(direction * total)),
                     "Count it in one store, or give each its share.");
    counts.push_back({key, &proof.writer(), proof.extreme()});
  }
  return rule.type == world::Rule::Type::at_most ? rows_that_count_nothing(steps, rule)
                                                 : std::nullopt;
}

}  // namespace review
