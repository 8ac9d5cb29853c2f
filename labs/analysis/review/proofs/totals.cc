#include "labs/analysis/review/proofs/totals.h"

#include "labs/analysis/review/wording.h"
#include "labs/text/strings.h"

namespace review {
namespace {

// Such as `put paid:{id} 1`. A second attempt changes nothing.
bool is_own_row(const AtomicSteps& steps, const AtomicStep& step, const KeyChange& change) {
  const std::string& pattern = change.key.pattern;
  if (!change.replacement || !mentions(pattern, "{id}") ||
      mentions(without_placeholders(pattern + *change.replacement, kOfRequest), "{"))
    return false;
  for (const AtomicStep& other : steps)
    for (const KeyChange& rival : other.changes)
      if (&rival != &change && rival.writes() && rival.key.overlaps(change.key) &&
          (other.request == step.request || !mentions(rival.key.pattern, "{id}")))
        return false;
  return true;
}

// The only check that a message may fail is that of its own mark, since its work is then done.
bool can_decline(const AtomicSteps& steps, const AtomicStep& step) {
  const KeyChange* const mark = mark_of(step);
  return step.checks > (mark != nullptr && is_own_row(steps, step, *mark));
}

// A check in the same subscriber that can end its handler before that step has happened. May be null.
const AtomicStep* check_before(const AtomicSteps& steps, const AtomicStep& step,
                               std::size_t delivery_hops) {
  if (can_decline(steps, step)) return &step;
  for (const AtomicStep& earlier : steps)
    if (earlier.checks > 0 && earlier.precedes(step) && earlier.shared_hops(step) >= delivery_hops)
      return &earlier;
  return nullptr;
}

// The number of hops up to and including the last message on its way. 0 if there is none.
std::size_t hops_to_delivery(const AtomicStep& step) {
  std::size_t hops = step.use.path.size();
  while (hops > 0 && step.use.path[hops - 1].is_awaited) --hops;
  return hops;
}

bool is_optional_after(const AtomicStep& step, std::size_t hops) {
  return std::ranges::any_of(std::span(step.use.path).subspan(hops), &Hop::is_optional);
}

// The update that is committed together with a message of the outbox. Null if there may be none.
const AtomicStep* update_before(const AtomicSteps& steps, const AtomicStep& message) {
  const std::vector<Hop>& path = message.use.path;
  for (const AtomicStep& step : steps)
    if (step.use.path.size() == path.size() && step.shared_hops(message) + 1 == path.size() &&
        step.request == message.request && step.use.path.back().step + 1 == path.back().step &&
        std::ranges::any_of(step.changes, &KeyChange::writes))
      return &step;
  return nullptr;
}

// Deleting an absent key succeeds, and publishes nothing.
bool follows_a_delete(const AtomicSteps& steps, const AtomicStep& message) {
  const AtomicStep* const update =
      message.use.action.via == handlers::kOutbox ? update_before(steps, message) : nullptr;
  return update != nullptr && std::ranges::all_of(update->changes, [](const KeyChange& change) {
           return !change.writes() || change.replacement == "";
         });
}

// The step after which this one is bound to happen. A message comes again until its handler gets through, but
// nothing resumes a request. Null if there is no such step.
const AtomicStep* direct_cause(const AtomicSteps& steps, const AtomicStep& step) {
  const std::size_t hops = hops_to_delivery(step);
  if (hops == 0 || is_optional_after(step, hops - 1)) return nullptr;
  if (step.use.action.via == handlers::kOutbox)
    return follows_a_delete(steps, step) ? nullptr : update_before(steps, step);
  if (check_before(steps, step, hops) != nullptr) return nullptr;
  const std::size_t wanted = std::min(hops, step.use.path.size() - 1);
  for (const AtomicStep& cause : steps)
    if (cause.use.path.size() == wanted && cause.shared_hops(step) == wanted) return &cause;
  return nullptr;
}

const AtomicStep& first_cause(const AtomicSteps& steps, const AtomicStep& step) {
  const AtomicStep* const cause = direct_cause(steps, step);
  return cause != nullptr ? first_cause(steps, *cause) : step;
}

// Why a step in a subscriber, or a step that the user waits for, may be left out.
BlindSpot explain_omission(const AtomicSteps& steps, const AtomicStep& step) {
  const std::size_t hops = hops_to_delivery(step);
  if (step.use.action.fallback)
    return spot_at(
        step.use,
        "reports success even if its call to " + wording::group(step.use.action.group) + " fails",
        "Remove its `or`.");
  if (follows_a_delete(steps, step))
    return spot_at(step.use, "publishes nothing if the key that it deletes is already gone",
                   "Publish that message with a put.");
  if (const AtomicStep* const check = hops > 0 ? check_before(steps, step, hops) : nullptr)
    return spot_at(check->use,
                   "skips the rest of a message whenever " +
                       wording::group(handlers::format_action(check->use.action)) +
                       " fails its check",
                   "Make that check before the user gets an answer. Only the mark with the "
                   "message's `{id}` belongs here, in the transaction that does the work.");
  return spot_at(
      step.use,
      "does not always get to " + wording::group(handlers::format_action(step.use.action)),
      "Let each request take the same way to that step, without a condition or a fallback.");
}

BlindSpot explain_repetition(const AtomicStep& step, const KeyChange& change) {
  if (mark_of(step) != nullptr)
    return spot_at(step.use,
                   "relies on a mark that may be empty, or that another step may delete too early",
                   "Give the marks a value such as 1, and keep them.");
  if (std::ranges::any_of(step.changes, [](const KeyChange& own) {
        return mentions(own.key.pattern, kIdOfChange);
      }))
    return spot_at(step.use,
                   "relies on `{id}`, which is new each time that a change feed repeats a change",
                   "Publish a message `via outbox` instead.");
  return spot_at(step.use,
                 "changes " + wording::group(change.key.pattern) +
                     " again if a call is retried or a message comes twice",
                 "Note each request's `{id}` in the same transaction.");
}

// What one step adds to the keys of a rule, once for each request.
struct Contribution {
  const AtomicStep* step = nullptr;
  const KeyChange* change = nullptr;  // The first of them.
  Amount amount{};
  bool is_idempotent = true;
};

// Those that add nothing are left out.
std::optional<BlindSpot> find_contributions(const AtomicSteps& steps, const world::Rule& rule,
                                            std::vector<Contribution>& all) {
  for (const AtomicStep& step : steps) {
    Contribution own{.step = &step};
    for (const KeyChange* const change : changes_under(rule, step)) {
      const std::string name = wording::group(change->key.pattern);
      const std::string pattern = strings::to_lower(change->key.pattern);
      if (!strings::replace_all(pattern, "{key}", "k{key}").starts_with(rule.prefix) ||
          (rule.is_per_key && pattern != rule.prefix + "{key}"))
        return spot_at(step.use,
                       "changes " + name + ", which is not always the key that the rule counts",
                       "Use the same keys in the handler and in the rule.");
      KeyChange row = *change;
      if (is_own_row(steps, step, *change)) row.expected = "";
      else own.is_idempotent = false;
      if (!row.difference())
        return spot_at(step.use, "overwrites " + name + ", whatever it has counted",
                       "Change it only with `add`.");
      own.amount += *row.difference();
      if (own.change == nullptr) own.change = change;
    }
    if (!own.amount.is_zero()) all.push_back(own);
  }
  return std::nullopt;
}

std::optional<BlindSpot> find_repetition(const AtomicSteps& steps,
                                         const std::vector<Contribution>& all) {
  for (const Contribution& own : all)
    if (!own.is_idempotent && !happens_at_most_once(steps, *own.step))
      return explain_repetition(*own.step, *own.change);
  return std::nullopt;
}

bool serves_endpoint(const AtomicStep& step, const world::Rule& rule) {
  return is_users(*step.use.origin) && strings::to_lower(step.endpoint()) == rule.endpoint;
}

// Several stores may each count a part of a request, or each keep a copy of the whole count.
bool adds_up(const std::vector<Contribution>& all, std::size_t request, const Amount& wanted) {
  Amount total;
  std::map<std::string, Amount> by_store;
  for (const Contribution& own : all) {
    if (own.step->request != request) continue;
    // A request that fails between two such steps would take from what others have added.
    if (own.amount.number().value_or(0) * *wanted.number() <= 0) return false;
    total += own.amount;
    by_store[own.change->key.store] += own.amount;
  }
  const auto has_whole_count = [&](const auto& entry) { return entry.second == wanted; };
  return total == wanted || (!by_store.empty() && std::ranges::all_of(by_store, has_whole_count));
}

// In that step, or in any that has caused it: a store on the way may hold its message in an outbox.
std::optional<BlindSpot> find_loss_in_failover(const AtomicSteps& steps, const AtomicStep& last) {
  for (const AtomicStep* step = &last; step != nullptr; step = direct_cause(steps, *step)) {
    const DataUse& use = step->use;
    if (step->loss_on_the_way) return step->loss_on_the_way;
    if (use.store != nullptr && use.store->copies() > 1 && core::is_store_function(use.function) &&
        !guarantees(*use.store, core::Property::durable))
      return spot_at(use,
                     (step == &last ? "counts in " : "relies on ") +
                         wording::group(use.store->name) +
                         ", which does not promise to keep a write in a failover",
                     "Use a store that agrees on each write.");
  }
  return std::nullopt;
}

}  // namespace

std::optional<BlindSpot> gap_in_constant_sum(const AtomicSteps& steps, const world::Rule& rule) {
  std::vector<Contribution> all;
  if (auto gap = find_contributions(steps, rule, all)) return gap;
  if (auto gap = find_repetition(steps, all)) return gap;
  // Steps with the same cause all happen, or none of them does.
  std::map<const AtomicStep*, Amount> balances;
  for (const Contribution& own : all) balances[&first_cause(steps, *own.step)] += own.amount;
  const auto is_unbalanced = [&](const Contribution& own) {
    return !balances[&first_cause(steps, *own.step)].is_zero();
  };
  for (const Contribution& own : all)
    if (const AtomicStep& cause = first_cause(steps, *own.step);
        is_unbalanced(own) && hops_to_delivery(cause) > 0)
      return explain_omission(steps, cause);
  if (const auto own = std::ranges::find_if(all, is_unbalanced); own != all.end())
    return spot_at(own->step->use,
                   "changes " + wording::group(own->change->key.pattern) +
                       ", and nothing makes sure that the opposite change happens too",
                   "Make both in one transaction, or publish the second `via outbox`.");
  // A transaction is lost as a whole. Of two steps, one can be lost alone.
  for (const Contribution& own : all)
    if (auto gap = find_loss_in_failover(steps, *own.step)) return gap;
  for (const Contribution& own : all)
    if (own.step->lost_cause) return own.step->lost_cause;
  return std::nullopt;
}

std::optional<BlindSpot> gap_in_exactly_once(const AtomicSteps& steps, const world::Rule& rule) {
  std::vector<Contribution> all;
  if (auto gap = find_contributions(steps, rule, all)) return gap;
  if (auto gap = find_repetition(steps, all)) return gap;
  for (const Contribution& own : all) {
    const std::string name = wording::group(own.change->key.pattern);
    if (!serves_endpoint(*own.step, rule))
      return spot_at(
          own.step->use,
          "also changes " + name + " without any " + wording::group(rule.endpoint) + " request",
          "Count that under another key.");
    const AtomicStep& cause = first_cause(steps, *own.step);
    if (hops_to_delivery(cause) > 0 || is_optional_after(cause, 0))
      return explain_omission(steps, cause);
  }
  const std::string amount = std::to_string(rule.amount);
  for (const AtomicStep& step : steps)
    if (serves_endpoint(step, rule) && !adds_up(all, step.request, Amount(amount)))
      return spot_at(
          step.use,
          "has steps for " + wording::group(rule.endpoint) + " that do not add up to " + amount,
          "Add that amount in one step.");
  for (const Contribution& own : all)
    if (auto gap = find_loss_in_failover(steps, *own.step)) return gap;
  return std::nullopt;
}

}  // namespace review
