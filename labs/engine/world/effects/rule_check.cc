#include "labs/engine/world/effects/rule_check.h"

#include <utility>

#include "labs/engine/world/effects/hazard_checks.h"
#include "labs/engine/world/effects/initial_value.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"
#include "mechanisms/interfaces/audit.h"
#include "mechanisms/interfaces/endpoint/handler.h"

namespace world {
namespace {

constexpr core::Duration kPeriod = std::chrono::seconds(5);
constexpr std::size_t kMaxEntries = 200'000;

using ByStore = std::map<std::string, std::int64_t>;

// Several stores may each have counted a part of the requests. If together they have more than
// is possible, they hold copies, and each must have it all.
std::int64_t effects_of(const ByStore& counts, std::int64_t possible) {
  std::int64_t sum = 0, least = possible;
  for (const auto& [store, count] : counts) {
    sum += count;
    least = std::min(least, count);
  }
  return sum > possible ? least : sum;
}

// The gets and puts of users reach the handlers `read` and `write`.
bool is_request_to(const std::string& endpoint, const core::Invocation& call) {
  if (core::is_store_function(call.function))
    return endpoint == (core::is_read(call.function) ? handlers::kRead : handlers::kWrite);
  return call.function == core::Function::call && strings::to_lower(call.value) == endpoint;
}

// It keeps the sum of all entries from overflowing.
constexpr std::int64_t kLargestNumber = 10'000'000'000'000;

// An absent key counts as 0, and a fenced value follows its token.
std::optional<std::int64_t> stored_number(const std::string& text) {
  std::int64_t number = 0;
  if (!text.empty() && !core::parse(text.substr(text.find(':') + 1), number)) return std::nullopt;
  return std::clamp(number, -kLargestNumber, kLargestNumber);
}

}  // namespace

std::optional<EffectCheck::Finding> RuleCheck::after(const Step& step) {
  if (has_stopped_) return std::nullopt;
  const core::Effects& effects = step.effects;
  const std::size_t known_keys = values_.size();
  if (step.group.kind->descriptor.generates_load())
    for (const core::Effects::Operation& operation : effects.operations) {
      const core::BytesView body = effects.view(operation.begin, operation.end);
      if (operation.completed) on_completion(core::decode<core::Completion>(body));
      else on_invocation(core::decode<core::Invocation>(body));
    }
  if (step.group.kind->has_local_store ||
      step.group.kind->descriptor.operations.contains(core::Function::statements))
    for (const core::Effects::KeyFactRecord& fact : effects.facts)
      on_stored(step, core::decode<core::KeyFact>(effects.view(fact.begin, fact.end)));
  for (const core::ActionFact& action : effects.actions) {
    if (action.type == core::ActionFact::Type::read_back) on_read_back(action);
    if (action.type == core::ActionFact::Type::accumulated) split_counts_.on_added(action);
  }
  check_totals(step.now);

  if (has_stopped_)
    return Finding{step.node, "A number is too large to check \"" + name() + "\" any longer."};
  if (rule_.needs_final_values() && step.group.cells > 1 && values_.size() > known_keys) {
    has_stopped_ = true;
    return Finding{step.node, "The rule \"" + name() + "\" cannot be checked across cells."};
  }
  has_stopped_ =
      !violation_.empty() || values_.size() + tallies_.size() + requests_.size() > kMaxEntries;
  if (!violation_.empty()) return Finding{step.node, violation_, true};
  if (has_stopped_)
    return Finding{step.node, "There are too many keys to check \"" + name() + "\" any longer."};
  if (std::abs(sum_change_) <= std::ssize(requests_) * largest_step_) was_balanced_ = true;
  if (step.now < period_end_) return std::nullopt;
  constexpr std::uint64_t kManyRequests = 200;
  if (values_.empty() && answered_ > kManyRequests && !std::exchange(has_missed_keys_, true))
    return Finding{step.node, "The rule \"" + name() +
                                  "\" has had nothing to check so far, since no number was written "
                                  "to such a key. Is it spelled correctly?"};
  const std::string wrong = end_period();
  period_end_ = wrong.empty() ? step.now + kPeriod : core::Time::max();
  if (wrong.empty()) return std::nullopt;
  return Finding{step.node, wrong + " It has been wrong for five seconds."};
}

void RuleCheck::on_invocation(const core::Invocation& call) {
  std::optional<std::string>& tally = requests_[call.id];
  if (!rule_.needs_final_values()) split_counts_.on_request(call.id);
  if (!is_request_to(rule_.endpoint, call)) return;
  tally = rule_.is_per_key ? call.key : "";
  ++tallies_[*tally].offered;
}

void RuleCheck::on_completion(const core::Completion& result) {
  ++answered_;
  const auto request = requests_.extract(result.id);
  if (request && request.mapped() && result.outcome == core::Outcome::ok && !result.declined)
    ++tallies_[*request.mapped()].served;
}

void RuleCheck::on_stored(const Step& step, const core::KeyFact& fact) {
  const Group& store = step.group;
  if (fact.proposed || fact.key.empty() || !strings::to_lower(fact.key).starts_with(rule_.prefix))
    return;
  const std::optional<std::int64_t> number = stored_number(fact.value);
  if (!number) return;
  if (rule_.needs_final_values() && std::abs(*number) == kLargestNumber) has_stopped_ = true;
  const std::int64_t initial =
      stored_number(initial_value(store, fact.key).value_or("")).value_or(0);
  const Value fresh{.store = store.name, .key = fact.key, .initial = initial, .latest = initial};
  Value& value =
      values_.try_emplace(interfaces::audited_key(store.name, fact.key), fresh).first->second;
  const std::int64_t change = *number - std::exchange(value.latest, *number);
  sum_change_ += change;
  if (value.step == 0) value.step = std::abs(change);
  largest_step_ = std::max(largest_step_, value.step);
  if (value.final != number) value.final.reset();
  if (rule_.type == Rule::Type::exactly_once) check_doubling(value);
  if (rule_.needs_final_values()) return;
  check_bound(value, change);
  split_counts_.on_stored(step, fact.key, *number);
  if (const auto total = split_counts_.total_of(fact.key);
      total && is_beyond_bound(total->sum) && !suspect_total_)
    suspect_total_ = {fact.key, step.now + kGracePeriod};
}

void RuleCheck::on_read_back(const core::ActionFact& read) {
  const auto value = values_.find(interfaces::audited_key(read.store, read.key));
  if (value == values_.end() || !rule_.needs_final_values() || !requests_.empty()) return;
  value->second.final = stored_number(read.value);
  if (std::ranges::all_of(values_,
                          [](const auto& entry) { return entry.second.final.has_value(); }))
    check_final_values();
}

void RuleCheck::check_bound(const Value& value, std::int64_t change) {
  const bool is_upper = rule_.type == Rule::Type::at_most;
  // A replica that replays its log seems to jump back, which says nothing about the bound.
  if (change != 0 && (change > 0) == is_upper && std::abs(change) <= value.step) {
    const std::int64_t steps = std::abs(rule_.amount - value.initial) / value.step;
    has_met_bound_[{value.store, std::to_string(steps).size()}] |=
        is_beyond_bound(value.latest + change);
    is_exercised_ =
        std::ranges::all_of(has_met_bound_, [](const auto& store) { return store.second; });
  }
  if (is_beyond_bound(value.latest) && violation_.empty())
    violation_ = bound_text(value.key, value.latest, "");
}

void RuleCheck::check_totals(core::Time now) {
  if (!suspect_total_ || now < suspect_total_->second) return;
  const std::string key = std::exchange(suspect_total_, std::nullopt)->first;
  if (const auto total = split_counts_.total_of(key);
      total && is_beyond_bound(total->sum) && violation_.empty())
    violation_ = bound_text(key, total->sum, " " + total->places + " together");
}

void RuleCheck::check_doubling(Value& value) {
  const std::int64_t added = toward_effect(value.latest - value.initial);
  if (added <= value.added) return;
  Tally& tally = tallies_[tally_name(value.key)];
  const std::int64_t total = tally.added[value.store] += added - std::exchange(value.added, added);
  if (total > tally.offered * std::abs(rule_.amount))
    violation_ = keys_text(tally_name(value.key)) + " has counted " + std::to_string(total) +
                 " for only " +
                 strings::format_integer(tally.offered, "`" + rule_.endpoint + "` request") + ".";
}

void RuleCheck::check_final_values() {
  is_exercised_ =
      rule_.type == Rule::Type::constant_sum ||
      std::ranges::any_of(tallies_, [](const auto& entry) { return entry.second.served > 0; });
  std::map<std::string, ByStore> changes;  // By tally.
  std::int64_t sum = 0;
  for (const auto& [key, value] : values_) {
    sum += *value.final - value.initial;
    changes[tally_name(value.key)][value.store] += toward_effect(*value.final - value.initial);
  }
  if (rule_.type == Rule::Type::constant_sum && sum != 0) violation_ = sum_text(sum);
  for (const auto& [key, tally] : tallies_)
    if (violation_.empty())
      violation_ = shortfall_text(
          key, effects_of(changes[key], tally.offered * std::abs(rule_.amount)), tally.served);
}

std::string RuleCheck::end_period() {
  if (rule_.type == Rule::Type::constant_sum && !std::exchange(was_balanced_, false))
    return sum_text(sum_change_);
  for (auto& [key, tally] : tallies_) {
    const std::int64_t effects = effects_of(tally.added, tally.offered * std::abs(rule_.amount));
    const std::int64_t due = std::exchange(tally.served_earlier, tally.served);
    if (std::string wrong = shortfall_text(key, effects, due); !wrong.empty()) return wrong;
  }
  return "";
}

std::vector<std::string> RuleCheck::unread_keys() const {
  std::vector<std::string> keys;
  for (const auto& [key, value] : values_)
    if (!value.final && rule_.needs_final_values() && !has_stopped_) keys.push_back(key);
  return keys;
}

std::string RuleCheck::keys_text(const std::string& tally) const {
  return "`" + rule_.prefix + (rule_.is_per_key ? tally : "*") + "`";
}

std::string RuleCheck::bound_text(const std::string& key, std::int64_t number,
                                  const std::string& where) const {
  return "`" + key + "` reaches " + std::to_string(number) + where + ", but must be " +
         (rule_.type == Rule::Type::at_most ? "at most " : "at least ") +
         std::to_string(rule_.amount) + ".";
}

std::string RuleCheck::sum_text(std::int64_t change) const {
  return "The sum of " + keys_text("") + " has changed by " + std::to_string(change) + ".";
}

// Empty if there is none.
std::string RuleCheck::shortfall_text(const std::string& tally, std::int64_t effects,
                                      std::int64_t served) const {
  if (effects >= served * std::abs(rule_.amount)) return "";
  return keys_text(tally) + " has counted only " + std::to_string(effects) + " for " +
         strings::format_integer(served, "successful `" + rule_.endpoint + "` request") + ".";
}

}  // namespace world
