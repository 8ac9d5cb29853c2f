// A wrong prediction returns a few labs later as a short question above the labs.
#include <algorithm>

#include "app/window/pages/gallery/gallery.h"
#include "app/window/panels/guide/guide_page.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/markdown.h"
#include "app/window/widgets/widgets.h"

namespace window {
namespace {

// A question comes back after work on other labs, so its choices are in a new order each time.
std::uint64_t choice_shuffle_seed(const std::map<std::string, library::LabProgress>& progress) {
  std::int64_t last = 0;
  for (const auto& [name, lab_progress] : progress) last = std::max(last, lab_progress.when);
  return static_cast<std::uint64_t>(last);
}

}  // namespace

void Gallery::draw_review_question(const std::vector<guide::Lab>& labs,
                                   const std::map<std::string, library::LabProgress>& progress,
                                   ActionQueue& actions) {
  if (put_away_) return;
  if (!answered_) {  // Once answered, it stays until the user has read the explanation.
    const auto due = library::reviews_due(labs, progress);
    if (due.empty()) return void(review_.reset());
    if (!review_ || review_->lab != due.front().lab || review_->question != due.front().question) {
      review_ = due.front();
      picked_.reset();
    }
  }
  if (!review_ || review_->lab >= labs.size()) return;
  const guide::Lab& lab = labs[review_->lab];
  const auto [step, index] = review_->question;
  if (step >= lab.steps.size() || index >= lab.steps[step].asks.size()) return;
  const guide::Question& ask = lab.steps[step].asks[index];
  {
    const Card card({.edge = theme().accent});
    text("From \u201c" + lab.title + "\u201d", theme().muted, ui().fonts.small);
    if (!answered_) draw_markdown(lab.steps[step].prose);
    draw_bold_with_terms(ask.question);
    gap(2);
    if (!answered_) {
      for (const std::size_t i :
           shuffled_indices(ask.choices.size(), choice_shuffle_seed(progress) + step * 10 + index))
        if (radio(ask.choices[i].text, picked_ == i)) picked_ = i;
      gap(4);
      const bool chosen = picked_ && *picked_ < ask.choices.size();
      if (button("Check", {.primary = true, .enabled = chosen},
                 chosen ? "" : "Choose an answer first.") &&
          chosen) {
        answered_ = true;
        actions.enqueue(RecordReview{lab.name, step, index, ask.choices[*picked_].right});
      }
      ImGui::SameLine(0, px(12));
      if (flat_button("Not now", "Asks again the next time you open Faultline")) put_away_ = true;
    } else {
      const guide::Choice& mine = ask.choices[*picked_];
      text(mine.right ? "Right" : "Not quite", mine.right ? theme().good : theme().warn,
           ui().fonts.strong);
      if (!mine.right) {
        paragraph(mine.text, theme().text, ui().fonts.strong);
        draw_markdown(mine.explanation);
        gap(4);
      }
      const auto right = std::find_if(ask.choices.begin(), ask.choices.end(),
                                      [](const auto& choice) { return choice.right; });
      paragraph(right->text, theme().text, ui().fonts.strong);
      draw_markdown(right->explanation);
      gap(4);
      if (button("Done")) {
        answered_ = false;
        review_.reset();
        put_away_ = true;
      }
      ImGui::SameLine(0, px(12));
      if (flat_button("Open the lab", lab.title))
        actions.enqueue(OpenLab{lab.name, {}, false, {}, step});
    }
  }
  gap(16);
}

}  // namespace window
