#include "app/window/pages/gallery/review.h"

#include <algorithm>

#include "app/window/panels/guide/guide_page.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/markdown.h"
#include "app/window/widgets/widgets.h"

namespace window {
namespace {

// A question comes back after work on other labs, so its choices are in a new order each time.
std::uint64_t choice_shuffle_seed(const ProgressByLab& progress) {
  std::int64_t last = 0;
  for (const auto& [name, lab_progress] : progress) last = std::max(last, lab_progress.when);
  return static_cast<std::uint64_t>(last);
}

void draw_review_verdict(const guide::Question& ask, const guide::Choice& picked) {
  const auto explain = [](const guide::Choice& choice) {
    paragraph(choice.text, theme().text, ui().fonts.strong);
    draw_markdown(choice.explanation);
    gap(4);
  };
  text(picked.right ? "Right" : "Not quite", picked.right ? theme().good : theme().warn,
       ui().fonts.strong);
  explain(picked);
  if (!picked.right) explain(*std::ranges::find(ask.choices, true, &guide::Choice::right));
}

}  // namespace

// Those that are due come first.
std::optional<library::DueReview> MistakeReview::next_question(
    const std::vector<guide::Lab>& labs, const ProgressByLab& progress) const {
  for (const std::size_t labs_between : {library::kLabsBetween, std::size_t{0}})
    for (const library::DueReview& review : library::reviews_due(labs, progress, labs_between))
      if (std::ranges::count(asked_, review) == 0) return review;
  return std::nullopt;
}

bool MistakeReview::draw_choices(const guide::Question& ask, std::uint64_t seed) {
  for (const std::size_t i : shuffled_indices(ask.choices.size(), seed))
    if (radio(ask.choices[i].text, picked_ == i)) picked_ = i;
  gap(4);
  const bool chosen = picked_.has_value();
  return button("Check", {.primary = true, .enabled = chosen},
                chosen ? "" : "Choose an answer first.") &&
         chosen;
}

void MistakeReview::draw(const std::vector<guide::Lab>& labs, const ProgressByLab& progress,
                         ActionQueue& actions) {
  if (!current_) {
    current_ = next_question(labs, progress);
    picked_.reset();
    answered_ = false;
  }
  if (!current_) return text(asked_.empty() ? "Nothing to review." : "That was the last one.");
  // The user's own labs may have changed since.
  if (current_->lab >= labs.size()) return current_.reset();
  const guide::Lab& lab = labs[current_->lab];
  const auto [step, index] = current_->question;
  if (step >= lab.steps.size() || index >= lab.steps[step].asks.size()) return current_.reset();
  const guide::Question& ask = lab.steps[step].asks[index];
  if (picked_ >= ask.choices.size()) return current_.reset();

  const Card card;
  text("From \u201c" + lab.title + "\u201d", theme().muted, ui().fonts.small);
  draw_markdown(lab.steps[step].prose);
  draw_bold_with_terms(ask.question);
  gap(2);
  if (!answered_) {
    answered_ = draw_choices(ask, choice_shuffle_seed(progress) + step * 10 + index);
    if (answered_)
      actions.enqueue(RecordReview{lab.name, step, index, ask.choices[*picked_].right});
    return;
  }
  draw_review_verdict(ask, ask.choices[*picked_]);
  if (button("Next question")) asked_.push_back(*std::exchange(current_, std::nullopt));
  ImGui::SameLine(0, px(8));
  if (button("Open the lab")) actions.enqueue(OpenLab{lab.name, {}, false, {}, step});
}

}  // namespace window
