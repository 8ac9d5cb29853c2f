// What a fork does first: it replays its parent's history, using only the recording's commands.
#include <algorithm>

#include "labs/engine/session/worker.h"
#include "mechanisms/core/text.h"

namespace session {

std::vector<TimedCommand> commands_before(const record::Recording& recording, std::size_t rows) {
  std::vector<TimedCommand> given;
  recording.visit(0, rows, [&](const record::Event& event, core::BytesView body) {
    if (event.kind != record::EventKind::command || event.type != 0) return;
    given.push_back({event.at, world::parse_command(
                                   {reinterpret_cast<const char*>(body.data()), body.size()})});
  });
  return given;
}

Session::ForkHistory Session::Worker::fork_history(core::Time at, std::size_t commands) {
  ForkHistory past;
  {
    const std::lock_guard lock(mutex_);
    if (status_.rebuilding < 1) throw world::BadCommand("its history is still being replayed");
    if (!why_no_past_.empty())
      throw world::BadCommand("its history could not be replayed: " + why_no_past_);
    if (status_.attempt && status_.attempt->is_open_incident())
      throw world::BadCommand("an incident cannot be rewound until it is over");
    past.until = std::clamp(at, core::kStart, status_.now);
    for (const auto& begun : begun_)
      if (begun.first <= past.until) past.begun.push_back(begun);
    past.done_at = status_.guide.done_at;
    for (const auto& moment : status_.guide.moments)
      if (moment.at <= past.until) past.moments.push_back(moment);
    past.gestures = status_.gestures;
    if (status_.attempt) past.named = status_.attempt->answer;
  }
  for (auto& done : past.done_at)
    if (done && *done > past.until) done.reset();
  past.of = recording_;
  past.rows = recording_->first_at_or_after(past.until + core::Duration(1));
  past.commands = commands;
  return past;
}

void Session::Worker::replay_history() {
  measured_ = WallClock::now();
  const std::vector<TimedCommand> given = commands_before(*past_->of, past_->rows);
  if (!past_->begun.empty())
    lesson_->restore_progress(past_->begun, past_->done_at, past_->moments);
  for (std::size_t i = 0; i < std::min(given.size(), past_->commands); ++i) {
    if (!replay_until(given[i].at)) return;
    apply(given[i].command);
  }
  replayed_commands_ = witness_.own_commands;
  // After a refused command, the positions of the gestures are no longer known.
  for (const auto& gesture : past_->gestures)
    if (refused_.empty() && gesture.first + gesture.count <= witness_.own_commands)
      gestures_.push_back(gesture);
  if (!replay_until(past_->until)) return;
  if (past_->named) (*this)(GuessBug{*past_->named});
  if (past_->same_system && past_->commands >= given.size()) verify_replay();
  if (lesson_begun_) return;
  lesson_->begin(0);
  lesson_->evaluate_step();
}

// False: the session ended meanwhile.
bool Session::Worker::replay_until(core::Time until) {
  const double whole = static_cast<double>(past_->until.time_since_epoch().count());
  for (;;) {
    core::Time end = until;
    // Evaluate the step's conditions from when it began, since how long they have held matters.
    const bool begins =
        !lesson_begun_ && !past_->begun.empty() && past_->begun.back().first <= until;
    if (lesson_begun_) end = std::min(until, world_->now() + kSlice);
    if (begins) end = std::max(world_->now(), past_->begun.back().first);
    const bool complete =
        simulated_->run_until(end, [&, n = 0u, late = WallClock::now() + kWallSlice]() mutable {
          return ++n % kSeldom == 0 &&
                 (ended_.load(std::memory_order_relaxed) || WallClock::now() >= late);
        });
    if (ended_) return false;
    facts_->advance_time(world_->now());
    if (complete && begins) {
      lesson_->begin(past_->begun.back().second);
      lesson_begun_ = true;
    }
    // The step must not finish earlier than it originally did: some of its own commands may still
    // have been pending.
    if (lesson_begun_) lesson_->evaluate_step(step_done_in_history());
    update_challenge_attempt();
    if (whole > 0)
      rebuilding_ =
          std::min(0.999, static_cast<double>(world_->now().time_since_epoch().count()) / whole);
    publish_if_due();
    if (complete && end == until) return true;
  }
}

bool Session::Worker::step_done_in_history() const {
  const std::size_t step = past_->begun.back().second;
  return step < past_->done_at.size() && past_->done_at[step] &&
         *past_->done_at[step] <= world_->now();
}

// Another version of the program may produce a different run from the same commands, which must not
// pass as the same history.
void Session::Worker::verify_replay() {
  if (past_->rows == 0 || !live_->gaps().empty() || !past_->of->gaps().empty()) return;
  const record::Event was = past_->of->at(past_->rows - 1).event;
  bool same = was.id <= live_->size();
  if (same) {
    // This recording has all events, from the first.
    const record::Event is = live_->at(was.id - 1).event;
    same = is.at == was.at && is.kind == was.kind && is.node == was.node && is.peer == was.peer &&
           is.ref == was.ref && live_->name(is.type) == past_->of->name(was.type);
  }
  if (!same)
    error_ =
        "the replay diverged: given the same commands, this version of the program produces a "
        "different run than " +
        past_->of->header().program + " did";
}

}  // namespace session
