#include "labs/guide/lab.h"

#include <algorithm>
#include <array>
#include <utility>

#include "labs/guide/condition_names.h"
#include "labs/guide/markdown.h"
#include "labs/guide/playbook.h"
#include "labs/guide/requirements/rules.h"
#include "labs/guide/toml_parsing.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace guide {
namespace {

constexpr std::size_t kMaxFile = 1 << 20;
constexpr std::size_t kMaxSteps = 100;

// Reads the file line by line, without line ends.
struct LineReader {
  std::string_view rest;
  int number = 0;
  bool next(std::string_view& line) {
    if (rest.empty()) return false;
    const auto end = rest.find('\n');
    line = rest.substr(0, end);
    rest.remove_prefix(end == std::string_view::npos ? rest.size() : end + 1);
    if (line.ends_with('\r')) line.remove_suffix(1);
    ++number;
    return true;
  }
};

[[noreturn]] void throw_lab_error(int line, const std::string& why) {
  throw BadLab("line " + std::to_string(line) + ": " + why);
}

// The parser's position within a step.
enum class StepPhase : std::uint8_t { situation, predict, act, watch, explain };
constexpr std::array<std::string_view, 5> kMoments{"the title", "Predict", "Act", "Watch",
                                                   "Explain"};

void trim_blank_lines(std::string& text) {
  text.erase(0, text.find_first_not_of('\n'));
  text.resize(text.find_last_not_of('\n') + 1);
}

// The parser's state.
struct ParseState {
  Lab lab;
  const KindResolver* kinds = nullptr;  // Null for an outline.
  std::vector<std::string> kind_names{};
  StepPhase moment{};
  bool has_lab = false, has_system = false;
  int without_line = 0;
  std::vector<world::Rule> rules{};  // They may come before their system.
};

// A mistake in them must not keep a person from opening the design to mend it.
void parse_lab_rules(std::string_view text, int first_line, ParseState& reading) try {
  reading.rules = read_rules(text, first_line);
} catch (const BadLab& bad) {
  reading.lab.rules_error = bad.what();
}

void parse_lab_metadata(std::string_view text, int first_line, ParseState& reading) {
  if (std::exchange(reading.has_lab, true))
    throw_lab_error(first_line - 1, "there is a second lab block");
  Lab& lab = reading.lab;
  const toml::table root = parse_toml(text, first_line, "lab");
  const std::vector<std::string> valid_keys{"family",  "number",  "summary",   "level",
                                            "minutes", "seed",    "builds_on", "limit",
                                            "without", "loopback"};
  for (const auto& [key, value] : root) {
    const int line = first_line + std::max(static_cast<int>(value.source().begin.line), 1) - 1;
    const std::string name(key.str());
    const auto text_value = value.value<std::string>();
    if (name == "family" && text_value) {
      lab.family = *text_value;
    } else if (name == "summary" && text_value) {
      lab.summary = *text_value;
    } else if (name == "number" && value.is_integer() && *value.value<std::int64_t>() >= 1 &&
               *value.value<std::int64_t>() <= 999) {
      lab.number = static_cast<std::size_t>(*value.value<std::int64_t>());
    } else if (name == "level" && text_value) {
      if (!core::parse(*text_value, lab.level))
        throw_lab_error(line, "level must be beginner, intermediate or advanced");
    } else if (name == "minutes" && value.is_integer() && *value.value<std::int64_t>() >= 1 &&
               *value.value<std::int64_t>() <= 240) {
      lab.minutes = static_cast<std::size_t>(*value.value<std::int64_t>());
    } else if (name == "builds_on" && value.is_array()) {
      for (const auto& item : *value.as_array()) {
        if (!item.is_string())
          throw_lab_error(line,
                          "builds_on must be a list of lab names, such as [\"raft-elections\"]");
        lab.builds_on.push_back(*item.value<std::string>());
      }
    } else if (name == "seed" && value.is_integer() && *value.value<std::int64_t>() >= 0) {
      lab.seed = static_cast<std::uint64_t>(*value.value<std::int64_t>());
    } else if (name == "loopback" && value.is_boolean()) {
      lab.loopback = *value.value<bool>();
    } else if (name == "limit" && text_value) {
      if (!core::parse(*text_value, lab.limit) || lab.limit <= core::Duration{})
        throw_lab_error(line, "limit takes a duration such as \"30s\"");
    } else if (name == "without" && value.is_array()) {
      reading.without_line = line;
      for (const auto& item : *value.as_array()) {
        if (!item.is_string())
          throw_lab_error(line, "without must be a list of strings, such as [\"raft.voters=1\"]");
        lab.without.push_back(*item.value<std::string>());
      }
    } else {
      const std::string near = core::closest_match(name, valid_keys);
      throw_lab_error(line,
                      "the lab block has no `" + name + "` of this type" +
                          (near.empty() || near == name ? "" : ", did you mean `" + near + "`?"));
    }
  }
}

Question read_question(std::string_view text, int first_line) {
  Question ask;
  std::vector<int> at;  // The lines of the choices.
  LineReader lines{text, first_line - 1};
  std::string_view line;
  while (lines.next(line)) {
    const std::string_view trimmed = strings::trim(line);
    if (trimmed.empty()) continue;
    const bool right = line.starts_with("[x] ");
    if (right || line.starts_with("[ ] ")) {
      if (ask.question.empty())
        throw_lab_error(lines.number, "an ask block must begin with its question");
      ask.choices.push_back({std::string(strings::trim(line.substr(4))), "", right});
      at.push_back(lines.number);
    } else if (line.starts_with('[')) {
      throw_lab_error(lines.number,
                      "a choice must begin with `[ ] `, or with `[x] ` if it is correct");
    } else {
      std::string& into = ask.choices.empty() ? ask.question : ask.choices.back().explanation;
      into += (into.empty() ? "" : " ") + std::string(trimmed);
    }
  }
  const auto rights = std::count_if(ask.choices.begin(), ask.choices.end(),
                                    [](const Choice& c) { return c.right; });
  if (ask.choices.size() < 2 || rights != 1)
    throw_lab_error(first_line - 1,
                    "an ask block needs at least two choices, exactly one of them marked [x]");
  for (std::size_t i = 0; i < ask.choices.size(); ++i)
    if (ask.choices[i].explanation.empty())
      throw_lab_error(at[i], "the choice `" + ask.choices[i].text + "` has no explanation");
  return ask;
}

void read_conditions(std::string_view text, int first_line, std::vector<Condition>& until,
                     Condition (*parse_line)(std::string_view, int) = parse_condition_line) {
  LineReader lines{text, first_line - 1};
  std::string_view line;
  while (lines.next(line))
    if (const auto trimmed = strings::trim(line); !trimmed.empty() && trimmed[0] != '#')
      until.push_back(parse_line(trimmed, lines.number));
}

void read_commands(std::string_view text, int first_line,
                   std::vector<world::ScriptLine>& commands) {
  try {
    for (auto& line : world::parse_script(text, first_line)) commands.push_back(std::move(line));
  } catch (const world::BadCommand& bad) {
    throw BadLab(bad.what());  // It names the line.
  }
}

// A step's commands, after any number of lines `any GROUP`.
void read_act(std::string_view text, int first_line, LabStep& step) {
  LineReader lines{text, first_line};
  std::string_view line;
  while (lines.rest.starts_with("any ") && lines.next(line))
    step.any_of.emplace_back(strings::trim(line.substr(4)));
  read_commands(lines.rest, lines.number, step.commands);
  if (step.commands.empty() && !step.any_of.empty())
    throw_lab_error(first_line, "`any` must be followed by commands");
}

struct CodeBlock {
  std::string info, text;
  int first_line = 0;
};

// `### Act`: what follows belongs to that moment. Other headings are prose.
bool begin_phase(const Block& block, ParseState& reading) {
  const auto title = heading_title(block, "### ");
  if (!title || reading.lab.steps.empty() || !reading.lab.challenges.empty()) return false;
  const auto* const found = std::find(kMoments.begin() + 1, kMoments.end(), *title);
  if (found == kMoments.end()) return false;
  const auto moment = static_cast<StepPhase>(found - kMoments.begin());
  if (moment <= reading.moment)
    throw_lab_error(block.line,
                    "a step has Predict, Act, Watch and Explain in this order, each at most once");
  reading.moment = moment;
  return true;
}

std::string& current_prose(ParseState& reading) {
  if (!reading.lab.challenges.empty()) return reading.lab.challenges.back().prose;
  if (reading.lab.steps.empty()) return reading.lab.prose;
  LabStep& step = reading.lab.steps.back();
  switch (reading.moment) {
    case StepPhase::act:
      return step.act;
    case StepPhase::watch:
      return step.watch;
    case StepPhase::explain:
      return step.explain;
    default:
      return step.prose;
  }
}

void check_block_phase(const std::string& info, int fence, StepPhase moment) {
  if (moment == StepPhase::situation) return;  // A short step needs no headings.
  const bool fits = info == "ask"     ? moment == StepPhase::predict
                    : info == "until" ? moment == StepPhase::act || moment == StepPhase::watch
                                      : moment == StepPhase::act;
  if (!fits)
    throw_lab_error(fence, "a `" + info + "` block belongs under " +
                               (info == "ask"     ? "### Predict"
                                : info == "until" ? "### Watch"
                                                  : "### Act") +
                               ", not under " +
                               std::string(kMoments[static_cast<std::size_t>(moment)]));
}

void read_challenge_block(const CodeBlock& block, Challenge& challenge) {
  const std::vector<std::string> valid_keys{"challenge", "until", "never",     "bugs",
                                            "do",        "hint",  "show",      "alerts",
                                            "actions",   "harm",  "postmortem"};
  if (block.info == "challenge")
    return parse_challenge_rules(block.text, block.first_line, challenge);
  if (block.info == "until") return read_conditions(block.text, block.first_line, challenge.until);
  if (block.info == "never") return read_conditions(block.text, block.first_line, challenge.never);
  if (block.info == "bugs") return parse_bugs_block(block.text, block.first_line, challenge);
  if (block.info == "do") return read_commands(block.text, block.first_line, challenge.solution);
  if (block.info == "hint") return void(challenge.hint += block.text);
  if (block.info == "show") return read_direction(block.text, block.first_line, challenge.show);
  if (block.info == "alerts")
    return read_conditions(block.text, block.first_line, challenge.alerts, parse_alert_line);
  if (block.info == "actions") return parse_actions_block(block.text, block.first_line, challenge);
  if (block.info == "harm") return parse_harm_block(block.text, block.first_line, challenge);
  if (block.info == "postmortem") return void(challenge.postmortem += block.text);
  const std::string near = core::closest_match(block.info, valid_keys);
  throw_lab_error(block.first_line - 1, "a challenge has no `" + block.info + "` block" +
                                            (near.empty() ? "" : ", did you mean `" + near + "`?"));
}

void parse_code_block(const CodeBlock& block, ParseState& reading) {
  Lab& lab = reading.lab;
  if (!lab.challenges.empty()) return read_challenge_block(block, lab.challenges.back());
  const std::vector<std::string> in_lab{"lab", "system"},
      in_step{"do", "until", "ask", "hint", "show"};
  const bool top = lab.steps.empty();
  const int fence = block.first_line - 1;
  const bool blank = block.text.find_first_not_of(" \t\r\n") == std::string::npos;
  if (block.info == "lab" && top) return parse_lab_metadata(block.text, block.first_line, reading);
  if (block.info == "system" && top) {
    if (std::exchange(reading.has_system, true))
      throw_lab_error(fence, "there is a second system block");
    if (reading.kinds == nullptr)
      reading.kind_names = read_kind_names(block.text, block.first_line);
    else lab.system = parse_system_toml(block.text, *reading.kinds, block.first_line);
    return;
  }
  if (!top && std::ranges::contains(in_step, block.info)) {
    if (blank) throw_lab_error(fence, "this " + block.info + " block is empty");
    LabStep& step = lab.steps.back();
    if (block.info == "show") return read_direction(block.text, block.first_line, step.show);
    check_block_phase(block.info, fence, reading.moment);
    if (block.info == "do") return read_act(block.text, block.first_line, step);
    if (block.info == "until") return read_conditions(block.text, block.first_line, step.until);
    if (block.info == "ask")
      return step.asks.push_back(read_question(block.text, block.first_line));
    step.hint += (step.hint.empty() ? "" : "\n") + std::string(strings::trim(block.text));
    return;
  }
  if (block.info == "requirements") return parse_lab_rules(block.text, block.first_line, reading);
  if (block.info == "assumptions") return;  // Of a review: labs/analysis/review/design.h.
  // Any other block is prose: code that the page shows.
  std::vector<std::string> settings = in_lab;
  settings.insert(settings.end(), in_step.begin(), in_step.end());
  if (std::ranges::contains(settings, block.info))
    throw_lab_error(fence, "a `" + block.info + "` block belongs " +
                               (top ? "in a step, after a ## heading" : "before the first step"));
  const std::string near = core::closest_match(block.info, settings);
  if (!block.info.empty() && !near.empty() && block.info.size() > 1)
    throw_lab_error(fence, "unknown `" + block.info + "` block, did you mean `" + near + "`?");
  current_prose(reading) += "```" + block.info + "\n" + block.text + "```\n";
}

void check_fence_closed(const Block& block) {
  // A block without a closing fence takes that of the next block, whose opening fence is then among
  // its lines.
  const std::string fence = block.source.substr(0, block.source.find_first_not_of('`'));
  const auto is_fence = [&](const Span& line) { return line.text.starts_with(fence); };
  if (!block.closed || (is_top_level_code(block) && std::ranges::any_of(block.spans, is_fence)))
    throw_lab_error(block.line, "this block is not closed");
}

void add_prose(std::string_view text, ParseState& reading) {
  LineReader lines{text, 0};
  std::string_view line;
  while (lines.next(line)) current_prose(reading) += std::string(line) + "\n";
}

// `## TITLE` or `## Challenge: TITLE`
void begin_section(std::string_view title, int line, ParseState& reading) {
  constexpr std::string_view kChallenge = "Challenge: ";
  Lab& lab = reading.lab;
  if (title.starts_with(kChallenge)) {
    if (lab.challenges.size() == kMaxSteps)
      throw_lab_error(line, "a lab has at most 100 challenges");
    lab.challenges.emplace_back();
    lab.challenges.back().title = strings::trim(title.substr(kChallenge.size()));
    lab.challenges.back().line = line;
    const auto same = [&](const Challenge& challenge) {
      return challenge.title == lab.challenges.back().title;
    };
    if (lab.challenges.back().title.empty() ||
        std::count_if(lab.challenges.begin(), lab.challenges.end(), same) > 1)
      throw_lab_error(line, "a challenge needs a title, `## Challenge: ...`");
    return;
  }
  if (!lab.challenges.empty()) throw_lab_error(line, "steps must come before challenges");
  if (lab.steps.size() == kMaxSteps) throw_lab_error(line, "a lab has at most 100 steps");
  if (title.empty()) throw_lab_error(line, "a step must begin with its title, `## ...`");
  const Direction inherited = lab.steps.empty() ? Direction{} : lab.steps.back().show;
  lab.steps.emplace_back();
  lab.steps.back().title = title;
  lab.steps.back().show = inherited;
  reading.moment = StepPhase::situation;
}

void check_challenge(const Lab& lab, const Challenge& challenge) {
  validate_challenge(challenge);
  validate_direction(challenge.show, lab.system);
  std::vector<std::vector<std::string>> variants{challenge.settings};
  for (const auto& bug : challenge.bugs)
    if (!bug.setting.empty()) variants.push_back({bug.setting});
  for (const auto& settings : variants) {
    world::System trial = lab.system;
    try {
      apply_settings(trial, settings);
    } catch (const BadLab& bad) {
      throw_lab_error(challenge.line, "in the challenge `" + challenge.title + "`: " + bad.what());
    }
  }
}

void validate_any_groups(const Lab& lab) {
  for (const LabStep& step : lab.steps)
    for (const std::string& group : step.any_of)
      if (std::ranges::count(lab.system.groups, group, &world::Group::name) == 0)
        throw_lab_error(step.commands.front().line, "in `any`: there is no group `" + group + "`");
}

void validate_without_list(const ParseState& reading) {
  for (const auto& setting : reading.lab.without) {
    world::System trial = reading.lab.system;
    try {
      apply_settings(trial, {setting});
    } catch (const BadLab& bad) {
      throw_lab_error(reading.without_line, std::string("in `without`: ") + bad.what());
    }
  }
}

// Returns false if the block is prose.
bool parse_heading_or_code_block(const Block& block, ParseState& reading) {
  Lab& lab = reading.lab;
  if (block.kind == Block::Kind::code) check_fence_closed(block);
  if (is_top_level_code(block)) {
    parse_code_block({.info = block.info, .text = plain_text(block), .first_line = block.line + 1},
                     reading);
    return true;
  }
  if (const auto title = heading_title(block, "## ")) {
    begin_section(*title, block.line, reading);
    return true;
  }
  if (const auto title = heading_title(block, "# ");
      title && lab.title.empty() && lab.steps.empty() && lab.challenges.empty()) {
    lab.title = *title;
    return true;
  }
  return begin_phase(block, reading);
}

ParseState parse_lab(std::string name, std::string_view text, const KindResolver* kinds) {
  if (text.size() > kMaxFile) throw BadLab("a lab file can be at most 1 MiB");
  if (text.contains('\0')) throw BadLab("this is not a text file");
  if (is_too_complex(text))
    throw BadLab("the file has too many brackets, or its lists are nested too deeply");
  ParseState reading{{}, kinds};
  Lab& lab = reading.lab;
  lab.name = std::move(name);
  lab.text = text;
  if (text.starts_with("\xef\xbb\xbf")) text.remove_prefix(3);  // A UTF-8 byte order mark.
  std::size_t prose_begin = 0;
  for (const Block& block : read_markdown(text)) {
    add_prose(text.substr(prose_begin, block.offset - prose_begin), reading);
    prose_begin =
        block.offset + (parse_heading_or_code_block(block, reading) ? block.source.size() : 0);
  }
  add_prose(text.substr(prose_begin), reading);
  for (LabStep& step : lab.steps)
    for (std::string* const label : {&step.act, &step.watch, &step.explain})
      trim_blank_lines(*label);
  if (lab.title.empty()) throw_lab_error(1, "a lab must begin with its title, `# ...`");
  const int last_line = 1 + static_cast<int>(std::count(text.begin(), text.end() - 1, '\n'));
  if (!reading.has_system) throw_lab_error(last_line, "the file ends without a system block");
  for (Challenge& challenge : lab.challenges) trim_blank_lines(challenge.prose);
  return reading;
}

}  // namespace

