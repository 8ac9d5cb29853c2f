#include "app/window/panels/guide/condition_text.h"

#include <algorithm>
#include <cmath>

#include "labs/engine/catalog/metric_traits.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace window {
namespace {

using guide::Condition;
using Term = Condition::Term;
using Op = Condition::Op;

// Null if the operand is not about a metric.
const core::Metric* find_operand_metric(const guide::Lab& lab, const Condition::Operand& o) {
  if (o.term == Term::count || o.term == Term::ops || o.term == Term::sent ||
      o.term == Term::dropped)
    return nullptr;
  for (const auto& group : lab.system.groups)
    for (const core::Metric* metric : group.kind->metrics)
      if (metric->name == o.what) return metric;
  return nullptr;
}

std::string describe_value(const guide::Lab& lab, const Condition::Operand& o, double value) {
  const core::Metric* const metric = find_operand_metric(lab, o);
  if (o.term == Term::elapsed || catalog::is_in_milliseconds(o.what))
    return describe_duration(
        core::Duration(static_cast<std::int64_t>(std::clamp(value, -1e12, 1e12) * 1e6)));
  if (o.what == guide::kSuccess) return strings::format_count(std::round(value)) + " %";
  if (metric == nullptr) return strings::format_count(value);
  if (!metric->flag.empty()) return value != 0 ? "yes" : "no";
  if (metric->unit == "percent") return strings::format_count(value) + " %";
  if (metric->unit == "bytes") return strings::format_bytes(value);
  const auto states = strings::split<std::string>(metric->states, '|');
  const bool is_state =
      !metric->states.empty() && value >= 0 && value < static_cast<double>(states.size());
  return is_state ? states[static_cast<std::size_t>(value)] : strings::format_count(value);
}

// The number that it counts up to, if any.
std::optional<double> target_of(const Condition& c) {
  constexpr std::array kCounting{Term::count, Term::gained,  Term::ops,
                                 Term::sent,  Term::dropped, Term::elapsed};
  if (std::ranges::count(kCounting, c.left.term) == 0 || c.right.term != Term::number)
    return std::nullopt;
  if (c.op == Op::gt && c.left.term != Term::elapsed) return std::floor(c.right.value) + 1;
  return c.op == Op::gt || c.op == Op::ge || c.op == Op::eq ? std::optional(c.right.value)
                                                            : std::nullopt;
}

}  // namespace

ConditionProgress condition_progress(const guide::Lab& lab, const Condition& c,
                                     const std::string& now) {
  const std::vector<std::string> words = core::split_words(now);
  double left = 0, right = 0;
  if (c.kind != Condition::Kind::compare || words.empty() || !core::parse(words[0], left))
    return {};
  const std::string value = describe_value(lab, c.left, left);
  if (const auto target = target_of(c); target && left <= *target) {
    if (*target <= 1) return {};  // It happens or it does not.
    return {value + " of " + describe_value(lab, c.left, *target), left / *target};
  }
  const bool both = words.size() == 3 && core::parse(words[2], right);
  return {"now " + value + (both ? " against " + describe_value(lab, c.right, right) : "")};
}

std::string metric_display_name(const std::string& metric) {
  std::string text = metric;
  for (const char* const unit : {"_total", "_ms", "_percent", "_bytes", "_seconds"})
    if (text.ends_with(unit) && text.size() > std::string(unit).size()) {
      text.resize(text.size() - std::string(unit).size());
      break;
    }
  for (char& c : text)
    if (c == '_') c = ' ';
  return text;
}

std::string describe_duration(core::Duration length) {
  if (length == core::Duration{}) return "0 ms";
  std::string text = strings::format_duration(length);
  if (text.find('.') == text.npos) return text;
  const std::size_t blank = text.find(' '), last = text.find_last_not_of('0', blank - 1);
  const std::size_t end = text[last] == '.' ? last : last + 1;
  return text.erase(end, blank - end);
}

}  // namespace window
