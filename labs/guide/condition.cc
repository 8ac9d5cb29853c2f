#include "labs/guide/condition.h"

#include <algorithm>
#include <cmath>
#include <span>

#include "labs/guide/system_toml.h"
#include "mechanisms/core/text.h"

namespace guide {
namespace {

[[noreturn]] void fail(std::string_view line, int number, const std::string& why) {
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
std::size_t parse_operand(std::span<const std::string> words, std::string_view line, int number,
                          Condition::Operand& o) {
  if (words.empty()) return 0;
  std::string name, inside;
  if (call(words[0], name, inside)) {
    std::vector<std::string> all;
    for (const auto& [known, term] : kCalls) {
      all.emplace_back(known);
      if (known != name) continue;
      o.term = term == Measure::max && inside == "epoch" ? Measure::max_epoch : term;
      o.what = inside;
      return 1;
    }
    const std::string near = core::closest_match(name, all);
    fail(line, number,
         "there is no `" + name + "(..)`" +
             (near.empty() ? "" : ", did you mean `" + near + "(..)`?"));
  }
  if (words[0] == "elapsed") {
    o.term = Measure::elapsed;
    return 1;
  }
  if (words[0] == "ops" && words.size() > 1) {
    if (!core::parse(words[1], o.outcome))
      fail(line, number, "expected ops ok, ops failed or ops unknown");
    o.term = Measure::ops;
    o.what = words[1];
    return 2;
  }
  if (words.size() > 2 && words[1] == "of") {
    o.term = words[0] == "epoch" ? Measure::epoch_of : Measure::of_node;
    o.what = words[0];
    o.node = words[2];
    return 3;
  }
  core::Duration duration{};
  if (core::parse(words[0], o.value)) return 1;
  if (!core::parse(words[0], duration)) return 0;
  o.value = static_cast<double>(duration.count()) / 1e6;
  return 1;
}

void parse_comparison(std::span<const std::string> words, std::string_view line, int number,
                      Condition& c) {
  const std::size_t left = parse_operand(words, line, number, c.left);
  if (left == 0 || c.left.term == Measure::number)
    fail(line, number,
         "expected a term such as count(leader), METRIC of S1, gained(METRIC), ops ok or elapsed");
  words = words.subspan(left);
  if (words.size() < 2) fail(line, number, "expected TERM OP VALUE [for DURATION]");
  const auto op = std::find(std::begin(kOps), std::end(kOps), words[0]);
  if (op == std::end(kOps))
    fail(line, number, "expected ==, !=, <, <=, > or >=, not `" + words[0] + "`");
  c.op = static_cast<Condition::Op>(op - std::begin(kOps));
  words = words.subspan(1);
  const std::size_t right = parse_operand(words, line, number, c.right);
  if (right == 0)
    fail(line, number, "expected a number, a duration or a term, not `" + words[0] + "`");
  if (right != words.size()) fail(line, number, "`" + words[right] + "` is unexpected here");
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
bool value_of(const Condition::Operand& o, const RunStats& facts, double& value) {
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
  for (const auto& [node, one] : *values)
    value = o.term == Measure::sum   ? value + one
            : o.term == Measure::max ? std::max(value, one)
                                     : std::min(value, one);
  return true;
}

}  // namespace

Condition parse_condition_line(std::string_view line, int number) {
  Condition c;
  c.text = line;
  c.line = number;
  std::vector<std::string> words = core::split_words(line);
  if (words.empty()) fail(line, number, "expected a condition");
  if (const std::string first = words[0]; first == "heard" || first == "read" ||
                                          (first == "violation" && line.find('/') != line.npos)) {
    // Everything between the slashes is literal text.
    const auto open = line.find('/'), close = line.rfind('/');
    if (open == std::string_view::npos || close <= open + 1)
      fail(line, number, "expected " + first + " /TEXT/");
    c.kind = first == "read" ? Condition::Kind::read : Condition::Kind::heard;
    c.what = line.substr(open + 1, close - open - 1);
    words = core::split_words(line.substr(close + 1));
    words.insert(words.begin(), first);
  }
  if (words.size() > 2 && words[words.size() - 2] == "for") {
    if (!core::parse(words.back(), c.hold) || c.hold <= core::Duration{})
      fail(line, number, "`for` needs a duration such as 3s");
    words.resize(words.size() - 2);
  }
  const auto is = [&](std::initializer_list<std::string_view> wanted) {
    return std::equal(words.begin(), words.end(), wanted.begin(), wanted.end());
  };
  c.negated = words[0] == "no" || words[0] == "not";
  if (is({"violation"}) || is({"no", "violation"})) {
    c.kind = Condition::Kind::violation;
  } else if (words.size() == (words[0] == "not" ? 2u : 1u) &&
             core::parse(words.back(), c.promise)) {
    c.kind = Condition::Kind::promise;
  } else if (words[0] == "heard" || words[0] == "read") {
    if (words.size() > 1) fail(line, number, "`" + words[1] + "` is unexpected here");
  } else if (words.size() >= 3 && words[1] == "is") {
    c.kind = Condition::Kind::is_role;
    c.node = words[0];
    c.negated = words[2] == "not";
    if (words.size() != (c.negated ? 4u : 3u))
      fail(line, number, "expected NODE is ROLE, or NODE is not ROLE");
    c.what = words.back();
  } else {
    c.kind = Condition::Kind::compare;
    parse_comparison(words, line, number, c);
  }
  return c;
}

std::optional<double> evaluate_operand(const Condition::Operand& operand, const RunStats& facts) {
  double value = 0;
  return value_of(operand, facts, value) ? std::optional(value) : std::nullopt;
}

State evaluate(const Condition& c, const RunStats& facts) {
  switch (c.kind) {
    case Condition::Kind::violation:
      return {facts.violation().empty()
                  ? c.negated
                  : !c.negated && facts.violation().find(c.what) != std::string::npos,
              facts.violation().empty() ? "none" : facts.violation()};
    case Condition::Kind::heard:
      return {facts.log_contains(c.what), facts.log_contains(c.what) ? "yes" : "not yet"};
    case Condition::Kind::read:
      return {facts.last_value_read() == c.what,
              facts.last_value_read().empty() ? "not yet" : '"' + facts.last_value_read() + '"'};
    case Condition::Kind::promise: {
      check::Limits limits;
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
      const auto& standing = facts.node_role(node->id);
      const std::string role = standing.up ? standing.role : "down";
      // `leader is not S3` asks who the leader is; `S3 is leader` what S3 is.
      const bool same = role == c.what || node->name == c.what;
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
