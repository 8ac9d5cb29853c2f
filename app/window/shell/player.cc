#include "app/window/shell/player.h"

#include <algorithm>

#include "app/window/shell/step_milestones.h"
#include "app/window/widgets/charts.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace window {

using core::Time;
using std::chrono::microseconds;

namespace {

std::shared_ptr<const record::Recording> visible_recording(const session::Session& session,
                                                           const session::Status& status) {
  const bool hides_cause = status.attempt && status.attempt->is_open_incident();
  return hides_cause ? session.symptoms() : session.shared_recording();
}

}  // namespace

Player::Player(std::unique_ptr<session::Session> first, BackgroundCloser& leaving,
               PathFactory make_path, std::function<void()> on_change)
    : closer_(leaving), make_path_(std::move(make_path)), on_change_(std::move(on_change)) {
  add_branch(std::move(first));
  update_branch_names();
  current_branch().line->catch_up(microseconds(2000));
  current_branch().status = current_branch().session->status();
  if (!current_branch().status.live) {
    live_ = false;
    at_ = core::kStart;
  }
  set_playhead(at_);
}

Player::~Player() {
  for (auto& branch : branches_) close_in_background(branch);
}

std::string Player::new_run_file_path() const {
  return make_path_ ? make_path_(current_branch().session->config().lab.name) : "";
}

void Player::close_in_background(Run run) {
  const std::string path = run.session->config().path;
  closer_.close_later(std::move(run.line));
  closer_.close_later(std::move(run.session), path);
}

void Player::clear_redo_stack(Branch& branch) {
  for (auto& undone : branch.undone) close_in_background(std::move(undone));
  branch.undone.clear();
}

void Player::close_in_background(Branch& branch) {
  clear_redo_stack(branch);
  for (auto& run : branch.before) close_in_background(std::move(run));
  close_in_background({std::move(branch.session), std::move(branch.line)});
}

// The user's choices apply to every later world, including restored ones.
void Player::apply_user_options(session::Session& session) const {
  session.on_change(on_change_);
  session.stop_at_violation(stops_at_violation_);
  session.set_file_limit(file_limit_);
}

Player::Branch& Player::add_branch(std::unique_ptr<session::Session> session) {
  Branch& branch = branches_.emplace_back();
  branch.session = std::move(session);
  apply_user_options(*branch.session);
  branch.status = branch.session->status();
  branch.line =
      std::make_unique<timeline::Timeline>(*visible_recording(*branch.session, branch.status));
  return branch;
}

// A live world may be past its last event; a loaded run ends with that event.
Time Player::end_of(const Branch& branch) const {
  return branch.status.live ? branch.status.now : branch.line->end();
}

void Player::set_playhead(Time at) {
  at_ = std::max(core::kStart, at);
  moment_ = current_branch().line->snapshot_at(at_);
}

bool Player::tick(double seconds) {
  bool changed = false;
  for (std::size_t i = 0; i < branches_.size(); ++i) {
    Branch& branch = branches_[i];
    const auto before = branch.line->rows();
    session::Status status = branch.session->status();
    if (i == current_ && is_fast_forward() && status.guide.step_done &&
        !branch.status.guide.step_done && playing_)
      stop_at_done_step();
    changed = changed || status.version != branch.status.version;
    if (i == current_) {
      report_attempt_end(branch.status, status);
      report_file_status(branch.status, status);
    }
    // A past that is being re-run is not watched.
    if (i == current_ && (branch.status.rebuilding < 1 || branch.catch_up_to != Time{}))
      slow_.rearm_from(status.now);
    branch.status = std::move(status);
    branch.known = branch.line->catch_up(microseconds(i == current_ ? 4000 : 1000));
    changed = changed || branch.line->rows() != before;
    finish_catch_up(branch);
  }
  const Time was = at_;
  advance_playback(std::min(seconds, 0.25));
  pause_on_violation();
  report_rejected_commands(pending_);
  if (changed || at_ != was) {
    set_playhead(at_);
    update_branch_names();
  }
  return changed || at_ != was;
}