Retention retention_for(const Lab& lab, const Challenge* challenge) {
  Retention needed;
  const auto add = [&](const std::vector<Condition>& conditions) {
    for (const Condition& condition : conditions) {
      if (condition.kind == Condition::Kind::promise) needed.history = true;
      if (condition.kind == Condition::Kind::heard) needed.phrases.insert(condition.what);
    }
  };
  if (challenge == nullptr && lab.is_incident()) challenge = &lab.challenges.front();
  if (challenge == nullptr) {
    for (const LabStep& step : lab.steps) add(step.until);
    return needed;
  }
  for (const auto* conditions :
       {&challenge->until, &challenge->never, &challenge->alerts, &challenge->harm})
    add(*conditions);
  for (const Bug& bug : challenge->bugs)
    if (bug.seen) add({*bug.seen});
  return needed;
}

Lab read_lab(std::string name, std::string_view text, const KindResolver& kinds) {
  ParseState reading = parse_lab(std::move(name), text, &kinds);
  reading.lab.system.rules = reading.rules;
  validate_without_list(reading);
  validate_any_groups(reading.lab);
  for (const Challenge& challenge : reading.lab.challenges) check_challenge(reading.lab, challenge);
  validate_condition_names(reading.lab);
  for (const LabStep& step : reading.lab.steps) validate_direction(step.show, reading.lab.system);
  return std::move(reading.lab);
}

LabOutline read_outline(std::string name, std::string_view text) {
  ParseState reading = parse_lab(std::move(name), text, nullptr);
  return {std::move(reading.lab), std::move(reading.kind_names)};
}

}  // namespace guide
