// Saves the user's progress: steps, predictions, hints, challenges and reviews.
#include <algorithm>

#include "app/window/shell/shell.h"

namespace window {

// A completed step stays completed, even if it is redone.
void Shell::keep_steps_done() {
  if (!player_) return;
  const View view = player_->view();
  const auto& done_at = view.status.guide.done_at;
  const auto done = static_cast<std::size_t>(std::find(done_at.begin(), done_at.end(), std::nullopt) - done_at.begin());
  const library::LabProgress& kept = progress_of(view.lab.name);
  if (view.lab.steps.empty() || (done <= kept.steps_done && kept.steps == view.lab.steps.size())) return;
  library::LabProgress progress = kept;
  progress.steps_done = std::max(done, kept.steps_done);
  progress.steps = view.lab.steps.size();
  library_.keep_progress(view.lab.name, progress);
}

// Only the first answer to a prediction counts.
void Shell::keep_answer(const Answered& answered) {
  if (!player_) return;
  const View view = player_->view();
  if (answered.step >= view.lab.steps.size() || answered.ask >= view.lab.steps[answered.step].asks.size()) return;
  library::LabProgress progress = progress_of(view.lab.name);
  const auto& choices = view.lab.steps[answered.step].asks[answered.ask].choices;
  if (!progress.answers.emplace(std::pair(answered.step, answered.ask), answered.choice).second ||
      answered.choice >= choices.size())
    return;
  progress.sure[{answered.step, answered.ask}] = answered.sure;
  if (choices[answered.choice].right) ++progress.right_answers;
  progress.steps = view.lab.steps.size();
  library_.keep_progress(view.lab.name, progress);
}

void Shell::keep_hint(const HintUsed&) {
  if (!player_) return;
  library::LabProgress progress = progress_of(player_->view().lab.name);
  ++progress.hints;
  progress.steps = player_->view().lab.steps.size();
  library_.keep_progress(player_->view().lab.name, progress);
}

// Each run counts once, even if its end is re-run.
void Shell::keep_attempt() {
  if (!player_) return;
  const View view = player_->view();
  const auto& attempt = view.status.attempt;
  if (!attempt || attempt->state == guide::AttemptStatus::State::open) return void(attempt_ended_.reset());
  const auto one = std::find_if(view.lab.challenges.begin(), view.lab.challenges.end(),
                                [&](const guide::Challenge& c) { return c.title == attempt->title; });
  if (attempt_ended_ == attempt->ended || one == view.lab.challenges.end()) return;
  attempt_ended_ = attempt->ended;
  library::LabProgress progress = progress_of(view.lab.name);
  progress.steps = view.lab.steps.size();
  library::ChallengeProgress& kept = progress.challenges[attempt->title];
  ++kept.tries;
  const bool won = attempt->state == guide::AttemptStatus::State::won;
  // A score under different rules, from an older version of the lab, is not comparable.
  if (won && attempt->score && (!kept.won || kept.score != one->score.text || one->score.beats(*attempt->score, kept.best)))
    kept.best = *attempt->score, kept.score = one->score.text;
  kept.won = kept.won || won;
  library_.keep_progress(view.lab.name, progress);
}

void Shell::keep_review(const Reviewed& reviewed) {
  library::LabProgress progress = progress_of(reviewed.lab);
  progress.reviews[{reviewed.step, reviewed.ask}] = {
      std::chrono::duration_cast<std::chrono::seconds>(std::chrono::system_clock::now().time_since_epoch()).count(),
      reviewed.right};
  library_.keep_progress(reviewed.lab, progress);
}

void Shell::skip_lab(const SkipLab& skipped) {
  library::LabProgress progress = progress_of(skipped.lab);
  progress.skipped = skipped.on;
  library_.keep_progress(skipped.lab, progress);
}

// Starts a new run. Another attempt at a hidden bug may get a different bug.
void Shell::try_challenge(const guide::Lab& lab, std::size_t which) {
  if (which >= lab.challenges.size()) return;
  const guide::Challenge& challenge = lab.challenges[which];
  const auto& kept = progress_of(lab.name).challenges;
  const auto known = kept.find(challenge.title);
  session::Origin origin;
  origin.lab = lab;
  origin.seed = lab.seed + (challenge.bugs.empty() || known == kept.end() ? 0 : known->second.tries);
  origin.settings = guide::settings_of(challenge, origin.seed);
  origin.challenge = which;
  begin(std::move(origin));
}

}  // namespace window
