// A challenge at the end of a lab: a goal and a budget, but no instructions.
//
//   ## Challenge: TITLE    the goal, in a sentence or two
//   ```challenge           its rules, in TOML (`parse_challenge_rules` has the full list)
//   ```until               the goal: conditions (condition.h) that must hold at the same time
//   ```never               conditions that fail the attempt as soon as they hold
//   ```bugs                instead of `until`: one of several bugs is switched on, and the user
//                          must identify it
//   ```do                  a solution, used only by the tests
//   ```hint                shown after a failed attempt
//   ```show                what the window shows (direction.h)
//
// A challenge with actions is an incident. Each of its `bugs` is a fault that happens by itself,
// `until` says when the system has recovered, and there is no `do`.
//
//   ```alerts              alerts (playbook.h); the first one that holds pages the user
//   ```actions             all that the user can do: a label, then an indented script
//   ```harm                `TERM # WORDS`: what the incident has cost
//   ```postmortem          shown afterwards, whatever the cause was
#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "labs/engine/world/command.h"
#include "labs/guide/condition.h"
#include "labs/guide/direction.h"

namespace guide {

struct ScoringRule {
  enum class Kind : std::uint8_t { commands, time, value } kind{};
  bool most = false;  // Whether higher is better.
  Condition::Operand value;
  std::string text = "fewest commands";  // As it was written.
  bool beats(double score, double other) const { return most ? score > other : score < other; }
};

// One of the bugs that the seed chooses from.
struct Bug {
  std::string setting;  // The setting that switches it on: `raft.flaw.forget_vote=on`.
  // The answer that names it, and how to distinguish it from the others.
  std::string text, explanation;
  // What reveals it when the solution is played; nullopt: the absence of all the others.
  std::optional<Condition> seen;
  // In an incident, instead of the setting: what goes wrong, and the action that ends it.
  std::vector<world::ScriptLine> faults{};
  std::string remedy{};
};

// The command `mark LABEL` starts it.
struct IncidentAction {
  std::string label;
  std::vector<world::ScriptLine> script;
};

struct Challenge {
  std::string title, prose;
  core::Duration time = std::chrono::seconds(60);  // Of the run.
  std::size_t commands = 0;                        // The maximum number; 0: unlimited.
  std::vector<std::string> allowed, forbidden;  // See command_rules.h. If none is allowed, all are.
  std::vector<std::string> settings;            // Overrides of the lab's system.
  ScoringRule score;
  std::vector<Condition> until, never;
  std::string question;  // Of the bugs.
  std::vector<Bug> bugs;
  std::vector<world::ScriptLine> solution;
  std::string hint;
  Direction show;
  std::vector<Condition> alerts;
  std::vector<Condition> harm;  // Only their left sides and their words matter.
  std::vector<IncidentAction> actions;
  std::string postmortem;
  int line = 0;

  bool is_incident() const { return !actions.empty(); }
};

// The index of the bug that is switched on; 0 if the challenge has none.
std::size_t bug_for_seed(const Challenge& challenge, std::uint64_t seed);
// All of its setting overrides, including the bug's.
std::vector<std::string> settings_of(const Challenge& challenge, std::uint64_t seed);
// Its `do` block or, for an incident, the remedy a few seconds after the fault.
std::vector<world::ScriptLine> solution_of(const Challenge& challenge, std::uint64_t seed);
// The first seed after this one that chooses another bug; the same one if there are no bugs.
std::uint64_t next_seed(const Challenge& challenge, std::uint64_t seed);

// Parsers for a lab file; all throw BadLab, with the line number.
void parse_challenge_rules(std::string_view toml, int first_line, Challenge& challenge);
void parse_bugs_block(std::string_view text, int first_line, Challenge& challenge);
void parse_actions_block(std::string_view text, int first_line, Challenge& challenge);
void parse_harm_block(std::string_view text, int first_line, Challenge& challenge);
void validate_challenge(const Challenge& challenge);

}  // namespace guide
