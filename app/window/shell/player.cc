#include "app/window/shell/player.h"

#include <algorithm>

#include "app/window/shell/recording_sign.h"
#include "app/window/shell/step_moments.h"
#include "app/window/widgets/charts.h"
#include "labs/text/format.h"

namespace window {

using core::Time;
using std::chrono::microseconds;

Player::Player(std::unique_ptr<session::Session> first, BackgroundCloser& leaving, MakePath make_path,
               std::function<void()> on_change)
    : closer_(leaving), make_path_(std::move(make_path)), on_change_(std::move(on_change)) {
  add(std::move(first));
  show_names();
  now().line->catch_up(microseconds(2000));
  now().status = now().session->status();
  if (!now().status.live) live_ = false, at_ = core::kStart;
  look_at(at_);
}

Player::~Player() {
  for (auto& branch : branches_) let_go(branch);
}

std::string Player::new_path() const { return make_path_ ? make_path_(now().session->origin().lab.name) : ""; }

void Player::let_go(Run run) {
  const std::string path = run.session->origin().path;
  closer_.leave(std::move(run.line));
  closer_.leave(std::move(run.session), path);
}

void Player::forget_undone(Branch& branch) {
  for (auto& undone : branch.undone) let_go(std::move(undone));
  branch.undone.clear();
}

void Player::let_go(Branch& branch) {
  forget_undone(branch);
  for (auto& run : branch.before) let_go(std::move(run));
  let_go({std::move(branch.session), std::move(branch.line)});
}

// The user's choices apply to every later world, including restored ones.
void Player::heed(session::Session& session) const {
  session.on_change(on_change_);
  session.stop_at_violation(stops_at_violation_);
  session.limit_file(file_limit_);
}

Player::Branch& Player::add(std::unique_ptr<session::Session> session) {
  Branch& branch = branches_.emplace_back();
  branch.session = std::move(session);
  branch.line = std::make_unique<timeline::Timeline>(branch.session->recording());
  heed(*branch.session);
  branch.status = branch.session->status();
  return branch;
}

// A live world may be past its last event; a loaded run ends with that event.
Time Player::end_of(const Branch& branch) const { return branch.status.live ? branch.status.now : branch.line->end(); }

void Player::look_at(Time at) {
  at_ = std::max(core::kStart, at);
  moment_ = now().line->moment(at_);
}

bool Player::tick(double seconds) {
  bool changed = false;
  for (std::size_t i = 0; i < branches_.size(); ++i) {
    Branch& branch = branches_[i];
    const auto before = branch.line->rows();
    session::Status status = branch.session->status();
    if (i == current_ && fast() && status.guide.step_done && !branch.status.guide.step_done && playing_) stop_at_done_step();
    changed = changed || status.version != branch.status.version;
    if (i == current_) notice_attempt(branch.status, status), notice_file(branch.status, status);
    // A past that is being re-run is not watched.
    if (i == current_ && (branch.status.rebuilding < 1 || branch.catch_up_to != Time{})) slow_.begin_at(status.now);
    branch.status = std::move(status);
    branch.known = branch.line->catch_up(microseconds(i == current_ ? 4000 : 1000));
    changed = changed || branch.line->rows() != before;
    arrive(branch);
  }
  const Time was = at_;
  play(std::min(seconds, 0.25));
  notice_violation();
  notice_refusals(pending_);
  if (changed || at_ != was) {
    look_at(at_);
    show_names();
  }
  return changed || at_ != was;
}

// A re-run ends when it has caught up with the old run, or earlier at a violation. The user then continues from there.
void Player::arrive(Branch& branch) {
  if (!branch.before.empty() && !branch.before.back().change->commands && branch.status.rebuilding >= 1)
    branch.before.back().change->commands = branch.status.replayed_commands;
  if (branch.catch_up_to == Time{}) return;
  const bool stands = branch.status.rebuilding >= 1 && !branch.status.working;
  if (branch.status.now < branch.catch_up_to && !stands) return;
  branch.catch_up_to = {};
  if (&branch == &now()) go_on_if_fast();
}

// A world running at full speed is told so once, not in every frame.
void Player::go_on_if_fast() {
  now().session->stop_when_done(fast());
  if (playing_ && speed_ == 0) now().session->as_fast_as_it_goes();
}

// At high speed, the user wants to see the next step from its start.
bool Player::fast() const { return speed_ == 0 || speed_ >= 10; }

void Player::stop_at_done_step() {
  playing_ = false;
  now().session->stand();
  pending_.want(Say{"Step complete."});
}

void Player::play(double seconds) {
  Branch& branch = now();
  const Time end = end_of(branch);
  if (branch.status.rebuilding < 1 || branch.catch_up_to != Time{}) {
    if (live_) at_ = end;
    due_ = Time::max();
    return;
  }
  if (playing_ && !(live_ && speed_ == 0)) {
    const double speed = pace(seconds), ahead = speed == 0 ? 1e9 : seconds * speed;
    const Time wanted = speed == 0 ? end : at_ + core::Duration(static_cast<std::int64_t>(ahead * 1e9));
    if (wanted >= end) live_ = true, behind_ = false;
    at_ = live_ && !behind_ ? end : wanted;
    if (live_ && !behind_ && branch.status.live && speed != 0) let_go_on(core::Duration(static_cast<std::int64_t>(ahead * 1e9)));
    if (live_ && !branch.status.live) playing_ = false;
    if (speed == 0) go_on_if_fast();  // It was resumed in the past and has just caught up.
  } else if (live_ && !behind_) {
    at_ = end;
  }
  if (!playing_ || !live_ || behind_) due_ = Time::max();
}

// The user's speed, or a slower one during a decisive moment. In a live world the moment is known only afterwards, so the display
// goes back to it while the world waits. A loopback world cannot wait, so only its playback is slowed.
double Player::pace(double seconds) {
  if (now().session->origin().loopback && live_ && !behind_) return speed_;
  const Time until = live_ && !behind_ ? end_of(now()) : at_;
  const auto cues = cues_of(now().session->origin().lab, now().status, now().session->recording(), slow_.cued());
  if (const auto from = slow_.take_cue(cues, until, speed_)) at_ = *from, behind_ = live_;
  const bool at_end = live_ && !behind_;
  decisive_.read(*now().line);
  const Time next = at_end ? end_of(now()) : at_ + SlowMotion::kBefore;
  const auto moment = slow_.watch(decisive_, std::min(next, now().line->end()), speed_, seconds);
  if (moment && at_end) at_ = std::max(core::kStart, *moment - SlowMotion::kBefore), behind_ = true;
  return slow_.on() ? SlowMotion::kSpeed : speed_;
}

// The user has moved the current time or changed what comes next.
void Player::look_from(Time at) {
  behind_ = false;
  slow_.begin_at(at);
}

// The world runs slightly ahead of the next frame so that it never waits for the window. Its lead does not count as elapsed time;
// otherwise it would exceed the requested speed.
void Player::let_go_on(core::Duration passed) {
  const Time end = end_of(now());
  due_ = std::min(due_, end) + passed;
  now().session->run_until(due_ + passed * 3 / 2);
}

void Player::notice_violation() {
  const Branch& branch = now();
  if (!branch.status.violated || jumped_to_violation_ == branch.status.violated || !stops_at_violation_) return;
  if (!branch.status.live) return;
  // Ignore a violation from before the user reached this step.
  if (branch.status.rebuilding < 1) return void(jumped_to_violation_ = branch.status.violated);
  // Slow motion is on its way there. A challenge that is over doesn't wait for that.
  if (behind_ && at_ < *branch.status.violated && (playing_ || !branch.status.attempt)) return;
  jumped_to_violation_ = branch.status.violated;
  playing_ = false;
  live_ = behind_ = false;
  at_ = *branch.status.violated;
  pending_.want(Say{"A promise was broken: " + branch.status.violation, true});
}

// Pause when an attempt is over, so that the user can see how it ended.
void Player::notice_attempt(const session::Status& before, const session::Status& status) {
  using State = guide::AttemptStatus::State;
  if (!status.attempt || !before.attempt || before.attempt->state != State::open || status.attempt->state == State::open) return;
  playing_ = false;
  pending_.want(status.attempt->state == State::won ? Say{"Challenge won."}
                                                    : Say{"This attempt is over: " + status.attempt->why});
}

void Player::notice_refusals(ActionQueue& answers) {
  const auto& refused = now().status.refused;
  for (; refusals_said_ < refused.size(); ++refusals_said_)
    answers.want(Say{refused[refusals_said_].command + ": " + refused[refusals_said_].why, true});
}

// Reports a full disk when the problem starts and when it ends. The top bar shows it in between.
void Player::notice_file(const session::Status& before, const session::Status& status) {
  for (std::size_t i = before.notices.size(); i < status.notices.size(); ++i) pending_.want(Say{status.notices[i] + ".", true});
  if (before.file.trouble.empty() == status.file.trouble.empty()) return;
  if (!status.file.trouble.empty()) return pending_.want(Say{recording_sign(status).tip, true});
  const std::uint64_t lost = status.file.lost;
  pending_.want(Say{lost == 0 ? "Recording resumed. Nothing was lost."
                              : "Recording resumed. " + strings::format_count(static_cast<double>(lost)) +
                                    " events are missing. The bar at the bottom shows where.",
                    lost > 0});
}

void Player::show_names() {
  names_.resize(branches_.size());
  overlays_.clear();
  for (std::size_t i = 0; i < branches_.size(); ++i) {
    const Time forked = branches_[i].session->forked_at();
    names_[i].forked_at = forked, names_[i].end = end_of(branches_[i]);
    names_[i].name = i == 0 && forked == Time{} ? "first run" : "branch at " + strings::format_time(forked);
    if (i == current_ || !names_[i].laid_over) continue;
    overlays_.push_back({branches_[i].line.get(), names_[i].name, {}, std::max(forked, now().session->forked_at())});
  }
}

View Player::view() const {
  const Branch& branch = now();
  const auto size = branch.session->recording().size();
  return {branch.session->origin().lab,
          branch.session->recording(),
          *branch.line,
          branch.status,
          moment_,
          at_,
          end_of(branch),
          live_,
          playing_,
          speed_,
          branch.session->origin().loopback,
          branch.session->origin().seed,
          branch.status.live && !branch.session->origin().loopback && (branch.status.own_commands > 0 || !branch.before.empty()),
          !branch.undone.empty(),
          stops_at_violation_,
          names_,
          current_,
          overlays_,
          size == 0 ? 1 : static_cast<double>(branch.line->rows()) / static_cast<double>(size),
          branch.session->shared_recording(),
          slow_.allowed,
          playing_ ? slow_.text(at_) : "",
          {slow_.words(at_), slow_.node()}};
}

// Bookmarking the same time twice adds nothing.
void Player::add_bookmark(ActionQueue& answers) {
  record::Bookmarks all = *now().session->recording().bookmarks();
  answers.want(Show{"bookmarks"});
  if (std::any_of(all.begin(), all.end(), [&](const record::Bookmark& one) { return one.at == at_; })) return;
  if (all.size() >= record::kMostBookmarks)
    return answers.want(Say{"A run can have up to " + std::to_string(record::kMostBookmarks) + " bookmarks.", true});
  all.push_back({at_, "", false});
  now().session->bookmark(std::move(all));
}

bool Player::busy() const {
  if (playing_) return true;
  return std::any_of(branches_.begin(), branches_.end(),
                     [](const Branch& branch) { return branch.status.working || branch.status.rebuilding < 1 || !branch.known; });
}

void Player::step(bool forward, session::Session::Unit unit, Selection& selection) {
  playing_ = false;
  Branch& branch = now();
  branch.session->stand();
  const auto& line = *branch.line;
  const auto& run = line.recording();
  const auto counts = [&](std::size_t row) {
    return unit == session::Session::Unit::event || run.at(row).event.kind == record::EventKind::deliver;
  };
  std::size_t row = line.row_at(at_);
  // Step one event at a time, even if several share a timestamp.
  if (selection.row < line.rows() && run.at(selection.row).event.at == at_) row = selection.row + (forward ? 1 : 0);
  if (forward) {
    while (row < line.rows() && !counts(row)) ++row;
    if (row >= line.rows()) {
      live_ = true;
      if (branch.status.live) branch.session->step(unit);
      selection.row = timeline::kNone;
      return;
    }
  } else {
    if (row == 0) return look_at(core::kStart);
    --row;
    while (row > 0 && !counts(row)) --row;
  }
  selection.row = row;
  live_ = false;
  look_at(run.at(row).event.at);
}

bool Player::fork(Time at, ActionQueue& answers, std::size_t commands) {
  const std::string path = new_path();
  try {
    add(now().session->fork(at, path, commands));
  } catch (const std::exception& why) {
    closer_.leave(nullptr, path);
    answers.want(Say{std::string("Cannot start a branch here: ") + why.what(), true});
    return false;
  }
  names_.resize(branches_.size());
  names_[current_].laid_over = true;  // Overlay the old branch on the new one.
  names_.back().parent = current_;
  current_ = branches_.size() - 1;
  refusals_said_ = 0;
  live_ = true, playing_ = false, at_ = at;
  jumped_to_violation_ = now().status.violated;
  show_names();
  look_at(at);
  answers.want(Say{"New branch at " + strings::format_time(at) + ". The plots show both."});
  return true;
}

void Player::give(const std::vector<std::string>& of_one_gesture, ActionQueue& answers) {
  std::vector<world::Command> commands;
  try {
    for (const auto& words : of_one_gesture) commands.push_back(world::parse_command(words));
  } catch (const world::BadCommand& bad) { return answers.want(Say{bad.what(), true}); }
  // The past is immutable: a command there starts a branch.
  if ((!live_ && at_ < end_of(now())) || !now().status.live)
    if (!fork(at_, answers)) return;
  forget_undone(now());
  now().session->give(std::move(commands));
  live_ = true;
}

namespace {

// How many of the given commands belong to the last gesture.
std::size_t of_last_gesture(const session::Status& status, std::size_t given) {
  for (const auto& gesture : status.gestures)
    if (gesture.first + gesture.count == given) return gesture.count;
  return 1;
}

}  // namespace

// Makes `next` the current branch's run, and returns the run that it replaces.
Player::Run Player::exchange(Run next) {
  Branch& branch = now();
  branch.session->stand();
  std::swap(branch.session, next.session), std::swap(branch.line, next.line);
  if (!branch.line) branch.line = std::make_unique<timeline::Timeline>(branch.session->recording());
  heed(*branch.session);
  branch.status = branch.session->status();
  branch.known = false, branch.catch_up_to = {};
  refusals_said_ = branch.status.rebuilding < 1 ? 0 : branch.status.refused.size();
  live_ = true;
  look_at(end_of(branch));  // The previous time belonged to the old run.
  return next;
}

void Player::undo(ActionQueue& answers) {
  if (undo_system_change(answers)) return;
  Branch& branch = now();
  std::string undone, path;
  try {
    const auto given = session::commands_of(branch.session->recording());
    if (given.empty()) return answers.want(Say{"Nothing to undo."});
    const Time end = end_of(branch);
    const std::size_t kept = given.size() - of_last_gesture(branch.session->status(), given.size());
    path = new_path();
    auto session = branch.session->fork(given.back().at, path, kept);
    session->bookmark(*branch.session->recording().bookmarks());
    for (std::size_t i = kept; i < given.size(); ++i)
      undone += (undone.empty() ? "" : ", ") + world::command_text(given[i].command);
    branch.undone.push_back(exchange({std::move(session), nullptr}));
    branch.session->run_until(end);
    branch.catch_up_to = end;
    branch.status = branch.session->status();
  } catch (const std::exception& why) {
    closer_.leave(nullptr, path);
    return answers.want(Say{std::string("Cannot undo: ") + why.what(), true});
  }
  answers.want(Say{"Undone: " + undone + ". The simulation was re-run without it."});
}

void Player::redo(ActionQueue& answers) {
  Branch& branch = now();
  if (branch.undone.empty()) return answers.want(Say{"Nothing to redo."});
  Run replaced = exchange(std::move(branch.undone.back()));
  branch.undone.pop_back();
  if (replaced.change) branch.before.push_back(std::move(replaced));
  else let_go(std::move(replaced));
  go_on_if_fast();
}

void Player::restart_step(std::size_t step, ActionQueue& answers) {
  const auto& done = now().status.guide.done_at;
  const Time at = step == 0                                  ? core::kStart
                  : step - 1 < done.size() && done[step - 1] ? *done[step - 1]
                                                             : now().status.guide.began;
  std::size_t given = 0;
  try {
    // Commands given at that exact time belong to the step.
    given = session::commands_of(now().session->recording(), at - core::Duration(1)).size();
  } catch (const std::exception& why) { return answers.want(Say{std::string("Cannot restart the step: ") + why.what(), true}); }
  if (fork(at, answers, given)) now().session->begin_step(step);
}

void Player::close(std::size_t which) {
  if (branches_.size() < 2 || which >= branches_.size()) return;
  let_go(branches_[which]);
  branches_.erase(branches_.begin() + static_cast<std::ptrdiff_t>(which));
  const std::size_t parent = names_[which].parent;
  names_.erase(names_.begin() + static_cast<std::ptrdiff_t>(which));
  for (BranchName& one : names_) {
    if (one.parent == which) one.parent = parent;
    if (one.parent > which) --one.parent;
  }
  if (current_ >= which && current_ > 0) --current_;
  at_ = std::min(at_, end_of(now()));
  refusals_said_ = now().status.refused.size();
  show_names();
  look_at(at_);
}

void Player::play_or_not(bool on) {
  playing_ = on;
  if (!on) return now().session->stand();
  now().session->stop_when_done(fast());
  if (!now().status.live && at_ >= end_of(now())) live_ = false, look_at(core::kStart);  // Play again from the start.
  if (speed_ == 0 && live_) now().session->as_fast_as_it_goes();
  if (!slow_.on()) slow_.begin_at(live_ && !behind_ ? end_of(now()) : at_);
}

void Player::seek(Time to) {
  playing_ = false;
  now().session->stand();
  // A loaded run's end may be known before it has been indexed that far.
  const Time end = std::max(end_of(now()), now().status.now);
  live_ = to >= end;
  look_at(std::min(to, end));
}

void Player::switch_to(std::size_t branch) {
  if (branch >= branches_.size() || branch == current_) return;
  now().session->stand();
  current_ = branch, playing_ = false;
  refusals_said_ = now().status.refused.size();
  live_ = at_ >= end_of(now());
  show_names();
  look_at(std::min(at_, end_of(now())));
}

namespace {

// True if the action changes neither the current time nor what follows it.
bool only_watches(const RunAction& action) {
  return std::visit(
      Cases{[](const Play&) { return true; }, [](const AddBookmark&) { return true; }, [](const SetBookmarks&) { return true; },
            [](const OpenGateway&) { return true; }, [](const CloseGateway&) { return true; },
            [](const LayOver&) { return true; }, [](const StopAtViolation&) { return true; },
            [](const LimitRunFiles&) { return true; }, [](const auto&) { return false; }},
      action);
}

}  // namespace

void Player::act(const RunAction& action, Selection& selection, ActionQueue& answers) {
  session::Session& session = *now().session;
  std::visit(Cases{[&](const Give& w) { give({w.command}, answers); },
                   [&](const GiveTogether& w) { give(w.commands, answers); },
                   [&](const SetNodeCount& w) { set_node_count(w, answers); },
                   [&](const ReplaceSystem& w) { replace_system(w, answers); },
                   [&](const Undo&) { undo(answers); },
                   [&](const Redo&) { redo(answers); },
                   [&](const Play& w) { play_or_not(w.on); },
                   [&](const SetSpeed& w) {
                     speed_ = w.times;
                     due_ = Time::max();
                     session.stop_when_done(fast());
                     if (playing_) speed_ == 0 ? session.as_fast_as_it_goes() : session.stand();
                   },
                   [&](const StepForward& w) { step(true, w.unit, selection); },
                   [&](const StepBack& w) { step(false, w.unit, selection); },
                   [&](const Seek& w) { seek(w.to); },
                   [&](const GoLive&) { live_ = true, selection.follow = true, look_at(end_of(now())); },
                   [&](const Fork& w) { fork(w.at, answers); },
                   [&](const SwitchBranch& w) { switch_to(w.to); },
                   [&](const CloseBranch& w) { close(w.which); },
                   [&](const AddBookmark&) { add_bookmark(answers); },
                   [&](const OpenGateway& w) { session.open_gateway(w.where); },
                   [&](const CloseGateway& w) { session.close_gateway(w.protocol); },
                   [&](const SetBookmarks& w) { session.bookmark(w.all); },
                   [&](const LayOver& w) {
                     if (w.branch < names_.size()) names_[w.branch].laid_over = w.on;
                     show_names();
                   },
                   [&](const StopAtViolation& w) {
                     stops_at_violation_ = w.on;
                     for (auto& branch : branches_) branch.session->stop_at_violation(w.on);
                   },
                   [&](const SlowDown& w) { slow_.allowed = w.on; },
                   [&](const LimitRunFiles& w) {
                     file_limit_ = w.bytes;
                     for (auto& branch : branches_) branch.session->limit_file(w.bytes);
                   },
                   [&](const GuideNext&) { session.next_step(); },
                   [&](const GuideBegin& w) { session.begin_step(w.step); },
                   [&](const GuideRestart& w) { restart_step(w.step, answers); },
                   [&](const NameBug& w) { session.name_bug(w.bug); },
                   [&](const GuideDo&) {
                     session.do_step();
                     live_ = true;
                     if (!playing_) answers.want(Play{true});
                   }},
             action);
  if (!only_watches(action)) look_from(live_ ? end_of(now()) : at_);
}

}  // namespace window