// A re-run ends when it has caught up with the old run, or earlier at a violation. The user then
// continues from there.
void Player::finish_catch_up(Branch& branch) {
  if (!branch.before.empty() && !branch.before.back().change->commands &&
      branch.status.rebuilding >= 1)
    branch.before.back().change->commands = branch.status.replayed_commands;
  if (branch.catch_up_to == Time{}) return;
  const bool stands = branch.status.rebuilding >= 1 && !branch.status.working;
  if (branch.status.now < branch.catch_up_to && !stands) return;
  branch.catch_up_to = {};
  if (&branch == &current_branch()) apply_fast_forward();
}

// A world running at full speed is told so once, not in every frame.
void Player::apply_fast_forward() {
  current_branch().session->pause_when_step_done(is_fast_forward());
  if (playing_ && speed_ == 0) current_branch().session->run_at_max_speed();
}

// At high speed, the user wants to see the next step from its start.
bool Player::is_fast_forward() const { return speed_ == 0 || speed_ >= 10; }

void Player::stop_at_done_step() {
  playing_ = false;
  current_branch().session->pause();
  pending_.enqueue(ShowToast{"Step complete."});
}

void Player::advance_playback(double seconds) {
  Branch& branch = current_branch();
  const Time end = end_of(branch);
  if (branch.status.rebuilding < 1 || branch.catch_up_to != Time{}) {
    if (live_) at_ = end;
    due_ = Time::max();
    return;
  }
  if (playing_ && !(live_ && speed_ == 0)) {
    const double speed = effective_speed(seconds), ahead = speed == 0 ? 1e9 : seconds * speed;
    const Time wanted =
        speed == 0 ? end : at_ + core::Duration(static_cast<std::int64_t>(ahead * 1e9));
    if (wanted >= end) {
      live_ = true;
      behind_ = false;
    }
    at_ = live_ && !behind_ ? end : wanted;
    if (live_ && !behind_ && branch.status.live && speed != 0)
      advance_world(core::Duration(static_cast<std::int64_t>(ahead * 1e9)));
    if (live_ && !branch.status.live) playing_ = false;
    if (speed == 0) apply_fast_forward();  // It was resumed in the past and has just caught up.
  } else if (live_ && !behind_) {
    at_ = end;
  }
  if (!playing_ || !live_ || behind_) due_ = Time::max();
}

// The user's speed, or a slower one during a decisive moment. In a live world the moment is known
// only afterwards, so the display goes back to it while the world waits. A loopback world cannot
// wait, so only its playback is slowed.
double Player::effective_speed(double seconds) {
  if (current_branch().session->config().loopback && live_ && !behind_) return speed_;
  const Time until = live_ && !behind_ ? end_of(current_branch()) : at_;
  const auto cues =
      slow_motion_cues(current_branch().session->config().lab, current_branch().status,
                       current_branch().line->recording(), slow_.last_cue_time());
  if (const auto from = slow_.consume_cue(cues, until, speed_)) {
    at_ = *from;
    behind_ = live_;
  }
  const bool at_end = live_ && !behind_;
  decisive_.catch_up(*current_branch().line);
  const Time next = at_end ? end_of(current_branch()) : at_ + SlowMotion::kBefore;
  const auto moment =
      slow_.find_trigger(decisive_, std::min(next, current_branch().line->end()), speed_, seconds);
  if (moment && at_end) {
    at_ = std::max(core::kStart, *moment - SlowMotion::kBefore);
    behind_ = true;
  }
  return slow_.is_active() ? SlowMotion::kSpeed : speed_;
}

// The user has moved the current time or changed what comes next.
void Player::reset_playhead(Time at) {
  behind_ = false;
  slow_.rearm_from(at);
}

