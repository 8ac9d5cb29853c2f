#include "app/window/panels/guide/condition_text.h"

#include <algorithm>
#include <cctype>

#include "app/window/widgets/charts.h"
#include "labs/engine/catalog/metric_traits.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace window {
namespace {

using guide::Condition;
using Term = Condition::Term;
using Op = Condition::Op;

bool is_lower(char c) { return c >= 'a' && c <= 'z'; }

// A role gets an article (`the leader`); a name does not.
std::string describe_node(const std::string& node) {
  return !node.empty() && is_lower(node[0]) ? "the " + node : node;
}

// --- Roles.

// `down` and `waiting`, unlike `follower`.
bool is_adjective(const std::string& role) {
  return role.ends_with("ing") || role.ends_with("ed") || role.ends_with("ive") || role == "down" ||
         role == "out" || role == "adrift";
}

// `the leader`, `a follower`, `down`. A node's name stays as it is.
std::string singular_role(const guide::Lab& lab, const std::string& role) {
  if (role.empty() || !is_lower(role[0]) || is_adjective(role)) return role;
  for (const auto& group : lab.system.groups)
    if (group.kind->leading_role == role) return "the " + role;
  return (std::string_view("aeiou").find(role[0]) != std::string_view::npos ? "an " : "a ") + role;
}

std::string plural_role(const std::string& role) {
  if (is_adjective(role)) return role;
  return role.ends_with('y') ? role.substr(0, role.size() - 1) + "ies" : role + "s";
}

// --- Metrics.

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

bool is_boolean_metric(const core::Metric& metric) { return !metric.flag.empty(); }

// The first clause of a metric's help: `requests waiting to be served`.
std::string first_help_clause(const core::Metric& metric) {
  if (is_boolean_metric(metric)) return "whether " + std::string(metric.flag);
  std::string text(metric.help);
  for (const char* const end : {". ", ", ", ": ", "; ", " ("})
    text.resize(std::min(text.size(), text.find(end)));
  if (text.ends_with('.')) text.pop_back();
  if (text.size() > 1 && !std::isupper(static_cast<unsigned char>(text[1])))
    text[0] = strings::to_lower(text[0]);
  return text.starts_with("from ") ? "time " + text : text;
}

// A help speaks of `this server` or `it`. That becomes the node's name, or `a server` if `node` is
// empty.
std::string describe_measurement(const guide::Lab& lab, const Condition::Operand& o) {
  const core::Metric* const metric = find_operand_metric(lab, o);
  std::string label = metric != nullptr ? first_help_clause(*metric) : "";
  // Some helps refer to another metric or to a setting.
  if (label.find(' ') == label.npos || label.find('`') != label.npos)
    label = metric_display_name(o.what);
  const std::string node = describe_node(o.node);
  for (const std::string_view lead : {"that it ", "often it "})
    if (const auto it = label.find(lead); it != label.npos && label.find(" this ") == label.npos)
      label.replace(it + lead.size() - 3, 2, "this node");
  for (std::size_t at = 0; (at = label.find(" this one")) != label.npos;)
    label.replace(at, 9, " this node");
  const std::size_t at = label.find(" this ");
  if (at == label.npos) return node.empty() ? label : label + " at " + node;
  if (node.empty()) return label.replace(at, 6, " a ");
  const std::size_t end = std::min(label.find_first_of(" '", at + 6), label.size());
  return label.replace(at + 1, end - at - 1,
                       label.substr(at, end - at) == " this log" ? node + "'s log" : node);
}

// The name of a state, for a gauge that has them; otherwise empty.
std::string gauge_state_name(const core::Metric& metric, double value) {
  if (is_boolean_metric(metric)) return value != 0 ? "yes" : "no";
  std::string_view rest = metric.states;
  for (double i = 0; i < value && !rest.empty(); ++i)
    rest.remove_prefix(std::min(rest.find('|'), rest.size() - 1) + 1);
  return std::string(rest.substr(0, rest.find('|')));
}

// An operand's value, with its unit unless the subject names it already.
std::string describe_value(const guide::Lab& lab, const Condition::Operand& o, double value) {
  const core::Metric* const metric = find_operand_metric(lab, o);
  const std::string unit(metric != nullptr ? metric->unit : "");
  if (o.term == Term::elapsed || catalog::is_in_milliseconds(o.what))
    return describe_duration(
        core::Duration(static_cast<std::int64_t>(std::clamp(value, -1e12, 1e12) * 1e6)));
  if (unit == "percent") return strings::format_count(value) + " %";
  if (unit == "bytes") return strings::format_bytes(value);
  const bool whole_number =
      value >= 0 && value < 1e15 && value == static_cast<double>(static_cast<std::uint64_t>(value));
  const std::string number = whole_number
                                 ? strings::format_integer(static_cast<std::uint64_t>(value))
                                 : strings::format_count(value);
  if (metric == nullptr) return number;
  if (const std::string state = gauge_state_name(*metric, value); !state.empty()) return state;
  const std::string clause = first_help_clause(*metric);
  if (clause.starts_with("how often")) return value == 1 ? "once" : number + " times";
  // A counter's help begins with what it counts.
  if (unit.empty() || metric->kind == core::Metric::Kind::counter ||
      clause.find(unit) != clause.npos)
    return number;
  if (value != 1 || !unit.ends_with('s')) return number + " " + unit;
  return "1 " + (unit.ends_with("ies") ? unit.substr(0, unit.size() - 3) + "y"
                                       : unit.substr(0, unit.size() - 1));
}

// --- Comparisons.

std::string describe_bound(Op op, const std::string& value) {
  constexpr std::string_view kWords[] = {"",         "not ",       "less than ",
                                         "at most ", "more than ", "at least "};
  return std::string(kWords[static_cast<std::size_t>(op)]) + value;
}

std::string describe_outcome(core::Outcome outcome) {
  return outcome == core::Outcome::ok       ? "answered"
         : outcome == core::Outcome::failed ? "refused"
                                            : "left without an answer";
}

// Follows `lost`.
std::string describe_drop_reason(const std::string& reason) {
  if (reason == "any") return "";
  if (reason == "loss") return " on the network";
  if (reason == "partition") return " at a partition";
  if (reason == "down") return " to a node that is down";
  return " (" + reason + ")";
}

std::string message_name(const std::string& type) {
  return type == "any" ? "message" : type + " message";
}

// For terms that count nodes, operations or messages, which make a whole sentence; otherwise empty.
std::string describe_count(const guide::Lab& lab, const Condition& c) {
  const Condition::Operand& o = c.left;
  const bool none = c.op == Op::eq && c.right.value == 0,
             some = c.op == Op::gt && c.right.value == 0;
  const bool singular = none || some || c.right.value == 1;
  const std::string much = none   ? "no"
                           : some ? "at least 1"
                                  : describe_bound(c.op, describe_value(lab, o, c.right.value));
  const std::string are = singular ? " is " : "s are ";
  if (o.term == Term::count)
    return much + " node" + are + (singular ? singular_role(lab, o.what) : plural_role(o.what));
  if (o.term == Term::ops) return much + " operation" + are + describe_outcome(o.outcome);
  if (o.term == Term::sent) return much + " " + message_name(o.what) + are + "sent";
  if (o.term == Term::dropped)
    return much + " message" + are + "lost" + describe_drop_reason(o.what);
  if (o.term == Term::elapsed)
    return much + (c.right.value == 1000 ? " has passed" : " have passed");
  return "";
}

std::string describe_comparison(const guide::Lab& lab, const Condition& c) {
  const std::string subject = describe_operand(lab, c.left);
  if (c.right.term != Term::number)
    return subject + ": " + (c.op == Op::eq ? "the same as " : describe_bound(c.op, "")) +
           describe_operand(lab, c.right);
  if (const std::string sentence = describe_count(lab, c); !sentence.empty()) return sentence;
  const std::string value = describe_value(lab, c.left, c.right.value);
  const core::Metric* const metric = find_operand_metric(lab, c.left);
  if (metric != nullptr && !metric->states.empty() && c.op == Op::gt && c.right.value == 0)
    return subject + ": not " + value;
  return subject + ": " +
         (c.op == Op::eq && value == "0 times" ? "never" : describe_bound(c.op, value));
}

std::string describe_guarantee(check::Promise promise, bool holds) {
  using check::Promise;
  if (promise == Promise::lossless) return holds ? "no message is skipped" : "a message is skipped";
  if (promise == Promise::duplicate_free)
    return holds ? "no message is processed twice" : "a message is processed twice";
  if (promise == Promise::ordered)
    return holds ? "messages stay in order" : "messages get out of order";
  if (promise == Promise::phantom_free)
    return holds ? "only sent messages arrive" : "a message arrives that was not sent";
  if (promise == Promise::caught_up)
    return holds ? "every message is received in the end" : "a message is never received";
  std::string name = core::text(promise);
  std::replace(name.begin(), name.end(), '-', ' ');
  if (name.ends_with("able") || name.ends_with("al") || promise == Promise::convergent)
    return std::string("what the clients see is ") + (holds ? "" : "not ") + name;
  return "the guarantee \"" + name + (holds ? "\" is kept" : "\" is broken");
}

}  // namespace

