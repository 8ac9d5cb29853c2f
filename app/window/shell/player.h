// Controls the current time (playing, stepping, scrubbing) and the run's branches, one of which is
// current. It has no drawing code, so tests can drive it directly.
//
// Playing advances the current time. In the past this only reads the recording; at the end it also
// advances the world by the same amount. Live, rewound and loaded runs therefore all play the same
// way.
#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "app/window/shell/background_closer.h"
#include "app/window/shell/slow_motion.h"
#include "app/window/shell/view.h"

namespace window {

class Player {
 public:
  // Returns the run file path for a new branch. If it is unset or returns an empty path, the branch
  // stays in memory.
  using PathFactory = std::function<std::string(const std::string& lab)>;

  // `leaving` disposes of closed runs and must outlive the player.
  Player(std::unique_ptr<session::Session> first, BackgroundCloser& leaving, PathFactory make_path,
         std::function<void()> on_change);
  ~Player();

  // Advances by this much real time. Returns true if a redraw is needed.
  bool tick(double seconds);
  // Messages for the user are returned as further actions.
  void handle_action(const RunAction& action, Selection& selection, ActionQueue& answers);
  // A view of the current branch. Valid until the next tick or action.
  RunView view() const;
  bool busy() const;  // Playing or loading, so another frame is needed soon.
  std::size_t branch_count() const { return branches_.size(); }
  const session::Session& session_of(std::size_t branch) const {
    return *branches_[branch].session;
  }
  // The run that the last change of the system has replaced; null if there is none.
  const session::Session* replaced_session() const {
    return current_branch().before.empty() ? nullptr : current_branch().before.back().session.get();
  }
  // It lies under the plots of every branch. The caller keeps its timeline alive.
  void set_earlier_run(std::optional<OverlaidRun> run);
  const session::Session& session() const { return *current_branch().session; }

 private:
  struct SystemChange {
    std::string words;  // "7 nodes in servers"
    // How many commands the changed run took over; unknown while it is replaying them.
    std::optional<std::size_t> commands;
  };
  struct Run {  // The timeline reads the session's recording, so it is destroyed first.
    std::unique_ptr<session::Session> session;
    std::unique_ptr<timeline::Timeline> line;
    // Set if this change, rather than a command, separates it from the current run.
    std::optional<SystemChange> change{};
  };
  struct Branch {
    std::unique_ptr<session::Session> session;
    std::unique_ptr<timeline::Timeline> line;
    session::Status status;
    bool known = false;        // The timeline has indexed the whole recording.
    core::Time catch_up_to{};  // When re-running: simulate up to here, then return control.
    std::vector<Run> undone;   // This branch's redo stack, most recent last.
    std::vector<Run> before;   // The runs that changes to the system replaced, most recent last.
  };
  Branch& current_branch() { return branches_[current_]; }
  const Branch& current_branch() const { return branches_[current_]; }
  core::Time end_of(const Branch& branch) const;
  Branch& add_branch(std::unique_ptr<session::Session> session);
  void advance_playback(double seconds);
  double effective_speed(double seconds);
  void reset_playhead(core::Time at);
  void advance_world(core::Duration passed);
  bool is_fast_forward() const;
  void stop_at_done_step();
  void set_playhead(core::Time at);
  void update_branch_names();
  std::string new_run_file_path() const;
  void close_in_background(Run run);
  void clear_redo_stack(Branch& branch);
  void close_in_background(Branch& branch);
  void apply_user_options(session::Session& session) const;
  void finish_catch_up(Branch& branch);
  void apply_fast_forward();
  void step(bool forward, session::Session::StepUnit unit, Selection& selection);
  // `commands`: keep only this many of the commands given so far.
  bool fork(core::Time at, ActionQueue& answers,
            std::size_t commands = static_cast<std::size_t>(-1));
  void issue_commands(const std::vector<std::string>& of_one_gesture, ActionQueue& answers);
  void set_playing(bool on);
  void seek(core::Time to);
  void switch_to(std::size_t branch);
  void add_bookmark(ActionQueue& answers);
  void undo(ActionQueue& answers);
  void redo(ActionQueue& answers);
  Run swap_run(Run next);
  // player_system.cc
  void set_node_count(const SetNodeCount& wanted, ActionQueue& answers);
  void replace_system(const ReplaceSystem& wanted, ActionQueue& answers);
  void change_system(session::SessionConfig changed, const std::string& description,
                     ActionQueue& answers);
  bool undo_system_change(ActionQueue& answers);
  void restart_lab_step(std::size_t step, ActionQueue& answers);
  void close_branch(std::size_t which);
  void pause_on_violation();
  void report_rejected_commands(ActionQueue& answers);
  void report_attempt_end(const session::Status& before, const session::Status& status);
  void report_file_status(const session::Status& before, const session::Status& status);

  BackgroundCloser& closer_;
  PathFactory make_path_;
  std::function<void()> on_change_;
  std::vector<Branch> branches_;
  std::vector<BranchInfo> names_;
  std::vector<OverlaidRun> overlays_;
  std::optional<OverlaidRun> earlier_;
  std::size_t current_ = 0;
  core::Time at_{};
  // The time a live world should have reached; max: wherever it is.
  core::Time due_ = core::Time::max();
  bool live_ = true, playing_ = false, stops_at_violation_ = true;
  double speed_ = 1;
  charts::TurningPoints decisive_;  // For the current branch.
  SlowMotion slow_;
  // The live world is slightly ahead of the display, because it advanced before a decisive moment
  // was detected.
  bool behind_ = false;
  std::uint64_t file_limit_ = 0;  // Per run file.
  timeline::ClusterSnapshot moment_;
  std::optional<core::Time> jumped_to_violation_;
  std::size_t rejections_reported_ = 0;
  // Queued by tick(), delivered by the next handle_action() or take_notices().
  ActionQueue pending_;

 public:
  std::vector<UiAction> take_notices() { return pending_.take(); }
};

}  // namespace window