// The world runs slightly ahead of the next frame so that it never waits for the window. Its lead
// does not count as elapsed time; otherwise it would exceed the requested speed.
void Player::advance_world(core::Duration passed) {
  const Time end = end_of(current_branch());
  due_ = std::min(due_, end) + passed;
  current_branch().session->run_until(due_ + passed * 3 / 2);
}

void Player::pause_on_violation() {
  const Branch& branch = current_branch();
  if (!branch.status.violated || jumped_to_violation_ == branch.status.violated ||
      !stops_at_violation_)
    return;
  if (!branch.status.live) return;
  // Ignore a violation from before the user reached this step.
  if (branch.status.rebuilding < 1) return void(jumped_to_violation_ = branch.status.violated);
  // Slow motion is on its way there. A challenge that is over doesn't wait for that.
  if (behind_ && at_ < *branch.status.violated && (playing_ || !branch.status.attempt)) return;
  jumped_to_violation_ = branch.status.violated;
  playing_ = false;
  live_ = behind_ = false;
  at_ = *branch.status.violated;
  pending_.enqueue(ShowToast{
      "A guarantee was broken: " + strings::replace_all(branch.status.violation, "`", ""), true});
}

void Player::update_branch_names() {
  names_.resize(branches_.size());
  overlays_.clear();
  for (std::size_t i = 0; i < branches_.size(); ++i) {
    const Time forked = branches_[i].session->forked_at();
    names_[i].forked_at = forked;
    names_[i].end = end_of(branches_[i]);
    names_[i].name =
        i == 0 && forked == Time{} ? "first run" : "branch at " + strings::format_time(forked);
    if (i == current_ || !names_[i].laid_over) continue;
    overlays_.push_back({branches_[i].line.get(),
                         names_[i].name,
                         {},
                         std::max(forked, current_branch().session->forked_at())});
  }
  if (earlier_) overlays_.push_back(*earlier_);
}

void Player::set_earlier_run(std::optional<OverlaidRun> run) {
  earlier_ = std::move(run);
  update_branch_names();
}

RunView Player::view() const {
  const Branch& branch = current_branch();
  const auto run = visible_recording(*branch.session, branch.status);
  const auto size = run->size();
  // On a busy machine the index falls behind the world. The time between them would look idle.
  const Time shown = live_ && !branch.known ? std::min(at_, branch.line->end()) : at_;
  return {branch.session->config().lab,
          *run,
          *branch.line,
          branch.status,
          moment_,
          std::max(shown, core::kStart),
          end_of(branch),
          live_,
          playing_,
          speed_,
          branch.session->config().loopback,
          branch.session->config().seed,
          branch.status.live && !branch.session->config().loopback &&
              run != branch.session->symptoms() &&
              (branch.status.own_commands > 0 || !branch.before.empty()),
          !branch.undone.empty(),
          stops_at_violation_,
          names_,
          current_,
          overlays_,
          size == 0 ? 1 : static_cast<double>(branch.line->rows()) / static_cast<double>(size),
          run,
          slow_.allowed,
          playing_ ? slow_.status_text(at_) : "",
          {slow_.caption(at_), slow_.node()}};
}

// Bookmarking the same time twice adds nothing.
void Player::add_bookmark(ActionQueue& answers) {
  record::Bookmarks bookmarks = *current_branch().session->recording().bookmarks();
  answers.enqueue(ShowPanel{"bookmarks"});
  if (std::any_of(bookmarks.begin(), bookmarks.end(),
                  [&](const record::Bookmark& bookmark) { return bookmark.at == at_; }))
    return;
  if (bookmarks.size() >= record::kMaxBookmarks)
    return answers.enqueue(ShowToast{
        "A run can have up to " + std::to_string(record::kMaxBookmarks) + " bookmarks.", true});
  bookmarks.push_back({at_, "", false});
  current_branch().session->set_bookmarks(std::move(bookmarks));
}

