// What the player tells the user when a run's status changes.
#include "app/window/shell/player.h"
#include "app/window/shell/recording_indicator.h"
#include "labs/text/format.h"

namespace window {

// Pause when an attempt is over, so that the user can see how it ended.
void Player::report_attempt_end(const session::Status& before, const session::Status& status) {
  using State = guide::AttemptStatus::State;
  if (!status.attempt || !before.attempt || before.attempt->state != State::open ||
      status.attempt->state == State::open)
    return;
  playing_ = false;
  if (status.attempt->incident) {
    // The postmortem shows the whole run, with its cause.
    Branch& branch = current_branch();
    branch.line = std::make_unique<timeline::Timeline>(branch.session->recording());
    behind_ = false;
    pending_.enqueue(ClearSelection{});
    return pending_.enqueue(FitTime{});
  }
  pending_.enqueue(status.attempt->state == State::won
                       ? ShowToast{"Challenge won."}
                       : ShowToast{"This attempt is over: " + status.attempt->why});
}

void Player::report_rejected_commands(ActionQueue& answers) {
  const auto& refused = current_branch().status.refused;
  for (; rejections_reported_ < refused.size(); ++rejections_reported_)
    answers.enqueue(ShowToast{
        refused[rejections_reported_].command + ": " + refused[rejections_reported_].why, true});
}

// Reports a full disk when the problem starts and when it ends. The top bar shows it in between.
void Player::report_file_status(const session::Status& before, const session::Status& status) {
  for (std::size_t i = before.notices.size(); i < status.notices.size(); ++i)
    pending_.enqueue(ShowToast{status.notices[i] + ".", true});
  if (before.file.trouble.empty() == status.file.trouble.empty()) return;
  if (!status.file.trouble.empty())
    return pending_.enqueue(ShowToast{recording_indicator(status).tip, true});
  const std::uint64_t lost = status.file.lost;
  pending_.enqueue(ShowToast{
      lost == 0 ? "Recording resumed. Nothing was lost."
                : "Recording resumed. " + strings::format_count(static_cast<double>(lost)) +
                      " events are missing. The bar at the bottom shows where.",
      lost > 0});
}

}  // namespace window
