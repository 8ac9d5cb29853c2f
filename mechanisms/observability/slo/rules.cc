#include "mechanisms/observability/slo/rules.h"

#include <algorithm>

#include "mechanisms/core/abbreviate.h"
#include "mechanisms/core/text.h"

namespace observability {
namespace {

using Words = std::vector<std::string>;

constexpr std::size_t kMaxListItems = 16;

std::string join_from(const Words& words, std::size_t first) {
  std::string text;
  for (std::size_t i = first; i < words.size(); ++i)
    text.append(i > first ? " " : "").append(words[i]);
  return text;
}

bool is_endpoint_name(std::string_view name) {
  return name.find('.') != name.npos && name.find_first_of("\\* \n") == name.npos;
}

std::string parse_item(const Words& words, Objective& objective) {
  if (words.size() != 2 && (words.size() != 4 || words[2] != "within"))
    return "expected an objective such as `orders.checkout 99.9%` or `* 99% within 250ms`";
  objective = {.endpoint = words[0], .target = join_from(words, 1)};
  if (!objective.is_wildcard() && !is_endpoint_name(words[0]))
    return "name the endpoint with its group, as in orders.checkout, or use * for each";
  double good = 0;
  if (!core::parse(words[1], good) || !(good > 0 && good < 1))
    return "the target must be above 0% and below 100%, so that there is an error budget";
  objective.budget = 1 - good;
  if (words.size() == 2) return "";
  std::string error = "latencies are counted in buckets, so the limit must be one of";
  for (objective.bucket = 0; objective.bucket < kBucketBounds.size(); ++objective.bucket) {
    const core::Duration bound = std::chrono::milliseconds(kBucketBounds[objective.bucket]);
    if (core::Duration limit{}; core::parse(words[3], limit) && limit == bound) return "";
    error.append(" ").append(core::text(bound));
  }
  return error;
}

bool parse_window(std::string_view text, core::Duration& window) {
  constexpr std::uint32_t kMaxDays = 90;
  std::uint32_t days = 0;
  if (text.ends_with('d') && core::parse(text.substr(0, text.size() - 1), days) && days <= kMaxDays)
    window = std::chrono::days(days);
  else if (!core::parse(text, window)) return false;
  return window >= std::chrono::milliseconds(1) && window <= std::chrono::days(kMaxDays);
}

std::string parse_item(const Words& words, BurnRule& rule) {
  constexpr char kExpected[] = "expected a rule such as `page at 14.4x over 1h and 5m for 2m`";
  if (words.size() < 5 || words.size() % 2 == 0 || words[1] != "at") return kExpected;
  rule.text = join_from(words, 0);
  if (!core::parse(words[0], rule.severity) || rule.severity == Severity::none)
    return "a rule starts with `page` or `ticket`";
  if (!words[2].ends_with('x') ||
      !core::parse(words[2].substr(0, words[2].size() - 1), rule.factor) ||
      !(rule.factor > 0 && rule.factor < 1e9))
    return "the burn rate must be a positive factor, such as 14.4x";
  for (std::size_t i = 3; i < words.size(); i += 2) {
    const bool is_window = (i == 3 && words[i] == "over") || (i == 5 && words[i] == "and");
    const bool is_hold = i > 3 && i + 2 == words.size() && words[i] == "for";
    if (!is_window && !is_hold) return kExpected;
    if (!parse_window(words[i + 1], is_window ? rule.windows.emplace_back() : rule.hold))
      return "expected a time from 1ms to 90d after `" + words[i] + "`";
  }
  return rule.windows.front() < rule.windows.back() ? "the long window comes first" : "";
}

template <class Item>
std::string parse_list(std::string_view text, std::vector<Item>& items) {
  items.clear();
  std::set<Words> distinct;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find(','), text.size());
    const Words words = core::split_words(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
    if (words.empty() || !distinct.insert(words).second) continue;
    if (items.size() == kMaxListItems)
      return "the list has more than " + core::counted(kMaxListItems, "item");
    Item item;
    if (const std::string error = parse_item(words, item); !error.empty())
      return "in `" + core::abbreviate(join_from(words, 0)) + "`, " + error;
    items.push_back(std::move(item));
  }
  return "";
}

// PromQL has no fractions in durations.
std::string range_text(core::Duration window) {
  const auto ms = window / std::chrono::milliseconds(1);
  for (const auto& [length, unit] : {std::pair{3'600'000, "h"}, {60'000, "m"}, {1000, "s"}})
    if (ms % length == 0) return std::to_string(ms / length) + unit;
  return std::to_string(ms) + "ms";
}

}  // namespace

std::string parse_objectives(std::string_view text, std::vector<Objective>& objectives) {
  return parse_list(text, objectives);
}

std::string parse_burn_rules(std::string_view text, std::vector<BurnRule>& rules) {
  return parse_list(text, rules);
}

core::AlertingRule alerting_rule(const Objective& objective, const BurnRule& rule) {
  const std::string selector =
      objective.is_wildcard() ? "{slo=~\"[^ ]+ " + objective.target : "{slo=\"" + objective.name();
  std::string expression;
  for (const core::Duration window : rule.windows) {
    const std::string range = selector + "\"}[" + range_text(window) + "]";
    if (!expression.empty()) expression += " and ";
    expression += "rate(sli_errors_total" + range + ") / rate(sli_requests_total" + range + ") > " +
                  core::text(rule.factor) + " * (1 - " + core::text(1 - objective.budget) + ")";
  }
  return {.name = "ErrorBudgetBurn" + range_text(rule.windows.front()),
          .expression = expression,
          .hold = rule.hold,
          .severity = std::string(core::name_of(rule.severity)),
          .summary = objective.name() + ": " + rule.text};
}

}  // namespace observability