bool Player::busy() const {
  if (playing_) return true;
  return std::any_of(branches_.begin(), branches_.end(), [](const Branch& branch) {
    return branch.status.working || branch.status.rebuilding < 1 || !branch.known;
  });
}

void Player::step(bool forward, session::Session::StepUnit unit, Selection& selection) {
  playing_ = false;
  Branch& branch = current_branch();
  branch.session->pause();
  const auto& line = *branch.line;
  const auto& run = line.recording();
  const auto counts = [&](std::size_t row) {
    return unit == session::Session::StepUnit::event ||
           run.at(row).event.kind == record::EventKind::deliver;
  };
  std::size_t row = line.first_row_after(at_);
  // Step one event at a time, even if several share a timestamp.
  if (selection.row < line.rows() && run.at(selection.row).event.at == at_)
    row = selection.row + (forward ? 1 : 0);
  if (forward) {
    while (row < line.rows() && !counts(row)) ++row;
    if (row >= line.rows()) {
      live_ = true;
      if (branch.status.live) branch.session->step(unit);
      selection.row = timeline::kNone;
      return;
    }
  } else {
    if (row == 0) return set_playhead(core::kStart);
    --row;
    while (row > 0 && !counts(row)) --row;
  }
  selection.row = row;
  live_ = false;
  set_playhead(run.at(row).event.at);
}

bool Player::fork(Time at, ActionQueue& answers, std::size_t commands) {
  const std::string path = new_run_file_path();
  try {
    add_branch(current_branch().session->fork(at, path, commands));
  } catch (const std::exception& why) {
    closer_.close_later(nullptr, path);
    answers.enqueue(ShowToast{std::string("Cannot start a branch here: ") + why.what(), true});
    return false;
  }
  names_.resize(branches_.size());
  names_[current_].laid_over = true;  // Overlay the old branch on the new one.
  names_.back().parent = current_;
  current_ = branches_.size() - 1;
  rejections_reported_ = 0;
  live_ = true;
  playing_ = false;
  at_ = at;
  jumped_to_violation_ = current_branch().status.violated;
  update_branch_names();
  set_playhead(at);
  answers.enqueue(
      ShowToast{"New branch at " + strings::format_time(at) + ". The plots show both."});
  return true;
}

void Player::issue_commands(const std::vector<std::string>& of_one_gesture, ActionQueue& answers) {
  std::vector<world::Command> commands;
  try {
    for (const auto& line : of_one_gesture) commands.push_back(world::parse_command(line));
  } catch (const world::BadCommand& bad) {
    return answers.enqueue(ShowToast{bad.what(), true});
  }
  // The past is immutable: a command there starts a branch.
  if ((!live_ && at_ < end_of(current_branch())) || !current_branch().status.live)
    if (!fork(at_, answers)) return;
  clear_redo_stack(current_branch());
  current_branch().session->submit(std::move(commands));
  live_ = true;
}

namespace {

// How many of the given commands belong to the last gesture.
std::size_t last_gesture_command_count(const session::Status& status, std::size_t given) {
  for (const auto& gesture : status.gestures)
    if (gesture.first + gesture.count == given) return gesture.count;
  return 1;
}

}  // namespace

// Makes `next` the current branch's run, and returns the run that it replaces.
Player::Run Player::swap_run(Run next) {
  Branch& branch = current_branch();
  branch.session->pause();
  std::swap(branch.session, next.session);
  std::swap(branch.line, next.line);
  if (!branch.line) branch.line = std::make_unique<timeline::Timeline>(branch.session->recording());
  apply_user_options(*branch.session);
  branch.status = branch.session->status();
  branch.known = false;
  branch.catch_up_to = {};
  rejections_reported_ = branch.status.rebuilding < 1 ? 0 : branch.status.refused.size();
  live_ = true;
  set_playhead(end_of(branch));  // The previous time belonged to the old run.
  return next;
}

