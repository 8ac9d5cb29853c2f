#include "labs/analysis/check/effects/rule_checker.h"

#include "labs/text/format.h"
#include "labs/text/strings.h"
#include "mechanisms/core/key_fact.h"
#include "mechanisms/interfaces/audit.h"

namespace check {
namespace {

// An absent key counts as 0. The limit keeps sums from overflowing.
std::optional<std::int64_t> stored_number(const std::string& text) {
  constexpr std::int64_t kLimit = 1'000'000'000'000'000;
  std::int64_t number = 0;
  if (!text.empty() && !core::parse(text, number)) return std::nullopt;
  return std::clamp(number, -kLimit, kLimit);
}

}  // namespace

void RuleChecker::on_event(const record::Event& event, core::BytesView body) {
  using record::EventKind;
  if (event.kind == EventKind::invoke) on_invocation(core::decode<core::Invocation>(body));
  if (event.kind == EventKind::complete) on_completion(core::decode<core::Completion>(body));
  if (event.kind != EventKind::fact) return;
  const world::Group& group = *world_.system().find(world_.nodes()[event.node - 1].group);
  const auto fact = core::decode<core::KeyFact>(body);
  if (group.kind->has_local_store && !fact.proposed &&
      strings::to_lower(fact.key).starts_with(rule_.prefix))
    on_stored(group, fact.key, fact.value);
}

void RuleChecker::on_stored(const world::Group& store, const std::string& key,
                            const std::string& text) {
  const std::optional<std::int64_t> number = stored_number(text);
  if (!number) return;
  const std::int64_t initial =
      store.initial_data().contains(key) ? stored_number(store.preload_value).value_or(0) : 0;
  Value& value =
      values_
          .try_emplace(
              interfaces::audited_key(store.name, key),
              Value{.store = store.name, .key = key, .initial = initial, .latest = initial})
          .first->second;
  const std::int64_t before = std::exchange(value.latest, *number);
  if (value.final != number) value.final.reset();
  if (rule_.type == Rule::Type::exactly_once) check_doubling(value);
  else if (rule_.type != Rule::Type::constant_sum) check_bound(value, before);
}

void RuleChecker::check_bound(Value& value, std::int64_t before) {
  const bool is_upper = rule_.type == Rule::Type::at_most;
  const auto is_beyond = [&](std::int64_t number) {
    return is_upper ? number > rule_.amount : number < rule_.amount;
  };
  // A replica that replays its log seems to jump back, which says nothing about the bound.
  const std::int64_t change = value.latest - before;
  if (value.step == 0 && change != 0) value.step = std::abs(change);
  if ((change > 0) == is_upper && std::abs(change) <= value.step &&
      is_beyond(value.latest + change))
    is_exercised_ = true;
  if (is_beyond(value.latest))
    report("`" + value.key + "` reaches " + std::to_string(value.latest) + ", but must be " +
           (is_upper ? "at most " : "at least ") + std::to_string(rule_.amount) + ".");
}

void RuleChecker::check_doubling(Value& value) {
  const std::int64_t added = toward_effect(value.latest - value.initial);
  if (added <= value.added) return;
  Tally& tally = tallies_[tally_name(value.key)];
  const std::int64_t total = tally.added[value.store] += added - std::exchange(value.added, added);
  if (total > tally.offered * std::abs(rule_.amount))
    report(keys_text(tally_name(value.key)) + " has counted " + std::to_string(total) +
           " for only " +
           strings::format_integer(tally.offered, "`" + rule_.endpoint + "` request") + ".");
}

void RuleChecker::on_invocation(const core::Invocation& call) {
  if (is_final_ && core::is_read(call.function) && values_.contains(call.key))
    reads_[call.id] = call.key;
  if (call.function != core::Function::call || strings::to_lower(call.value) != rule_.endpoint)
    return;
  requests_[call.id] = rule_.is_per_key ? call.key : "";
  ++tallies_[requests_[call.id]].offered;
}

void RuleChecker::on_completion(const core::Completion& result) {
  const bool is_served = result.outcome == core::Outcome::ok && !result.declined;
  if (const auto request = requests_.extract(result.id); request && is_served)
    ++tallies_[request.mapped()].served;
  if (const auto read = reads_.extract(result.id); read && is_served)
    values_[read.mapped()].final = stored_number(result.value.value_or(""));
}

std::vector<std::pair<std::string, std::string>> RuleChecker::await_final_values() {
  is_final_ = true;
  std::vector<std::pair<std::string, std::string>> needed;
  for (const auto& [name, value] : values_)
    if (!value.final && rule_.type >= Rule::Type::constant_sum)
      needed.emplace_back(value.store, value.key);
  return needed;
}

void RuleChecker::check_final_values() {
  if (rule_.type < Rule::Type::constant_sum || values_.empty() || !await_final_values().empty())
    return;
  is_exercised_ =
      rule_.type == Rule::Type::constant_sum ||
      std::ranges::any_of(tallies_, [](const auto& entry) { return entry.second.served > 0; });
  std::map<std::string, std::int64_t> changes;
  for (const auto& [name, value] : values_)
    changes[tally_name(value.key)] += *value.final - value.initial;
  if (rule_.type == Rule::Type::constant_sum && changes[""] != 0)
    report("The sum of " + keys_text("") + " has changed by " + std::to_string(changes[""]) + ".");
  for (const auto& [name, tally] : tallies_)
    if (const std::int64_t effects = toward_effect(changes[name]);
        effects < tally.served * std::abs(rule_.amount))
      report(keys_text(name) + " has counted only " + std::to_string(effects) + " for " +
             strings::format_integer(tally.served, "successful `" + rule_.endpoint + "` request") +
             ".");
}

std::string RuleChecker::keys_text(const std::string& tally) const {
  return "`" + rule_.prefix + (rule_.is_per_key ? tally : "*") + "`";
}

void RuleChecker::report(std::string reason) {
  if (!violation_) violation_ = {.at = world_.now(), .reason = std::move(reason)};
}

}  // namespace check