std::string describe_operand(const guide::Lab& lab, const Condition::Operand& o) {
  switch (o.term) {
    case Term::sum:
      return describe_measurement(lab, o) + " (all nodes together)";
    case Term::max:
      return describe_measurement(lab, o) + " (highest)";
    case Term::min:
      return describe_measurement(lab, o) + " (lowest)";
    case Term::of_node:
    case Term::gained:
      return describe_measurement(lab, o);
    case Term::p50:
      return describe_measurement(lab, o) + " (median)";
    case Term::p99:
      return describe_measurement(lab, o) + " (slowest 1%)";
    case Term::epoch_of:
      return "the term of " + describe_node(o.node);
    case Term::max_epoch:
      return "the highest term";
    case Term::elapsed:
      return "time that has passed";
    case Term::count:
      return "nodes that are " + plural_role(o.what);
    case Term::ops:
      return "operations that are " + describe_outcome(o.outcome);
    case Term::sent:
      return message_name(o.what) + "s sent";
    case Term::dropped:
      return "messages lost" + describe_drop_reason(o.what);
    case Term::number:
      break;
  }
  return strings::format_count(o.value);
}

std::string describe_first_event(const guide::Lab& lab, const Condition::Operand& o) {
  if (o.term == Term::sent) return "first " + message_name(o.what) + " sent";
  if (o.term == Term::dropped) return "first message lost" + describe_drop_reason(o.what);
  if (o.term == Term::ops) return "first operation " + describe_outcome(o.outcome);
  const std::string label = describe_measurement(lab, o);
  if (label.starts_with("how often ")) return label.substr(10) + " for the first time";
  return label.starts_with("times ") ? label.substr(6) + " for the first time" : "first " + label;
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

std::string describe_condition(const guide::Lab& lab, const Condition& c) {
  switch (c.kind) {
    case Condition::Kind::compare:
      return describe_comparison(lab, c);
    case Condition::Kind::is_role:
      return describe_node(c.node) + (c.negated ? " is not " : " is ") + singular_role(lab, c.what);
    case Condition::Kind::heard:
      return "a node logs \"" + c.what + "\"";
    case Condition::Kind::read:
      return "a client reads \"" + c.what + "\"";
    case Condition::Kind::violation:
      return c.negated        ? "no invariant is broken"
             : c.what.empty() ? "a guarantee is broken"
                              : "a guarantee is broken: \"" + c.what + "\"";
    case Condition::Kind::promise:
      return describe_guarantee(c.promise, !c.negated);
  }
  return c.text;
}

std::string describe_condition_topic(const guide::Lab& lab, const Condition& c) {
  switch (c.kind) {
    case Condition::Kind::compare:
      return c.left.term == Term::count ? "how many nodes are " + plural_role(c.left.what)
                                        : describe_operand(lab, c.left);
    case Condition::Kind::is_role:
      return !c.node.empty() && is_lower(c.node[0]) ? "which node is " + describe_node(c.node)
                                                    : "what becomes of " + c.node;
    case Condition::Kind::heard:
      return "what the nodes log";
    case Condition::Kind::read:
      return "what a client reads";
    case Condition::Kind::violation:
      return "whether a guarantee is broken";
    case Condition::Kind::promise:
      return "what the clients see";
  }
  return "";
}

std::string describe_current_value(const guide::Lab& lab, const Condition& c,
                                   const std::string& now) {
  if (now.empty()) return "";
  if (c.kind == Condition::Kind::heard || c.kind == Condition::Kind::read) return now;
  if (c.kind == Condition::Kind::violation) return now == "none" ? "none so far" : now;
  if (c.kind != Condition::Kind::compare) return "now " + now;
  const std::vector<std::string> text = core::split_words(now);
  double left = 0, right = 0;
  if (text.empty() || !core::parse(text[0], left)) return now;
  const bool both = text.size() == 3 && core::parse(text[2], right);
  return "now " + describe_value(lab, c.left, left) +
         (both ? " against " + describe_value(lab, c.right, right) : "");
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
