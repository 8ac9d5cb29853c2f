// From requirements to two or three systems that could meet them, each of them reviewed.
#pragma once
#include "labs/analysis/review/review.h"

namespace advice {

struct Candidate {
  std::string title;
  std::string text;                                                              // A whole design.
  std::vector<std::string> reasons{}, gives_up{}, avoid{}, monitor{}, limits{};  // Sentences.
  std::vector<std::string> labs{};  // The names of those that teach its mechanisms.
  review::Report report{};
  bool is_drawn = false;  // It has started from the person's own system.
};

// Requirements that cannot be met together.
struct Conflict {
  std::vector<review::Topic> topics;
  std::string sentence;  // Why, and what to write instead.
  review::Evidence run{};
};

struct Advice {
  std::vector<Candidate>
      candidates{};  // In the end, those that pass come first, the most conventional on top.
  std::vector<Conflict> conflicts{};
  double progress = 0;  // From 0 to 1.
  bool is_complete = false;
};

// As review::Options.
struct Options {
  unsigned threads = 0;
  std::function<bool()> go_on = [] { return true; };
  std::function<void(const Advice&)> on_progress = [](const Advice&) {};
};

// `drawn`: a `system` block. If it is a whole system, it becomes the first candidate, with the changes
// that it needs. Throws review::BadRequirement.
Advice advise(const review::Entries& requirements, const review::Entries& assumptions,
              const Options& options = {}, const std::string& drawn = "");

}  // namespace advice
