// Parses commands. command_text.cc formats them.
#include "labs/engine/world/command.h"

#include <algorithm>
#include <map>
#include <optional>

#include "labs/engine/world/links.h"
#include "mechanisms/core/abbreviate.h"
#include "mechanisms/core/text.h"

namespace world {
namespace {

// The words of one command, consumed from the front.
class TokenReader {
 public:
  explicit TokenReader(std::string_view line) : line_(line), tokens_(core::split_words(line)) {}

  bool empty() const { return next_ == tokens_.size(); }
  const std::string& peek() const { return tokens_[next_]; }
  std::string take(const char* expected) {
    if (empty()) throw_syntax_error(std::string("expected ") + expected);
    return tokens_[next_++];
  }
  bool take_if(std::string_view word) {
    if (empty() || tokens_[next_] != word) return false;
    ++next_;
    return true;
  }
  // Consumes the last word if it is this one.
  bool take_last_if(std::string_view word) {
    if (empty() || tokens_.back() != word) return false;
    tokens_.pop_back();
    return true;
  }
  const std::string& last() const { return tokens_.back(); }
  std::string take_last(const char* expected) {
    if (empty()) throw_syntax_error(std::string("expected ") + expected);
    std::string word = std::move(tokens_.back());
    tokens_.pop_back();
    return word;
  }
  std::vector<std::string> take_rest() {
    std::vector<std::string> rest(tokens_.begin() + static_cast<std::ptrdiff_t>(next_),
                                  tokens_.end());
    next_ = tokens_.size();
    return rest;
  }
  void expect_end() {
    if (!empty()) throw_syntax_error("`" + peek() + "` is unexpected here");
  }
  // Node and group names cannot contain spaces, which would split them in the command's text.
  void require_plain_names(const std::vector<std::string>& names) const {
    for (const auto& name : names)
      if (name.empty() || name.find_first_of(" \t\r") != std::string::npos)
        throw_syntax_error("`" + core::abbreviate(name) +
                           "` is not a valid name: names cannot contain spaces");
  }
  const std::vector<std::string>& all() const { return tokens_; }
  // Throws the error, with the command's usage.
  [[noreturn]] void throw_syntax_error(const std::string& why) const {
    std::string message = "`" + core::abbreviate(line_, 120) + "`: " + core::abbreviate(why, 240);
    for (const auto& form : command_syntaxes())
      if (!tokens_.empty() && form.verb == tokens_[0])
        message += "; usage: " + std::string(form.form);
    throw BadCommand(message);
  }

  template <class T>
  T parse_value(const std::string& word, const char* expected) const {
    T v{};
    if (!core::parse(word, v))
      throw_syntax_error("expected " + std::string(expected) + ", not `" + word + "`");
    return v;
  }
  core::Duration parse_duration(const std::string& word) const {
    return parse_value<core::Duration>(word, "a duration such as 20ms");
  }
  double parse_probability(const std::string& word) const {
    const auto p = parse_value<double>(word, "a percentage such as 5%");
    if (p < 0 || p > 1)
      throw_syntax_error("expected a percentage between 0% and 100%, not `" + word + "`");
    return p;
  }

