#include "app/library/progress.h"

#include <algorithm>

namespace library {

std::vector<QuestionId> wrong_answers(const guide::Lab& lab, const LabProgress& progress) {
  std::vector<QuestionId> wrong;
  for (const auto& [question, choice] : progress.answers) {
    const auto& [step, ask] = question;
    if (progress.pending_steps.contains(step)) continue;
    // The progress may be from an older version of the lab.
    if (step >= lab.steps.size() || ask >= lab.steps[step].asks.size()) continue;
    const auto& choices = lab.steps[step].asks[ask].choices;
    if (choice >= choices.size() || choices[choice].right) continue;
    const auto review = progress.reviews.find(question);
    if (review == progress.reviews.end() || !review->second.right) wrong.push_back(question);
  }
  return wrong;
}

std::vector<DueReview> reviews_due(const std::vector<guide::Lab>& labs,
                                   const std::map<std::string, LabProgress>& progress,
                                   std::size_t labs_between) {
  std::vector<std::pair<std::int64_t, DueReview>> due;
  for (std::size_t i = 0; i < labs.size(); ++i) {
    const auto it = progress.find(labs[i].name);
    if (it == progress.end()) continue;
    for (const QuestionId& question : wrong_answers(labs[i], it->second)) {
      const auto review = it->second.reviews.find(question);
      const std::int64_t asked =
          review == it->second.reviews.end() ? it->second.when : review->second.when;
      const auto since = std::count_if(progress.begin(), progress.end(), [&](const auto& other) {
        return other.first != labs[i].name && other.second.steps_done > 0 &&
               other.second.when > asked;
      });
      if (static_cast<std::size_t>(since) >= labs_between) due.push_back({asked, {i, question}});
    }
  }
  std::stable_sort(due.begin(), due.end(),
                   [](const auto& a, const auto& b) { return a.first < b.first; });
  std::vector<DueReview> reviews;
  for (const auto& entry : due) reviews.push_back(entry.second);
  return reviews;
}

bool has_won(const guide::Challenge& challenge, const LabProgress& progress) {
  const auto it = progress.challenges.find(challenge.title);
  return it != progress.challenges.end() && it->second.won;
}

}  // namespace library
