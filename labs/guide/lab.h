// A lab: one Markdown file that reads well as a page, runs in the window, and runs headless as a
// test.
//
//   # Title              prose, then at most one ```lab and exactly one ```system block
//   ## Step              the situation, in a sentence or two that don't give the answer away. Then
//                        up to four moments, in order:
//   ```show              what the window shows, from this step on (direction.h)
//   ### Predict
//   ```ask               the question, then `[ ] choice` or `[x] the right one`, each followed by
//                        indented lines that explain it
//   ### Act              what to do, with the mouse first
//   ```do                commands (labs/engine/world/command.h): what `Do it for me` runs
//   ```hint              where to look; without one, the window says where the commands are found
//   ### Watch            what to look at while it happens
//   ```until             conditions (condition.h), one per line; the step is done when all of them
//                        hold
//   ### Explain          what happened and why; shown when the step is done
//   ## Challenge: TITLE  any number of these, after the steps: see challenge.h
//
// The user sees one moment at a time. A step with a `do` block is not done until a command has been
// given in it. Time slows down when its conditions are met, and the explanation links to those
// events. A setting in `without` keeps its value through the whole lab, whatever the steps set it
// to.
#pragma once
#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "labs/engine/world/command.h"
#include "labs/guide/challenge.h"
#include "labs/guide/condition.h"
#include "labs/guide/direction.h"
#include "labs/guide/system_toml.h"

namespace guide {

struct Choice {
  std::string text, explanation;
  bool right = false;
};
struct Question {
  std::string question;
  std::vector<Choice> choices;
};

struct LabStep {
  std::string title;
  std::string prose;  // The situation: the Markdown before the first moment, without the blocks.
  std::string act, watch, explain;          // The text of these moments.
  std::vector<world::ScriptLine> commands;  // `do`
  std::vector<Condition> until;
  std::vector<Question> asks;
  std::string hint;
  Direction show;
  // From `any GROUP` in `do`: where a command names a node of these groups, another will do.
  std::vector<std::string> any_of;
};

enum class Difficulty : std::uint8_t { beginner, intermediate, advanced };
constexpr std::array<std::string_view, 3> names(Difficulty) {
  return {"beginner", "intermediate", "advanced"};
}

struct Lab {
  std::string name;  // The file name, without .md.
  std::string title, prose;
  std::string text;  // The whole file.
  // From the `lab` block:
  std::string family = "other";
  std::size_t number = 0;              // Its position in teaching order; 0: none.
  std::string summary;                 // One line, for the gallery.
  Difficulty level{};                  // The expected prior knowledge.
  std::size_t minutes = 0;             // The time it takes when read in full; 0: not given.
  std::vector<std::string> builds_on;  // Labs that explain what this one assumes.
  std::uint64_t seed = 1;              // The default seed.
  core::Duration limit = std::chrono::seconds(30);  // For each step.
  // Settings that remove the lab's remedy; with them, it must fail.
  std::vector<std::string> without;
  bool loopback = false;  // Also tested over real sockets.
  world::System system;
  std::string rules_error;  // Why the business rules of its `requirements` block cannot be read.
  std::vector<LabStep> steps;
  std::vector<Challenge> challenges;

  // It has no steps, and opens with its first challenge.
  bool is_incident() const {
    return steps.empty() && !challenges.empty() && challenges.front().is_incident();
  }
};

// What the conditions of this challenge need, or else those of the steps or of the incident.
Retention retention_for(const Lab& lab, const Challenge* challenge = nullptr);

// Throws BadLab, with the line.
Lab read_lab(std::string name, std::string_view text, const KindResolver& kinds);

// What can be read without the kinds of nodes: enough to list a lab, but not to run it.
struct LabOutline {
  Lab lab;                         // Its system is empty.
  std::vector<std::string> kinds;  // The kind of each group.
};
// Throws BadLab, with the line.
LabOutline read_outline(std::string name, std::string_view text);

}  // namespace guide
