#include "app/window/shell/controllers/progress_tracker.h"

#include <algorithm>
#include <chrono>

namespace window {

const library::LabProgress& ProgressTracker::for_lab(const std::string& lab) const {
  const auto it = library_.progress().find(lab);
  return it == library_.progress().end() ? no_progress_ : it->second;
}

// A completed step stays completed, even if it is redone.
void ProgressTracker::record_steps(const RunView& view) {
  const auto& done_at = view.status.guide.done_at;
  const auto done = static_cast<std::size_t>(
      std::find(done_at.begin(), done_at.end(), std::nullopt) - done_at.begin());
  const library::LabProgress& saved = for_lab(view.lab.name);
  const auto is_done = [&](std::size_t step) {
    return step < done_at.size() && done_at[step].has_value();
  };
  const bool is_saved = done <= saved.steps_done && saved.steps == view.lab.steps.size() &&
                        std::ranges::none_of(saved.pending_steps, is_done);
  if (view.lab.steps.empty() || is_saved) return;
  library::LabProgress progress = saved;
  std::erase_if(progress.pending_steps, is_done);
  progress.steps_done = std::max(done, saved.steps_done);
  progress.steps = view.lab.steps.size();
  library_.save_progress(view.lab.name, progress);
}

// Each run counts once, even if its end is re-run.
void ProgressTracker::record_attempt(const RunView& view) {
  const auto& attempt = view.status.attempt;
  if (!attempt || attempt->state == guide::AttemptStatus::State::open)
    return void(attempt_ended_.reset());
  const auto it =
      std::find_if(view.lab.challenges.begin(), view.lab.challenges.end(),
                   [&](const guide::Challenge& c) { return c.title == attempt->title; });
  if (attempt_ended_ == attempt->ended || it == view.lab.challenges.end()) return;
  attempt_ended_ = attempt->ended;
  library::LabProgress progress = for_lab(view.lab.name);
  progress.steps = view.lab.steps.size();
  library::ChallengeProgress& saved = progress.challenges[attempt->title];
  ++saved.tries;
  const bool won = attempt->state == guide::AttemptStatus::State::won;
  // A score under different rules, from an older version of the lab, is not comparable.
  if (won && attempt->score &&
      (!saved.won || saved.score != it->score.text ||
       it->score.beats(*attempt->score, saved.best))) {
    saved.best = *attempt->score;
    saved.score = it->score.text;
  }
  saved.won = saved.won || won;
  library_.save_progress(view.lab.name, progress);
}

// Only the first answer to a prediction counts.
void ProgressTracker::record_answer(const RunView& view, const RecordAnswer& answered) {
  if (answered.step >= view.lab.steps.size() ||
      answered.ask >= view.lab.steps[answered.step].asks.size())
    return;
  library::LabProgress progress = for_lab(view.lab.name);
  const auto& choices = view.lab.steps[answered.step].asks[answered.ask].choices;
  if (!progress.answers.emplace(std::pair(answered.step, answered.ask), answered.choice).second ||
      answered.choice >= choices.size())
    return;
  progress.pending_steps.insert(answered.step);
  progress.sure[{answered.step, answered.ask}] = answered.sure;
  if (choices[answered.choice].right) ++progress.right_answers;
  progress.steps = view.lab.steps.size();
  library_.save_progress(view.lab.name, progress);
}

void ProgressTracker::record_hint(const RunView& view) {
  library::LabProgress progress = for_lab(view.lab.name);
  ++progress.hints;
  progress.steps = view.lab.steps.size();
  library_.save_progress(view.lab.name, progress);
}

void ProgressTracker::record_review(const RecordReview& reviewed) {
  library::LabProgress progress = for_lab(reviewed.lab);
  progress.reviews[{reviewed.step, reviewed.ask}] = {
      std::chrono::duration_cast<std::chrono::seconds>(
          std::chrono::system_clock::now().time_since_epoch())
          .count(),
      reviewed.right};
  library_.save_progress(reviewed.lab, progress);
}

}  // namespace window
