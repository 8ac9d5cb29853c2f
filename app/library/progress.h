// Interprets the user's lab progress: which predictions were wrong, and which are due for review.
#pragma once
#include <vector>

#include "app/library/library.h"
#include "labs/guide/lab.h"

namespace library {

// Identifies a lab's question by its step and its index in that step.
using QuestionId = std::pair<std::size_t, std::size_t>;

// Predictions that have turned out wrong, and were not corrected since.
std::vector<QuestionId> wrong_answers(const guide::Lab& lab, const LabProgress& progress);

struct DueReview {
  std::size_t lab = 0;  // Index into the list.
  QuestionId question;
  bool operator==(const DueReview&) const = default;
};
// A wrong answer is asked again after the user has worked on two other labs, until it is answered
// correctly. Oldest first.
inline constexpr std::size_t kLabsBetween = 2;
std::vector<DueReview> reviews_due(const std::vector<guide::Lab>& labs,
                                   const std::map<std::string, LabProgress>& progress,
                                   std::size_t labs_between = kLabsBetween);

bool has_won(const guide::Challenge& challenge, const LabProgress& progress);

}  // namespace library
