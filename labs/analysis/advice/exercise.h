// A design to make or to improve on the canvas, with the review as its judge and the cost as its score.
#pragma once
#include "labs/analysis/review/design.h"
#include "labs/analysis/review/report.h"

namespace advice {

struct Exercise {
  struct Solution {
    std::string title, explanation;
    std::string system;  // A `system` block.
  };
  std::string name, title, summary;
  std::size_t step =
      0;  // On the path from one server to a planet, from 1. 0: an interview question.
  std::string brief{}, hint{};  // Markdown.
  std::string text{};  // The design that it begins with. In an interview, it does not run yet.
  std::vector<Solution> solutions{};
  std::vector<std::string> labs{};
  // In an interview: the obvious first design, and why it fails.
  Solution first_try{};
  review::Topic missed{};  // By that design, or on the path by the one that the step begins with.

  // The rules: see assets/docs/advice.md.
  std::vector<std::string> given{};        // The groups that may not be changed.
  std::vector<std::string> entry_kinds{};  // If any: users call these, or else a single node.
  std::map<std::string, std::vector<std::string>> duties{};  // By request.
};

// The path in its order, then the interview questions. It needs no family.
const std::vector<Exercise>& exercises();
const Exercise* find_exercise(std::string_view name);
// The one that a design's text says it answers, or null.
const Exercise* exercise_of(std::string_view text);
// Why this design does not count, such as with other requirements or free work. Empty if it does.
std::string broken_rule(const Exercise& exercise, const review::Design& design);

}  // namespace advice
