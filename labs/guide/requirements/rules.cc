#include "labs/guide/requirements/rules.h"

#include <cmath>

#include "labs/guide/toml_parsing.h"

namespace guide {
namespace {

std::int64_t parse_amount(Phrase& phrase) {
  const int sign = phrase.take("-") ? -1 : 1;
  const double amount = phrase.number();
  if (amount != std::floor(amount) || amount > 1e12)
    phrase.refuse("a store counts in whole numbers, up to a trillion");
  return sign * static_cast<std::int64_t>(amount);
}

// `sold`, `sold:*` and `sold:{key}` are all prefixes.
world::Rule rule_about(const Phrase& phrase, const std::string& keys, world::Rule rule) {
  if (keys.empty()) phrase.expected("the keys that the rule is about");
  rule.prefix = keys.substr(0, keys.find_first_of("*{"));
  if (keys.find_first_of("*}") < keys.size() - 1)
    phrase.refuse(
        "a rule is about all keys with one prefix, so nothing can follow a `*` or a placeholder");
  rule.is_per_key = rule.type == world::Rule::Type::exactly_once && keys == rule.prefix + "{key}";
  if (rule.type == world::Rule::Type::exactly_once && !rule.is_per_key && keys.ends_with('}'))
    phrase.refuse("only `{key}` can be counted one by one, so write that, or a `*` for the total");
  return rule;
}

// `at most 5 s behind`, or `lags by under a minute`.
std::optional<core::Duration> take_lag(Phrase& phrase) {
  const auto take_lead_in = [](Phrase& words) {
    words.skip_words("may|can|lags|lag|delay|behind|by|of");
    words.skip_fillers();
    return words.take_limit() && words.has_duration_next();
  };
  if (Phrase ahead = phrase; !take_lead_in(ahead)) return std::nullopt;
  take_lead_in(phrase);
  const core::Duration lag = phrase.duration();
  phrase.take("behind|late|stale");
  return lag;
}

bool take_constancy(Phrase& phrase) {
  phrase.skip_fillers();
  return phrase.take("constant|the same|conserved|unchanged") ||
         phrase.take_denial("changes|change");
}

// In `total balance is constant`, but not in `total is at most 10`.
bool take_total(Phrase& phrase) {
  Phrase ahead = phrase;
  return ahead.take("total ") && !ahead.has_next("is|stays|remains|must|should") &&
         !ahead.name().empty() && take_constancy(ahead) && phrase.take("total");
}

void parse_rule(Phrase& phrase, std::vector<world::Rule>& into) {
  using Form = world::Rule::Type;
  const auto add = [&](const std::string& keys, const world::Rule& rule) {
    into.push_back(rule_about(phrase, keys, rule));
  };
  const auto take_bound = [&]() -> std::optional<Form> {
    if (phrase.take_upper_bound()) return Form::at_most;
    if (phrase.take_lower_bound()) return Form::at_least;
    return std::nullopt;
  };
  phrase.skip_words("and|the|each|every");
  if (phrase.take("sum of all|sum of|total of all|total of") || take_total(phrase)) {
    add(phrase.name(), {.type = Form::constant_sum});
    if (!take_constancy(phrase)) phrase.expected("the keys in one word, and then \"is constant\"");
    return;
  }
  if (const auto type = take_bound()) {
    const std::int64_t amount = parse_amount(phrase);
    add(phrase.name(), {.type = *type, .amount = amount});
    if (!phrase.begins_clause() && !phrase.take("and"))
      phrase.refuse("name the key in one word, as it is in the handler");
    return;
  }
  const std::string subject = phrase.name();
  phrase.take("request");
  phrase.skip_fillers();
  if (const auto lag = take_lag(phrase))
    return into.push_back({.type = Form::max_lag, .subscriber = subject, .lag = *lag});
  if (phrase.take_denial("negative") || phrase.take("non-negative"))
    return add(subject, {.type = Form::at_least});
  if (phrase.take("adds")) {
    const std::int64_t amount = parse_amount(phrase);
    if (amount == 0) phrase.refuse("adding 0 has no effect to count");
    phrase.take("to");
    add(phrase.name(), {.type = Form::exactly_once, .amount = amount, .endpoint = subject});
    phrase.take("exactly once|once");
    return;
  }
  const auto type = take_bound();
  if (!type)
    phrase.expected(
        "one word for a key, an endpoint or a subscriber, and then \"at most\", \"at least\" or "
        "\"adds\"");
  add(subject, {.type = *type, .amount = parse_amount(phrase)});
}

}  // namespace

const RequirementField& rules_field() {
  static const RequirementField field{
      "rules",
      "Business rules",
      {"at most 10 sold", "balance:* is never negative", "the sum of balance:* is constant",
       "each pay adds 1 to charged:{key}", "mail is at most 5 s behind"}};
  return field;
}

std::vector<world::Rule> parse_rules(Phrase& phrase) {
  std::vector<world::Rule> rules;
  while (!phrase.at_end()) parse_rule(phrase, rules);
  return rules;
}

std::vector<world::Rule> read_rules(std::string_view block, int first_line) {
  const toml::table table = parse_toml(block, first_line, "requirements");
  const auto entry = table[rules_field().key];
  Phrase phrase(rules_field(), entry.value_or(std::string()));
  if (entry && !entry.is_string()) phrase.refuse("they must be one text in quotes");
  return parse_rules(phrase);
}

std::string format_rules_block(const std::vector<world::Rule>& rules) {
  if (rules.empty()) return "";
  std::vector<std::string> texts;
  for (const world::Rule& rule : rules) texts.push_back(rule.text());
  return "```requirements\nrules = " + toml_quoted(strings::join(texts, "; ")) + "\n```\n\n";
}

}  // namespace guide
