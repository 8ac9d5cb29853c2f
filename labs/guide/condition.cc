#include "labs/guide/condition.h"

#include <algorithm>
#include <cmath>
#include <span>

#include "labs/engine/world/node_selection.h"
#include "labs/guide/direction.h"
#include "labs/guide/system_toml.h"
#include "mechanisms/core/text.h"

namespace guide {
namespace {

[[noreturn]] void throw_bad_condition(std::string_view line, int number, const std::string& why) {
  throw BadLab("line " + std::to_string(number) + ": `" + std::string(line) + "`: " + why);
}

// Parses `name(inside)`; returns false if the word has a different form.
bool call(const std::string& word, std::string& name, std::string& inside) {
  const auto open = word.find('(');
  if (open == std::string::npos || word.back() != ')') return false;
  name = word.substr(0, open);
  inside = word.substr(open + 1, word.size() - open - 2);
  return !inside.empty();
}

using Measure = Condition::Term;
constexpr std::pair<std::string_view, Measure> kCalls[] = {
    {"count", Measure::count}, {"sum", Measure::sum},       {"max", Measure::max},
    {"min", Measure::min},     {"gained", Measure::gained}, {"p50", Measure::p50},
    {"p99", Measure::p99},     {"sent", Measure::sent},     {"dropped", Measure::dropped}};
constexpr std::string_view kOps[] = {"==", "!=", "<", "<=", ">", ">="};

// Parses one operand from the front; returns the number of words used, or 0 if there is none.
std::size_t parse_operand(std::span<const std::string> tokens, std::string_view line, int number,
                          Condition::Operand& o) {
  if (tokens.empty()) return 0;
  std::string name, inside;
  if (call(tokens[0], name, inside)) {
    std::vector<std::string> names;
    for (const auto& [call_name, term] : kCalls) {
      names.emplace_back(call_name);
      if (call_name != name) continue;
      o.term = term == Measure::max && inside == "epoch" ? Measure::max_epoch : term;
      o.what = inside;
      return 1;
    }
    const std::string near = core::closest_match(name, names);
    throw_bad_condition(line, number,
                        "there is no `" + name + "(..)`" +
                            (near.empty() ? "" : ", did you mean `" + near + "(..)`?"));
  }
  if (tokens[0] == "elapsed") {
    o.term = Measure::elapsed;
    return 1;
  }
  if (tokens[0] == "ops" && tokens.size() > 1) {
    if (!core::parse(tokens[1], o.outcome))
      throw_bad_condition(line, number, "expected ops ok, ops failed or ops unknown");
    o.term = Measure::ops;
    o.what = tokens[1];
    return 2;
  }
  if (tokens.size() > 2 && tokens[1] == "of") {
    o.term = tokens[0] == "epoch" ? Measure::epoch_of : Measure::of_node;
    o.what = tokens[0];
    o.node = tokens[2];
    return 3;
  }
  core::Duration duration{};
  if (core::parse(tokens[0], o.value)) return 1;
  if (!core::parse(tokens[0], duration)) return 0;
  o.value = static_cast<double>(duration.count()) / 1e6;
  return 1;
}

void parse_comparison(std::span<const std::string> tokens, std::string_view line, int number,
                      Condition& c) {
  const std::size_t left = parse_operand(tokens, line, number, c.left);
  if (left == 0 || c.left.term == Measure::number)
    throw_bad_condition(
        line, number,
        "expected a term such as count(leader), METRIC of S1, gained(METRIC), ops ok or elapsed");
  tokens = tokens.subspan(left);
  if (tokens.size() < 2) throw_bad_condition(line, number, "expected TERM OP VALUE [for DURATION]");
  const auto op = std::find(std::begin(kOps), std::end(kOps), tokens[0]);
  if (op == std::end(kOps))
    throw_bad_condition(line, number, "expected ==, !=, <, <=, > or >=, not `" + tokens[0] + "`");
  c.op = static_cast<Condition::Op>(op - std::begin(kOps));
  tokens = tokens.subspan(1);
  const std::size_t right = parse_operand(tokens, line, number, c.right);
  if (right == 0)
    throw_bad_condition(line, number,
                        "expected a number, a duration or a term, not `" + tokens[0] + "`");
  if (right != tokens.size())
    throw_bad_condition(line, number, "`" + tokens[right] + "` is unexpected here");
}

bool compare(double a, Condition::Op op, double b) {
  using Op = Condition::Op;
  switch (op) {
    case Op::eq:
      return a == b;
    case Op::ne:
      return a != b;
    case Op::lt:
      return a < b;
    case Op::le:
      return a <= b;
    case Op::gt:
      return a > b;
    case Op::ge:
      return a >= b;
  }
  return false;
}

std::string number_text(double value) {
  return value == std::floor(value) && std::abs(value) < 1e15
             ? core::text(static_cast<std::int64_t>(value))
             : core::text(std::round(value * 100) / 100);
}

// The current value of one operand; false if no node matches or nothing was measured.
bool value_of(const Condition::Operand& o, const LabState& facts, double& value) {
  value = 0;
  switch (o.term) {
    case Measure::number:
      value = o.value;
      return true;
    case Measure::count:
      value = static_cast<double>(facts.count_role(o.what));
      return true;
    case Measure::gained:
      value = facts.counter_increase(o.what);
      return true;
    case Measure::p50:
      value = facts.percentile(o.what, 0.5);
      return facts.sample_count(o.what) > 0;
    case Measure::p99:
      value = facts.percentile(o.what, 0.99);
      return facts.sample_count(o.what) > 0;
    case Measure::sent:
      value = static_cast<double>(facts.sent_count(o.what));
      return true;
    case Measure::dropped:
      value = static_cast<double>(facts.dropped_count(o.what));
      return true;
    case Measure::elapsed:
      value = static_cast<double>(facts.elapsed_in_step().count()) / 1e6;
      return true;
    case Measure::ops: {
      value = static_cast<double>(facts.operation_count(o.outcome));
      return true;
    }
    case Measure::max_epoch:
      for (const auto& info : facts.nodes())
        value = std::max(value, facts.node_role(info.id).epoch);
      return true;
    case Measure::epoch_of: {
      const auto* node = facts.find(o.node);
      if (node == nullptr || !facts.node_role(node->id).up) return false;
      value = facts.node_role(node->id).epoch;
      return true;
    }
    case Measure::of_node:
    case Measure::sum:
    case Measure::max:
    case Measure::min:
      break;
  }
  const auto* values = facts.latest_values(o.what);
  if (values == nullptr || values->empty()) return false;
  if (o.term == Measure::of_node) {
    const auto* node = facts.find(o.node);
    if (node == nullptr || values->count(node->id) == 0) return false;
    value = values->at(node->id);
    return true;
  }
  value = o.term == Measure::sum ? 0 : values->begin()->second;
  for (const auto& [node, entry] : *values)
    value = o.term == Measure::sum   ? value + entry
            : o.term == Measure::max ? std::max(value, entry)
                                     : std::min(value, entry);
  return true;
}

}  // namespace

Condition parse_condition_line(std::string_view line, int number) {
  Condition c;
  std::tie(line, c.goal) = split_off_words(line);
  c.text = line;
  c.line = number;
  std::vector<std::string> tokens = core::split_words(line);
  if (tokens.empty()) throw_bad_condition(line, number, "expected a condition");
  if (const std::string first = tokens[0]; first == "heard" || first == "read" ||
                                           (first == "violation" && line.find('/') != line.npos)) {
    // Everything between the slashes is literal text.
    const auto open = line.find('/'), close = line.rfind('/');
    if (open == std::string_view::npos || close <= open + 1)
      throw_bad_condition(line, number, "expected " + first + " /TEXT/");
    c.kind = first == "read" ? Condition::Kind::read : Condition::Kind::heard;
    c.what = line.substr(open + 1, close - open - 1);
    tokens = core::split_words(line.substr(close + 1));
    tokens.insert(tokens.begin(), first);
  }
  if (tokens.size() > 2 && tokens[tokens.size() - 2] == "for") {
    if (!core::parse(tokens.back(), c.hold) || c.hold <= core::Duration{})
      throw_bad_condition(line, number, "`for` needs a duration such as 3s");
    tokens.resize(tokens.size() - 2);
  }
  const auto is = [&](std::initializer_list<std::string_view> wanted) {
    return std::equal(tokens.begin(), tokens.end(), wanted.begin(), wanted.end());
  };
  c.negated = tokens[0] == "no" || tokens[0] == "not";
  if (is({"violation"}) || is({"no", "violation"})) {
    c.kind = Condition::Kind::violation;
  } else if (tokens.size() == (tokens[0] == "not" ? 2u : 1u) &&
             core::parse(tokens.back(), c.promise)) {
    c.kind = Condition::Kind::promise;
  } else if (tokens[0] == "heard" || tokens[0] == "read") {
    if (tokens.size() > 1)
      throw_bad_condition(line, number, "`" + tokens[1] + "` is unexpected here");
  } else if (tokens.size() >= 3 && tokens[1] == "is") {
    c.kind = Condition::Kind::is_role;
    c.node = tokens[0];
    c.negated = tokens[2] == "not";
    if (tokens.size() != (c.negated ? 4u : 3u))
      throw_bad_condition(line, number, "expected NODE is ROLE, or NODE is not ROLE");
    c.what = tokens.back();
  } else {
    c.kind = Condition::Kind::compare;
    parse_comparison(tokens, line, number, c);
  }
  return c;
}

std::optional<double> evaluate_operand(const Condition::Operand& operand, const LabState& facts) {
  double value = 0;
  return value_of(operand, facts, value) ? std::optional(value) : std::nullopt;
}

ConditionState evaluate(const Condition& c, const LabState& facts) {
  switch (c.kind) {
    case Condition::Kind::violation:
      return {
          facts.violation().empty() ? c.negated : !c.negated && facts.violation().contains(c.what),
          facts.violation().empty() ? "none" : facts.violation()};
    case Condition::Kind::heard:
      return {facts.log_contains(c.what), facts.log_contains(c.what) ? "yes" : "not yet"};
    case Condition::Kind::read:
      return {facts.last_value_read() == c.what,
              facts.last_value_read().empty() ? "not yet" : '"' + facts.last_value_read() + '"'};
    case Condition::Kind::promise: {
      check::SearchLimits limits;
      limits.smallest = false;  // This is evaluated repeatedly during the run.
      const auto verdict =
          check::check_promise(facts.history(), c.promise, check::Model::kv, limits);
      using Answer = check::Verdict::Answer;
      const bool holds = verdict.answer == (c.negated ? Answer::broken : Answer::kept);
      return {holds, check::format_answer(c.promise, verdict.answer) +
                         (verdict.reason.empty() ? "" : ": " + verdict.reason)};
    }
    case Condition::Kind::is_role: {
      const auto* node = facts.find(c.node);
      if (node == nullptr) return {c.negated, "nobody"};
      const auto& role_info = facts.node_role(node->id);
      const std::string role = role_info.up ? role_info.role : "down";
      // `leader is not S3` asks who the leader is; `S3 is leader` what S3 is.
      const bool same = role == c.what || world::find_named_node(facts.nodes(), c.what) == node;
      return {same != c.negated, node->name == c.node ? role : node->name};
    }
    case Condition::Kind::compare: {
      double left = 0, right = 0;
      if (!value_of(c.left, facts, left)) return {false, "nothing yet"};
      if (!value_of(c.right, facts, right))
        return {false, number_text(left) + ", with nothing to compare it with yet"};
      std::string now = number_text(left) + (c.left.term == Measure::elapsed ? " ms" : "");
      if (c.right.term != Measure::number) now += " and " + number_text(right);
      return {compare(left, c.op, right), now};
    }
  }
  return {};
}

}  // namespace guide