void Player::undo(ActionQueue& answers) {
  if (undo_system_change(answers)) return;
  Branch& branch = current_branch();
  std::string undone, path;
  try {
    const auto given = session::commands_of(branch.session->recording());
    if (given.empty()) return answers.enqueue(ShowToast{"Nothing to undo."});
    const Time end = end_of(branch);
    const std::size_t remaining =
        given.size() - last_gesture_command_count(branch.session->status(), given.size());
    path = new_run_file_path();
    auto session = branch.session->fork(given.back().at, path, remaining);
    session->set_bookmarks(*branch.session->recording().bookmarks());
    for (std::size_t i = remaining; i < given.size(); ++i)
      undone += (undone.empty() ? "" : ", ") + world::command_text(given[i].command);
    branch.undone.push_back(swap_run({std::move(session), nullptr}));
    branch.session->run_until(end);
    branch.catch_up_to = end;
    branch.status = branch.session->status();
  } catch (const std::exception& why) {
    closer_.close_later(nullptr, path);
    return answers.enqueue(ShowToast{std::string("Cannot undo: ") + why.what(), true});
  }
  answers.enqueue(ShowToast{"Undone: " + undone + ". The simulation was re-run without it."});
}

void Player::redo(ActionQueue& answers) {
  Branch& branch = current_branch();
  if (branch.undone.empty()) return answers.enqueue(ShowToast{"Nothing to redo."});
  Run replaced = swap_run(std::move(branch.undone.back()));
  branch.undone.pop_back();
  if (replaced.change) branch.before.push_back(std::move(replaced));
  else close_in_background(std::move(replaced));
  apply_fast_forward();
}

void Player::restart_lab_step(std::size_t step, ActionQueue& answers) {
  const auto& done = current_branch().status.guide.done_at;
  const Time at = step == 0                                  ? core::kStart
                  : step - 1 < done.size() && done[step - 1] ? *done[step - 1]
                                                             : current_branch().status.guide.began;
  std::size_t given = 0;
  try {
    // Commands given at that exact time belong to the step.
    given =
        session::commands_of(current_branch().session->recording(), at - core::Duration(1)).size();
  } catch (const std::exception& why) {
    return answers.enqueue(ShowToast{std::string("Cannot restart the step: ") + why.what(), true});
  }
  if (fork(at, answers, given)) current_branch().session->begin_lab_step(step);
}

void Player::close_branch(std::size_t which) {
  if (branches_.size() < 2 || which >= branches_.size()) return;
  close_in_background(branches_[which]);
  branches_.erase(branches_.begin() + static_cast<std::ptrdiff_t>(which));
  const std::size_t parent = names_[which].parent;
  names_.erase(names_.begin() + static_cast<std::ptrdiff_t>(which));
  for (BranchInfo& branch_info : names_) {
    if (branch_info.parent == which) branch_info.parent = parent;
    if (branch_info.parent > which) --branch_info.parent;
  }
  if (current_ >= which && current_ > 0) --current_;
  at_ = std::min(at_, end_of(current_branch()));
  rejections_reported_ = current_branch().status.refused.size();
  update_branch_names();
  set_playhead(at_);
}

void Player::set_playing(bool on) {
  playing_ = on;
  if (!on) return current_branch().session->pause();
  current_branch().session->pause_when_step_done(is_fast_forward());
  if (!current_branch().status.live && at_ >= end_of(current_branch())) {
    live_ = false;
    set_playhead(core::kStart);  // Play again from the start.
  }
  if (speed_ == 0 && live_) current_branch().session->run_at_max_speed();
  if (!slow_.is_active()) slow_.rearm_from(live_ && !behind_ ? end_of(current_branch()) : at_);
}

void Player::seek(Time to) {
  playing_ = false;
  current_branch().session->pause();
  // A loaded run's end may be known before it has been indexed that far.
  const Time end = std::max(end_of(current_branch()), current_branch().status.now);
  live_ = to >= end;
  set_playhead(std::min(to, end));
}