 private:
  std::string_view line_;
  std::vector<std::string> tokens_;
  std::size_t next_ = 0;
};

NodeSelector parse_node_selector(TokenReader& tokens) {
  NodeSelector selector = tokens.take_rest();
  if (selector.empty()) tokens.throw_syntax_error("expected at least one node");
  for (const auto& word : selector)
    if (word == "|" || word == "->" || word == "<->")
      tokens.throw_syntax_error("expected nodes only, not `" + word + "`");
  return selector;
}

// `A.. | B.. | C..` or `A.. -> B..`
void parse_partition_sides(TokenReader& tokens, std::vector<NodeSelector>& groups, bool& one_way) {
  groups.emplace_back();
  while (!tokens.empty()) {
    const std::string word = tokens.take("a node");
    if (word == "|" || word == "->") {
      if (groups.back().empty()) tokens.throw_syntax_error("expected a node before `" + word + "`");
      if (word == "->" && groups.size() > 1)
        tokens.throw_syntax_error("`->` must be between exactly two groups");
      if (word == "|" && one_way) tokens.throw_syntax_error("either `->` or `|`");
      one_way = one_way || word == "->";
      groups.emplace_back();
    } else {
      groups.back().push_back(word);
    }
  }
  if (groups.back().empty()) tokens.throw_syntax_error("expected a node at the end");
  if (groups.size() < 2) tokens.throw_syntax_error("expected two groups");
}

LinkSelector parse_link_selector(TokenReader& tokens) {
  LinkSelector result;
  NodeSelector* side = &result.from;
  while (!tokens.empty()) {
    const std::string word = tokens.take("a node");
    if (word == "<->" || word == "->") {
      if (side == &result.to) tokens.throw_syntax_error("expected only one arrow");
      result.both = word == "<->";
      side = &result.to;
    } else {
      side->push_back(word);
    }
  }
  if (result.from.empty()) tokens.throw_syntax_error("expected at least one node");
  if (side == &result.to && result.to.empty())
    tokens.throw_syntax_error("expected a node after the arrow");
  return result;
}

// `20ms`, or a distribution, which may have spaces around its commas and plus signs.
void parse_delay_argument(TokenReader& tokens, LinkFaultCommand& disturb) {
  std::string amount = tokens.take_last("how long, or `off`");
  const auto count = [&](char c) { return std::count(amount.begin(), amount.end(), c); };
  const auto goes_on = [&] {
    return count(')') > count('(') || amount.starts_with('+') || tokens.last().ends_with('+');
  };
  if (amount.ends_with(')'))
    while (!tokens.empty() && goes_on()) amount.insert(0, tokens.take_last(""));
  if (const auto why = parse_link_delay(amount, disturb.duration, disturb.distribution);
      !why.empty())
    tokens.throw_syntax_error(why);
}

Command parse_link_fault(TokenReader& tokens, LinkFault fault) {
  LinkFaultCommand disturb;
  disturb.fault = fault;
  const bool off = tokens.take_last_if("off");
  if (fault == LinkFault::clog) {
    disturb.amount = off ? 0 : 1;
  } else if (!off && fault == LinkFault::attack) {
    LinkAttack attack{};
    if (!core::parse(tokens.take_last("which attack, or `off`"), attack))
      tokens.throw_syntax_error("expected listen, replay, alter or off at the end");
    disturb.amount = static_cast<std::uint64_t>(attack);
  } else if (!off && fault == LinkFault::delay) {
    parse_delay_argument(tokens, disturb);
  } else if (!off) {
    const std::string amount = tokens.take_last("how much, or `off`");
    if (fault == LinkFault::jitter) {
      disturb.duration = tokens.parse_duration(amount);
      if (disturb.duration < core::Duration{})
        tokens.throw_syntax_error("a delay cannot be negative");
    } else if (fault == LinkFault::bandwidth) {
      disturb.amount = tokens.parse_value<std::uint64_t>(amount, "bytes per second such as 64KiB");
    } else {
      disturb.probability = tokens.parse_probability(amount);
    }
  }
  disturb.where = parse_link_selector(tokens);
  return disturb;
}

Command parse_clock_command(TokenReader& tokens, ClockFault fault) {
  ClockCommand clock;
  clock.fault = fault;
  const std::string amount = tokens.take_last("how far");
  if (amount == "off" && fault != ClockFault::jump) {
  } else if (fault == ClockFault::drift) {
    const double rate = tokens.parse_value<double>(amount, "a rate such as +2%");
    if (rate <= -0.95 || rate > 10)
      tokens.throw_syntax_error("drift must be between -95% and +1000%");
    clock.ppm = static_cast<std::int64_t>(rate * 1e6 + (rate < 0 ? -0.5 : 0.5));
  } else {
    clock.by = tokens.parse_duration(amount);
  }
  clock.who = parse_node_selector(tokens);
  return clock;
}

// Reports an unknown disk fault, with the valid ones and the closest match.
[[noreturn]] void fail_unknown_disk_fault(const TokenReader& tokens, const std::string& word) {
  std::vector<std::string> valid_names;
  std::string list;
  for (const auto name : names(DiskFault{})) {
    list += (valid_names.empty() ? "" : ", ") + std::string(name);
    valid_names.emplace_back(name);
  }
  const std::string near = core::closest_match(word, valid_names);
  tokens.throw_syntax_error("`" + word + "` is not a disk fault; expected one of " + list +
                            (near.empty() ? "" : ", did you mean `" + near + "`?"));
}

// `A.. FAULT` or `A.. FAULT AMOUNT`
Command parse_disk_command(TokenReader& tokens) {
  DiskCommand disk;
  NodeSelector arguments = tokens.take_rest();
  if (arguments.empty()) tokens.throw_syntax_error("expected nodes and a fault");
  const auto takes_amount = [](DiskFault fault) {
    return fault == DiskFault::slow || fault == DiskFault::failing;
  };
  const std::string last = arguments.back();
  arguments.pop_back();
  if (last == "off" || core::parse(last, disk.fault)) {
    if (last == "off") disk.fault = DiskFault::ok;
    if (disk.fault == DiskFault::slow)
      tokens.throw_syntax_error("expected the time per write after `slow`, such as 10ms");
    if (disk.fault == DiskFault::failing)
      tokens.throw_syntax_error(
          "expected the percentage of failing writes after `failing`, such as 5%");
  } else if (!arguments.empty() && core::parse(arguments.back(), disk.fault)) {
    if (!takes_amount(disk.fault)) tokens.throw_syntax_error("`" + last + "` is unexpected here");
    if (disk.fault == DiskFault::slow) {
      disk.slow = tokens.parse_duration(last);
      if (disk.slow < core::Duration{})
        tokens.throw_syntax_error("the time per write cannot be negative");
    } else {
      disk.probability = tokens.parse_probability(last);
    }
    arguments.pop_back();
  } else {
    // If the last word is an amount such as `5ms`, the invalid fault is the word before it, unless
    // that is the only node.
    core::Duration duration{};
    const bool amount = last.ends_with('%') || core::parse(last, duration);
    fail_unknown_disk_fault(tokens, amount && arguments.size() > 1 ? arguments.back() : last);
  }
  if (arguments.empty()) tokens.throw_syntax_error("expected at least one node");
  disk.who = arguments;
  return disk;
}

Command parse_lie_command(TokenReader& tokens) {
  LieCommand lie;
  const std::string how = tokens.take_last("which lie, or off");
  if (!core::parse(how, lie.how))
    tokens.throw_syntax_error("expected silent, equivocate, forge, replay or off, not `" + how +
                              "`");
  lie.who = parse_node_selector(tokens);
  return lie;
}

Command parse_steal_command(TokenReader& tokens) {
  StealCommand steal;
  steal.what = tokens.take_last("nodes, and what to steal");
  steal.who = parse_node_selector(tokens);
  return steal;
}

Command parse_move_command(TokenReader& tokens) {
  MoveCommand move;
  const std::string place = tokens.take_last("nodes and a zone");
  if (!tokens.take_last_if("to")) tokens.throw_syntax_error("expected `to` and a zone at the end");
  if (const auto why = core::parse_location(place, move.to); !why.empty())
    tokens.throw_syntax_error(why);
  move.who = parse_node_selector(tokens);
  return move;
}

Command parse_set_command(TokenReader& tokens) {
  SetCommand set;
  std::vector<std::string> arguments = tokens.take_rest();
  if (arguments.empty()) tokens.throw_syntax_error("expected name=value");
  const auto equals = arguments.back().find('=');
  if (equals == std::string::npos || equals == 0)
    tokens.throw_syntax_error("expected name=value, not `" + arguments.back() + "`");
  set.name = arguments.back().substr(0, equals);
  set.value = arguments.back().substr(equals + 1);
  arguments.pop_back();
  tokens.require_plain_names(arguments);
  set.who = arguments;
  return set;
}

constexpr core::Duration kShortestBeat = std::chrono::milliseconds(1);
// So that sums of times cannot overflow.
constexpr core::Duration kMaxScript = std::chrono::hours(24 * 365);

Command parse_composite_fault(TokenReader& tokens, FaultPattern pattern) {
  CompositeFault composite;
  composite.pattern = pattern;
  // From the end: [every T] [for T], in either order.
  std::vector<std::string> arguments = tokens.take_rest();
  const auto take_pair = [&](std::string_view name, core::Duration& into) {
    if (arguments.size() < 2 || arguments[arguments.size() - 2] != name || into != core::Duration{})
      return false;
    into = tokens.parse_duration(arguments.back());
    if (into < kShortestBeat || into > kMaxScript)
      tokens.throw_syntax_error("expected a time from 1ms to a year after `" + std::string(name) +
                                "`, not `" + arguments.back() + "`");
    arguments.resize(arguments.size() - 2);
    return true;
  };
  while (take_pair("for", composite.length) || take_pair("every", composite.every)) {}
  for (const std::string_view name : {"for", "every"})
    if (std::ranges::contains(arguments, name))
      tokens.throw_syntax_error("`" + std::string(name) +
                                "` must appear once, at the end, with a time such as 5s");
  if (composite.every != core::Duration{} && pattern != FaultPattern::flap &&
      pattern != FaultPattern::strobe_skews)
    tokens.throw_syntax_error("`every` is not allowed here");
  for (const std::string_view sign : {"|", "->", "<->"})
    if (std::ranges::contains(arguments, sign) && (sign != "|" || pattern != FaultPattern::flap))
      tokens.throw_syntax_error("`" + std::string(sign) + "` is not allowed here");
  if (pattern == FaultPattern::flap) {
    if (composite.every == core::Duration{}) tokens.throw_syntax_error("expected `every 500ms`");
    composite.groups.emplace_back();
    for (const auto& word : arguments)
      if (word == "|") composite.groups.emplace_back();
      else composite.groups.back().push_back(word);
    if (composite.groups.size() != 2 || composite.groups[0].empty() || composite.groups[1].empty())
      tokens.throw_syntax_error("expected two groups");
    return composite;
  }
  if (pattern == FaultPattern::strobe_skews) {
    if (arguments.empty()) tokens.throw_syntax_error("expected an offset such as 200ms");
    composite.amount = tokens.parse_duration(arguments.back());
    arguments.pop_back();
    if (composite.every == core::Duration{}) composite.every = std::chrono::milliseconds(100);
  }
  if (!arguments.empty()) composite.groups.push_back(arguments);
  return composite;
}

Command parse_partition_command(TokenReader& tokens) {
  Partition partition;
  partition.reset = tokens.take_last_if("reset");
  parse_partition_sides(tokens, partition.groups, partition.one_way);
  return partition;
}

Command parse_isolate_command(TokenReader& tokens) {
  Partition partition;
  partition.reset = tokens.take_last_if("reset");
  partition.groups = {parse_node_selector(tokens), {"rest"}};
  return partition;
}

Command parse_heal_command(TokenReader& tokens) {
  Heal heal;
  if (!tokens.empty()) parse_partition_sides(tokens, heal.groups, heal.one_way);
  return heal;
}

Command parse_load_command(TokenReader& tokens) {
  const std::string rate = tokens.take("operations per second, or off");
  tokens.expect_end();
  if (rate == "off") return LoadCommand{0};
  std::string_view number = rate;
  if (number.ends_with("/s")) number.remove_suffix(2);
  const auto value =
      tokens.parse_value<double>(std::string(number), "operations per second such as 200");
  if (value < 0) tokens.throw_syntax_error("a rate cannot be negative");
  return LoadCommand{value};
}

Command parse_slow_command(TokenReader& tokens) {
  const bool off = tokens.take_last_if("off");
  SlowCommand slow;
  const std::string amount = off ? "0s" : tokens.take_last("how long each step takes, or off");
  if (!amount.ends_with('x')) slow.each_step = tokens.parse_duration(amount);
  else if (!core::parse(amount.substr(0, amount.size() - 1), slow.cpu_divisor) ||
           !(slow.cpu_divisor >= 1 && slow.cpu_divisor <= 1e9))
    tokens.throw_syntax_error("expected a factor of at least 1, such as 40x");
  if (slow.each_step < core::Duration{})
    tokens.throw_syntax_error("the time per step cannot be negative");
  slow.who = parse_node_selector(tokens);
  return slow;
}

Command parse_lifecycle_command(TokenReader& tokens, LifecycleAction action) {
  LifecycleCommand life;
  life.what = action;
  life.wipe = action == LifecycleAction::restart && tokens.take_last_if("wipe");
  life.who = parse_node_selector(tokens);
  return life;
}

// The text after the first words, verbatim, including quotes.
std::string_view text_after_words(std::string_view line, std::size_t word_count) {
  constexpr std::string_view kBlanks = " \t\r";
  const auto skip_blanks = [&] {
    line.remove_prefix(std::min(line.find_first_not_of(kBlanks), line.size()));
  };
  for (; word_count > 0; --word_count) {
    skip_blanks();
    bool quoted = false;
    for (; !line.empty() && (quoted || !kBlanks.contains(line.front())); line.remove_prefix(1))
      if (line.front() == '"') quoted = !quoted;
  }
  skip_blanks();
  return line;
}

Command parse_send_command(TokenReader& tokens, std::string_view line) {
  NodeCommand tell;
  tell.who = {tokens.take("a node")};
  tokens.require_plain_names(tell.who);
  if (tokens.empty()) tokens.throw_syntax_error("expected some text");
  tell.words = std::string(text_after_words(line, 2));
  while (!tell.words.empty() && (tell.words.back() == ' ' || tell.words.back() == '\r'))
    tell.words.pop_back();
  return tell;
}

[[noreturn]] void fail_unknown_verb(const std::string& verb) {
  std::vector<std::string> verbs;
  for (const auto& form : command_syntaxes()) verbs.emplace_back(form.verb);
  const std::string near = core::closest_match(verb, verbs);
  throw BadCommand("unknown command `" + core::abbreviate(verb) + "`" +
                   (near.empty() ? "" : ", did you mean `" + near + "`?"));
}

Command parse_manual_delivery(TokenReader& tokens, bool drop) {
  ManualDelivery command;
  command.drop = drop;
  if (tokens.empty()) return command;
  command.from = {tokens.take("a node")};
  command.to = {tokens.take("a destination node")};
  if (!tokens.empty()) {
    command.count =
        tokens.parse_value<std::uint64_t>(tokens.take("a count"), "a number of messages");
    if (command.count == 0) tokens.throw_syntax_error("expected at least one message");
  }
  tokens.expect_end();
  return command;
}

Command parse_fire_timer_command(TokenReader& tokens) {
  FireTimer fire;
  fire.timer = tokens.take_last("which timer");
  tokens.require_plain_names(tokens.all());
  fire.who = parse_node_selector(tokens);
  return fire;
}

}  // namespace

Command parse_command(std::string_view line) {
  TokenReader tokens(line);
  if (tokens.empty()) throw BadCommand("expected a command");
  const std::string verb = tokens.take("a command");
  if (verb != "set" && verb != "send" && verb != "mark" && verb != "fire")
    tokens.require_plain_names(tokens.all());
  if (verb == "partition") return parse_partition_command(tokens);
  if (verb == "isolate") return parse_isolate_command(tokens);
  if (verb == "heal") return parse_heal_command(tokens);
  if (verb == "slow") return parse_slow_command(tokens);
  if (verb == "disk") return parse_disk_command(tokens);
  if (verb == "lie") return parse_lie_command(tokens);
  if (verb == "steal") return parse_steal_command(tokens);
  if (verb == "move") return parse_move_command(tokens);
  if (verb == "load") return parse_load_command(tokens);
  if (verb == "set") return parse_set_command(tokens);
  if (verb == "send") return parse_send_command(tokens, line);
  if (verb == "deliver" || verb == "drop") return parse_manual_delivery(tokens, verb == "drop");
  if (verb == "fire") return parse_fire_timer_command(tokens);
  if (LinkFault fault{}; core::parse(verb, fault)) return parse_link_fault(tokens, fault);
  if (LifecycleAction life{}; core::parse(verb, life)) return parse_lifecycle_command(tokens, life);
  if (ClockFault clock{}; core::parse(verb, clock)) return parse_clock_command(tokens, clock);
  if (FaultPattern pattern{}; core::parse(verb, pattern))
    return parse_composite_fault(tokens, pattern);
  if (verb == "mark") {
    std::string text;
    for (const auto& word : tokens.take_rest())
      // Joined by single spaces.
      for (const auto& part : core::split_words(word)) text += (text.empty() ? "" : " ") + part;
    return MarkCommand{text};
  }
  if (verb == "stop") {
    tokens.expect_end();
    return Stop{};
  }
  if (verb == "wait") {
    const core::Duration time = tokens.parse_duration(tokens.take("how long"));
    tokens.expect_end();
    if (time < core::Duration{}) tokens.throw_syntax_error("the time cannot be negative");
    return Wait{time};
  }
  fail_unknown_verb(verb);
}

std::vector<ScriptLine> parse_script(std::string_view text, int first_line) {
  std::vector<ScriptLine> script;
  core::Duration pending{}, elapsed{};
  int number = first_line - 1;
  while (!text.empty()) {
    const auto end = text.find('\n');
    std::string_view line = text.substr(0, end);
    text.remove_prefix(end == std::string_view::npos ? text.size() : end + 1);
    ++number;
    if (const auto begin = line.find_first_not_of(" \t\r");
        begin == std::string_view::npos || line[begin] == '#')
      continue;
    try {
      const auto tokens = core::split_words(line);
      if (tokens[0] == "at") {
        core::Duration at{};
        if (tokens.size() < 3 || !core::parse(tokens[1], at))
          throw BadCommand("expected `at 2s COMMAND`");
        if (at < elapsed + pending)
          throw BadCommand("`at " + core::abbreviate(tokens[1]) +
                           "` is earlier than the previous line");
        if (at > kMaxScript) throw BadCommand("a script can last at most a year");
        pending = at - elapsed;
        line = text_after_words(line, 2);
      }
      const Command command = parse_command(line);
      if (const auto* wait = std::get_if<Wait>(&command)) {
        if (wait->time > kMaxScript - elapsed - pending)
          throw BadCommand("a script can last at most a year");
        pending += wait->time;
        continue;
      }
      script.push_back({pending, command, number});
      elapsed += pending;
      pending = {};
    } catch (const BadCommand& error) {
      throw BadCommand("line " + std::to_string(number) + ": " + error.what());
    }
  }
  // A wait at the end still lets time pass.
  if (pending > core::Duration{}) script.push_back({pending, MarkCommand{"end of script"}, number});
  return script;
}

std::string_view SetCommand::setting_name_for(std::string_view kind, std::string_view group) const {
  const auto dot = name.find('.');
  const std::string_view first = std::string_view(name).substr(0, dot);
  return dot != std::string::npos && (first == kind || first == group)
             ? std::string_view(name).substr(dot + 1)
             : name;
}

}  // namespace world
