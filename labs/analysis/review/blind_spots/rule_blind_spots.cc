#include "labs/analysis/review/blind_spots/rule_blind_spots.h"

#include <cmath>

#include "labs/analysis/review/wording.h"
#include "labs/engine/world/effects/initial_value.h"
#include "labs/text/strings.h"
#include "mechanisms/interfaces/store/access.h"

namespace review {
namespace {

using core::Function;
using Timing = DataUse::Timing;

// A limit for each user or each request does not bound a key that they share.
bool has_own_guard(const DataUse& use) {
  return std::ranges::any_of(use.guards, [&](const std::string& guard) {
    return std::ranges::all_of(handlers::kPlaceholders, [&](std::string_view placeholder) {
      return !mentions(guard, placeholder) || mentions(use.key, placeholder);
    });
  });
}

// A message comes again after a crash, but nothing resumes a request.
bool is_half_of_transfer(const DataUses& uses, const DataUse& half) {
  double balance = 0;
  bool has_other_half = false;
  for (const DataUse& use : uses) {
    if (use.request != half.request || use.function != Function::add ||
        use.timing == Timing::message || use.step.position == 0)
      continue;
    if (use.step == half.step) balance += use.amount();
    else has_other_half |= use.amount() * half.amount() < 0 && !use.is_volatile();
  }
  return balance != 0 && has_other_half;
}

// Another key bounds it, such as a stock, and some request fills that again without counting back.
bool has_refilled_guard(const DataUses& uses, const DataUse& use) {
  if (std::ranges::count(use.guards, use.key) > 0) return false;
  return std::ranges::any_of(uses, [&](const DataUse& refill) {
    const auto is_refilled = [&](const std::string& guard) {
      return can_be_same_key(guard, refill.key) &&
             (!mentions(guard, "{") || mentions(use.key, "{"));
    };
    const auto counts_back = [&](const DataUse& other) {
      return other.request == refill.request && other.writes() && other.meets(use);
    };
    return refill.writes() && refill.function != Function::create && !refill.is_guarded() &&
           refill.amount() > 0 && refill.has_same_store(use) &&
           std::ranges::any_of(use.guards, is_refilled) && std::ranges::none_of(uses, counts_back);
  });
}

// A write of another request to the same key or its guard, whose own check has stopped it in all runs. May be null.
const DataUse* untried_write(const DataUses& uses, const DataUse& use, const ActionCounts& counts) {
  for (const DataUse& other : uses) {
    const auto is_written = [&](const std::string& guard) {
      return can_be_same_key(guard, other.key);
    };
    if (other.writes() && other.request != use.request && other.has_same_store(use) &&
        (other.meets(use) || std::ranges::any_of(use.guards, is_written)) &&
        counts.reach_of({other.step.group, other.step.handler, other.step.position + 1}) == 0)
      return &other;
  }
  return nullptr;
}

// A timer cannot tell a new mark from an old one, so a message that comes again just then counts twice.
bool has_swept_guard(const DataUses& uses, const DataUse& use) {
  for (const DataUse& sweep : uses) {
    if (sweep.function != Function::del || sweep.timing != Timing::timer ||
        !sweep.has_same_store(use))
      continue;
    const std::string keys =
        sweep.action.each && sweep.source ? uses[*sweep.source].key + "{item}" : sweep.key;
    if (std::ranges::any_of(use.guards,
                            [&](const std::string& guard) { return can_be_same_key(guard, keys); }))
      return true;
  }
  return false;
}

// Its handler ends early once some stock is empty, which may take longer than any run.
bool draws_on_stock(const DataUses& uses, const DataUse& use) {
  return std::ranges::any_of(uses, [&](const DataUse& take) {
    return take.request == use.request && take.timing == use.timing && take.amount() < 0 &&
           std::ranges::count(use.guards, take.key) > 0;
  });
}

// A sum stays the same if a whole transfer is skipped, but not if only its second half is.
bool must_not_be_skipped(const DataUses& uses, const DataUse& use, const world::Rule& rule) {
  if (rule.type != world::Rule::Type::constant_sum) return rule.needs_final_values();
  return std::any_of(uses.data(), &use, [&](const DataUse& half) {
    return half.request == use.request && half.step != use.step && half.writes() &&
           can_be_same_key(strings::to_lower(half.key), rule.prefix + "{item}");
  });
}

// What the transaction of this step requires its key to have.
std::optional<double> least_required(const DataUse& use) {
  const std::vector<std::string>& words = use.action.arguments;
  const auto check = std::find(std::ranges::find(words, use.key), words.end(),
                               core::name_of(transactions::Op::require));
  double least = 0;
  return words.end() - check > 1 && core::parse(check[1], least) ? std::optional(least)
                                                                 : std::nullopt;
}

// The steps that add to one key may each draw on another stock. A search empties only the smallest.
bool has_too_much_stock(const DataUses& uses, const DataUse& use, const world::Rule& rule) {
  if (use.amount() < 0 || std::ranges::count(use.guards, use.key) > 0) return false;
  std::map<std::string, double> gains;  // By the key of the stock.
  for (const DataUse& gain : uses) {
    if (gain.function != Function::add || gain.amount() < 0 || !gain.meets(use)) continue;
    const auto has_quota = [&](const DataUse& other) {
      return other.request == gain.request && other.action.limit;
    };
    if (std::ranges::any_of(uses, has_quota)) continue;
    std::optional<std::pair<double, std::string>> tightest;
    for (const DataUse& take : uses) {
      double stock = 0;
      if (take.request != gain.request || take.amount() >= 0 || take.store == nullptr ||
          std::ranges::count(gain.guards, take.key) == 0 ||
          !core::parse(initial_value(*take.store, take.key).value_or(""), stock))
        continue;
      const std::pair own(
          std::floor((stock - least_required(take).value_or(stock)) / -take.amount() + 1) *
              gain.amount(),
          take.key);
      tightest = std::min(tightest.value_or(own), own);
    }
    if (tightest) gains[tightest->second] = std::max(gains[tightest->second], tightest->first);
  }
  double total = 0;
  for (const auto& [key, gain] : gains) total += gain;
  return total > static_cast<double>(rule.amount);
}

// Once another step may have taken a key to its bound, it is no help that this one runs only once.
bool shares_room_unchecked(const DataUses& uses, const DataUse& use) {
  const auto has_quota = [&](const DataUse& other) {
    return other.request == use.request && other.action.limit;
  };
  const bool has_own_room =
      use.amount() > 0 && (draws_on_stock(uses, use) || std::ranges::any_of(uses, has_quota));
  return !has_own_room && std::ranges::count(use.guards, use.key) == 0 &&
         std::ranges::any_of(uses, [&](const DataUse& other) {
           return other.function == Function::add && other.amount() * use.amount() > 0 &&
                  other.step != use.step && other.step.position > 0 && other.meets(use) &&
                  other.guards != use.guards;
         });
}

// A search may never get that key near its bound.
bool has_loose_guard(const DataUses& uses, const DataUse& use, const world::Rule& rule) {
  const auto bound = static_cast<double>(rule.amount);
  // Another key may be what bounds it, as the stock does for the number that are sold.
  if (use.amount() > 0 ? std::ranges::count(use.guards, use.key) < std::ssize(use.guards)
                       : std::ranges::count(use.guards, use.key) == 0)
    return false;
  if (use.action.limit) return use.amount() < 0 || static_cast<double>(*use.action.limit) > bound;
  // An earlier step has checked that key, but only for its own change.
  if (!use.is_in_transaction()) return !use.action.is_conditional();
  const std::optional<double> least = least_required(use);
  if (!least)
    return std::any_of(uses.data(), &use, [&](const DataUse& earlier) {
      return earlier.request == use.request && earlier.step != use.step && earlier.key == use.key &&
             least_required(earlier);
    });
  double change = 0;
  for (const DataUse& other : uses)
    if (other.request == use.request && other.step == use.step && other.key == use.key &&
        other.function == Function::add)
      change += other.amount();
  return use.amount() > 0 || *least + change < bound;
}

// A run checks each cell by itself. Together they keep the bound only if each keeps to its share.
bool cells_exceed_bound(const DataUses& uses, const DataUse& use, world::Rule rule) {
  if (rule.type != world::Rule::Type::at_most || use.is_volatile() || use.store->cells < 2 ||
      use.amount() < 0 || mentions(use.key, "{key}") || use.has_new_keys())
    return false;
  rule.amount /= static_cast<std::int64_t>(use.store->cells);
  return has_too_much_stock(uses, use, rule) || has_loose_guard(uses, use, rule);
}

}  // namespace

std::optional<BlindSpot> rule_blind_spot(const world::System& system, const world::Rule& rule,
                                         const ActionCounts& counts) {
  const DataUses uses = trace_data(system);
  for (const DataUse& use : uses) {
    if (!use.writes() || use.step.position == 0 ||
        !can_be_same_key(strings::to_lower(use.key), rule.prefix + "{item}"))
      continue;
    // A few requests are still open when their node crashes.
    if (rule.needs_final_values() &&
        counts.reach_of({use.step.group, use.step.handler, use.step.position + 1}) < 0.005)
      return spot_at(use, "has hardly ever got to change " + wording::group(use.key),
                     "Give the store initial data that passes its check.");
    if (use.is_volatile() && use.function == Function::add)
      return spot_at(use,
                     "counts in " + wording::group(use.action.group) + ", where no rule is checked",
                     "Count in a store.");
    if (cells_exceed_bound(uses, use, rule))
      return spot_at(use, "counts " + wording::group(use.key) + " separately in each cell",
                     "Count it in a store that all cells share.");
    if (rule.needs_final_values() && use.action.fallback && !use.is_volatile())
      return spot_at(
          use,
          "reports success even if its write to " + wording::group(use.action.group) + " fails",
          "Remove its `or`.");
    if (rule.type == world::Rule::Type::constant_sum && !use.is_in_transaction() &&
        use.timing == Timing::timer)
      return spot_at(use, "has a timer that can crash between its changes",
                     "Make them in one transaction.");
    if (rule.type == world::Rule::Type::constant_sum && is_half_of_transfer(uses, use))
      return spot_at(use, "can crash between the two halves of a transfer",
                     "Make them in one transaction.");
    if (use.timing == Timing::message && draws_on_stock(uses, use) &&
        must_not_be_skipped(uses, use, rule))
      return spot_at(use, "skips a message once its stock runs out",
                     "Check the stock before the user gets an answer.");
    if (rule.needs_final_values() && use.timing == Timing::message && has_swept_guard(uses, use))
      return spot_at(use, "relies on a mark that a timer may delete before its message comes again",
                     "Keep the marks.");
    if (!rule.needs_final_values() && use.function == Function::add && mentions(use.value, "{") &&
        !use.action.limit && (least_required(use) || !has_own_guard(use)))
      return spot_at(use,
                     "changes " + wording::group(use.key) + " by an amount that no check covers",
                     "Let its transaction `require` that amount.");
    if (!rule.needs_final_values() && use.stores_count())
      return spot_at(use, "copies a counter to " + wording::group(use.key) + " without any check",
                     "Use a transaction with `require`.");
    const bool nears_bound = use.function == Function::add && use.amount() != 0 &&
                             !use.has_new_keys() &&
                             (use.amount() > 0) == (rule.type == world::Rule::Type::at_most);
    if (!rule.needs_final_values() && nears_bound &&
        (!has_own_guard(use) || shares_room_unchecked(uses, use)))
      return spot_at(use,
                     "changes " + wording::group(use.key) + " without any check in the same step",
                     "Use a transaction with `require`.");
    if (!rule.needs_final_values() && nears_bound &&
        (has_loose_guard(uses, use, rule) || has_refilled_guard(uses, use) ||
         has_too_much_stock(uses, use, rule)))
      return spot_at(use, "has a check that lets " + wording::group(use.key) + " pass the bound",
                     "Make that check stricter.");
    if (const DataUse* const untried = untried_write(uses, use, counts))
      return spot_at(*untried, "has never got to change " + wording::group(untried->key),
                     "Give the store initial data that passes its check.");
  }
  return std::nullopt;
}

}  // namespace review