void Player::switch_to(std::size_t branch) {
  if (branch >= branches_.size() || branch == current_) return;
  current_branch().session->pause();
  current_ = branch;
  playing_ = false;
  rejections_reported_ = current_branch().status.refused.size();
  live_ = at_ >= end_of(current_branch());
  update_branch_names();
  set_playhead(std::min(at_, end_of(current_branch())));
}

namespace {

// True if the action changes neither the current time nor what follows it.
bool is_view_only(const RunAction& action) {
  return std::visit(
      Overloaded{
          [](const Play&) { return true; }, [](const AddBookmark&) { return true; },
          [](const SetBookmarks&) { return true; }, [](const OpenGateway&) { return true; },
          [](const CloseGateway&) { return true; }, [](const OverlayBranch&) { return true; },
          [](const StopAtViolation&) { return true; },
          [](const SetRunFileSizeLimit&) { return true; }, [](const auto&) { return false; }},
      action);
}

}  // namespace

void Player::handle_action(const RunAction& action, Selection& selection, ActionQueue& answers) {
  session::Session& session = *current_branch().session;
  std::visit(Overloaded{[&](const IssueCommand& w) { issue_commands({w.command}, answers); },
                        [&](const IssueCommands& w) { issue_commands(w.commands, answers); },
                        [&](const SetNodeCount& w) { set_node_count(w, answers); },
                        [&](const ReplaceSystem& w) { replace_system(w, answers); },
                        [&](const Undo&) { undo(answers); },
                        [&](const Redo&) { redo(answers); },
                        [&](const Play& w) { set_playing(w.on); },
                        [&](const SetSpeed& w) {
                          speed_ = w.times;
                          due_ = Time::max();
                          session.pause_when_step_done(is_fast_forward());
                          if (playing_) speed_ == 0 ? session.run_at_max_speed() : session.pause();
                        },
                        [&](const StepForward& w) { step(true, w.unit, selection); },
                        [&](const StepBack& w) { step(false, w.unit, selection); },
                        [&](const Seek& w) { seek(w.to); },
                        [&](const GoLive&) {
                          live_ = true;
                          selection.follow = true;
                          set_playhead(end_of(current_branch()));
                        },
                        [&](const Fork& w) { fork(w.at, answers); },
                        [&](const SwitchBranch& w) { switch_to(w.to); },
                        [&](const CloseBranch& w) { close_branch(w.which); },
                        [&](const AddBookmark&) { add_bookmark(answers); },
                        [&](const OpenGateway& w) { session.open_gateway(w.where); },
                        [&](const CloseGateway& w) { session.close_gateway(w.protocol); },
                        [&](const SetBookmarks& w) { session.set_bookmarks(w.all); },
                        [&](const OverlayBranch& w) {
                          if (w.branch < names_.size()) names_[w.branch].laid_over = w.on;
                          update_branch_names();
                        },
                        [&](const StopAtViolation& w) {
                          stops_at_violation_ = w.on;
                          for (auto& branch : branches_) branch.session->stop_at_violation(w.on);
                        },
                        [&](const SetSlowMotion& w) { slow_.allowed = w.on; },
                        [&](const SetRunFileSizeLimit& w) {
                          file_limit_ = w.bytes;
                          for (auto& branch : branches_) branch.session->set_file_limit(w.bytes);
                        },
                        [&](const GuideNext&) { session.next_lab_step(); },
                        [&](const GuideJumpToStep& w) { session.begin_lab_step(w.step); },
                        [&](const GuideRestartStep& w) { restart_lab_step(w.step, answers); },
                        [&](const GuessBug& w) { session.guess_bug(w.bug); },
                        [&](const GuideSolveStep&) {
                          session.run_step_commands();
                          live_ = true;
                          if (!playing_) answers.enqueue(Play{true});
                        }},
             action);
  if (!is_view_only(action)) reset_playhead(live_ ? end_of(current_branch()) : at_);
}

}  // namespace window
