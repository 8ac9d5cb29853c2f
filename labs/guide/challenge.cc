#include "labs/guide/challenge.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "labs/guide/system_toml.h"
#include "labs/guide/toml_parsing.h"
#include "labs/text/strings.h"
#include "mechanisms/core/rng.h"
#include "mechanisms/core/text.h"

namespace guide {
namespace {

// From an incident's last fault to the remedy, in its solution.
constexpr core::Duration kTimeToDiagnose = std::chrono::seconds(10);

[[noreturn]] void throw_bad_lab(int line, const std::string& why) {
  throw BadLab("line " + std::to_string(line) + ": " + why);
}

std::vector<std::string> read_strings(const toml::node& value, int line, const std::string& name) {
  std::vector<std::string> items;
  if (!value.is_array())
    throw_bad_lab(line, name + " must be a list of strings, such as [\"crash\"]");
  for (const auto& item : *value.as_array()) {
    if (!item.is_string())
      throw_bad_lab(line, name + " must be a list of strings, such as [\"crash\"]");
    items.push_back(*item.value<std::string>());
  }
  return items;
}

std::vector<std::string> read_command_prefixes(const toml::node& value, int line,
                                               const std::string& name) {
  auto items = read_strings(value, line, name);
  std::vector<std::string> verbs;
  for (const auto& form : world::command_syntaxes()) verbs.emplace_back(form.verb);
  for (const auto& item : items) {
    const std::string verb = item.substr(0, item.find(' '));
    if (std::ranges::contains(verbs, verb)) continue;
    const std::string near = core::closest_match(verb, verbs);
    throw_bad_lab(line, "unknown command `" + verb + "`" +
                            (near.empty() ? "" : ", did you mean `" + near + "`?"));
  }
  return items;
}

ScoringRule parse_scoring_rule(const std::string& text, int line) {
  ScoringRule score;
  score.text = text;
  if (text == "fewest commands") return score;
  score.kind = ScoringRule::Kind::time;
  if (text == "shortest time") return score;
  score.kind = ScoringRule::Kind::value;
  score.most = text.starts_with("most ");
  if (!score.most && !text.starts_with("least "))
    throw_bad_lab(line,
                  "score must be \"fewest commands\", \"shortest time\", \"least TERM\" or \"most "
                  "TERM\", such as \"most ops ok\"");
  score.value = parse_condition_line(text.substr(text.find(' ') + 1) + " >= 0", line).left;
  return score;
}

// `COMMAND; COMMAND`, as lines of a script.
std::vector<world::ScriptLine> parse_inline_script(std::string_view text, int line) {
  try {
    return world::parse_script(strings::replace_all(std::string(text), ";", "\n"), line);
  } catch (const world::BadCommand& bad) {
    const std::string why = bad.what();
    throw_bad_lab(line, why.substr(why.find(": ") + 2));
  }
}

Bug parse_bug(std::string_view cause, std::string_view text, int line) {
  Bug bug;
  bug.text = text;
  if (cause.starts_with("at ")) bug.faults = parse_inline_script(cause, line);
  else bug.setting = cause;
  return bug;
}

void validate_incident(const Challenge& incident) {
  const auto require = [&](bool holds, const std::string& what) {
    if (!holds) throw_bad_lab(incident.line, "the incident `" + incident.title + "` needs " + what);
  };
  require(!incident.bugs.empty() && !incident.alerts.empty() && !incident.until.empty(),
          "a bugs, an alerts and an until block");
  require(incident.solution.empty(), "no do block: each cause names its remedy");
  for (const Condition& alert : incident.alerts)
    require(!alert.goal.empty(), "words for each alert, after ` # `");
  for (const Bug& bug : incident.bugs) {
    require(!bug.faults.empty(), "a fault for each cause, such as `[at 5s crash S1]`");
    require(std::ranges::count(incident.actions, bug.remedy, &IncidentAction::label) == 1,
            "a `fix` line that names one of its actions for `" + bug.text + "`");
  }
}

}  // namespace

// Reshuffled for each round, so that repeated attempts meet all of them.
std::size_t bug_for_seed(const Challenge& challenge, std::uint64_t seed) {
  const std::size_t count = challenge.bugs.size();
  if (count == 0) return 0;
  std::vector<std::size_t> order(count);
  std::iota(order.begin(), order.end(), std::size_t{0});
  core::Rng rng(seed / count);
  for (std::size_t i = count; i > 1; --i) std::swap(order[i - 1], order[rng.below(i)]);
  return order[seed % count];
}

std::vector<std::string> settings_of(const Challenge& challenge, std::uint64_t seed) {
  std::vector<std::string> settings = challenge.settings;
  if (!challenge.bugs.empty() && !challenge.is_incident())
    settings.push_back(challenge.bugs[bug_for_seed(challenge, seed)].setting);
  return settings;
}

std::vector<world::ScriptLine> solution_of(const Challenge& challenge, std::uint64_t seed) {
  if (!challenge.is_incident()) return challenge.solution;
  const Bug& cause = challenge.bugs[bug_for_seed(challenge, seed)];
  core::Duration wait = kTimeToDiagnose;
  for (const world::ScriptLine& fault : cause.faults) wait += fault.wait;
  return {{.wait = wait, .command = world::MarkCommand{cause.remedy}, .line = challenge.line}};
}

std::uint64_t next_seed(const Challenge& challenge, std::uint64_t seed) {
  const std::size_t bug = bug_for_seed(challenge, seed);
  while (challenge.bugs.size() > 1 && bug_for_seed(challenge, seed) == bug) ++seed;
  return seed;
}

//   time = "60s"             in run time; then the attempt is over
//   commands = 3             the maximum number
//   allowed = ["crash"]      commands must begin with one of these; or `forbidden = ["set"]`, with
//                            none of these
//   settings = ["K.S=V"]     overrides of the lab's system
//   score = "most ops ok"    or "fewest commands", "shortest time", "least TERM"
void parse_challenge_rules(std::string_view toml, int first_line, Challenge& challenge) {
  const std::vector<std::string> valid_keys{"time",      "commands", "allowed",
                                            "forbidden", "settings", "score"};
  for (const auto& [key, value] : parse_toml(toml, first_line, "challenge")) {
    const int line = first_line + std::max(static_cast<int>(value.source().begin.line), 1) - 1;
    const std::string name(key.str());
    if (name == "time" && value.is_string()) {
      if (!core::parse(*value.value<std::string>(), challenge.time) ||
          challenge.time <= core::Duration{})
        throw_bad_lab(line, "time takes a duration such as \"60s\"");
    } else if (name == "commands" && value.is_integer() && *value.value<std::int64_t>() >= 1) {
      challenge.commands = static_cast<std::size_t>(*value.value<std::int64_t>());
    } else if (name == "allowed") {
      challenge.allowed = read_command_prefixes(value, line, name);
    } else if (name == "forbidden") {
      challenge.forbidden = read_command_prefixes(value, line, name);
    } else if (name == "settings") {
      challenge.settings = read_strings(value, line, name);
    } else if (name == "score" && value.is_string()) {
      challenge.score = parse_scoring_rule(*value.value<std::string>(), line);
    } else {
      const std::string near = core::closest_match(name, valid_keys);
      throw_bad_lab(line,
                    "the challenge block has no `" + name + "` of this type" +
                        (near.empty() || near == name ? "" : ", did you mean `" + near + "`?"));
    }
  }
}

// The question, and then each bug: `[SETTING] answer`, with indented lines that explain it. One of
// them may be `see CONDITION`. An incident has `[at TIME COMMAND; ..] cause`, and `fix ACTION`.
void parse_bugs_block(std::string_view text, int first_line, Challenge& challenge) {
  int number = first_line - 1;
  while (!text.empty()) {
    std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    ++number;
    const bool answer = line.starts_with('[');
    line.remove_prefix(std::min(line.find_first_not_of(' '), line.size()));
    if (line.empty()) continue;
    if (answer) {
      const std::size_t end = line.find("] ");
      if (end == std::string_view::npos || end < 2 || challenge.question.empty())
        throw_bad_lab(number,
                      "a bugs block needs a question followed by bugs, such as "
                      "`[raft.flaw.forget_vote=on] Votes are forgotten`");
      challenge.bugs.push_back(parse_bug(line.substr(1, end - 1), line.substr(end + 2), number));
    } else if (challenge.bugs.empty()) {
      challenge.question += (challenge.question.empty() ? "" : " ") + std::string(line);
    } else if (Bug& bug = challenge.bugs.back();
               line.starts_with("see ") && !bug.seen && bug.explanation.empty()) {
      bug.seen = parse_condition_line(line.substr(4), number);
    } else if (line.starts_with("fix ") && bug.explanation.empty()) {
      bug.remedy = line.substr(4);
    } else {
      bug.explanation += (bug.explanation.empty() ? "" : " ") + std::string(line);
    }
  }
  if (challenge.bugs.size() < 2)
    throw_bad_lab(first_line - 1, "there must be at least two bugs to choose from");
  for (const auto& bug : challenge.bugs)
    if (bug.explanation.empty())
      throw_bad_lab(first_line - 1, "the bug `" + bug.text + "` has no explanation");
}

// Each action is a label, followed by an indented line with its script.
void parse_actions_block(std::string_view text, int first_line, Challenge& challenge) {
  std::vector<IncidentAction>& actions = challenge.actions;
  int number = first_line - 1;
  for (const std::string_view line : strings::split(text, '\n')) {
    ++number;
    if (strings::trim(line).empty()) continue;
    if (!line.starts_with(' ')) {
      actions.push_back({.label = strings::join(core::split_words(line), " "), .script = {}});
      continue;
    }
    if (actions.empty()) throw_bad_lab(number, "an action must begin with its label");
    for (const auto& command : parse_inline_script(line, number))
      actions.back().script.push_back(command);
  }
  for (const IncidentAction& action : actions)
    if (action.script.empty())
      throw_bad_lab(first_line - 1, "the action `" + action.label + "` has no commands");
}

void parse_harm_block(std::string_view text, int first_line, Challenge& challenge) {
  int number = first_line - 1;
  for (const std::string_view line : strings::split(text, '\n')) {
    ++number;
    const auto [term, words] = split_off_words(line);
    if (term.empty()) continue;
    if (words.empty())
      throw_bad_lab(number, "expected a term and its words: `ops failed # Errors`");
    challenge.harm.push_back(
        parse_condition_line(std::string(term) + " >= 0 # " + std::string(words), number));
  }
}

void validate_challenge(const Challenge& challenge) {
  if (challenge.is_incident()) return validate_incident(challenge);
  const std::string name = "the challenge `" + challenge.title + "` ";
  if (!challenge.alerts.empty() || !challenge.harm.empty() || !challenge.postmortem.empty() ||
      std::ranges::any_of(challenge.bugs, [](const Bug& bug) { return bug.setting.empty(); }))
    throw_bad_lab(challenge.line, name + "needs an actions block to be an incident");
  if (challenge.until.empty() == challenge.bugs.empty())
    throw_bad_lab(challenge.line, name + "needs either an until or a bugs block");
  if (challenge.solution.empty())
    throw_bad_lab(challenge.line, name + "needs a do block: the solution that the tests play");
  if (challenge.commands > 0 && challenge.solution.size() > challenge.commands)
    throw_bad_lab(challenge.line, name + "has a solution with more commands than it allows");
}

}  // namespace guide
