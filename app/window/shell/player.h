// Controls the current time (playing, stepping, scrubbing) and the run's branches, one of which is current. It has no drawing
// code, so tests can drive it directly.
//
// Playing advances the current time. In the past this only reads the recording; at the end it also advances the world by the same
// amount. Live, rewound and loaded runs therefore all play the same way.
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
  // Returns the run file path for a new branch. If it is unset or returns an empty path, the branch stays in memory.
  using MakePath = std::function<std::string(const std::string& lab)>;

  // `leaving` disposes of closed runs and must outlive the player.
  Player(std::unique_ptr<session::Session> first, BackgroundCloser& leaving, MakePath make_path, std::function<void()> on_change);
  ~Player();

  // Advances by this much real time. Returns true if a redraw is needed.
  bool tick(double seconds);
  // Messages for the user are returned as further actions.
  void act(const RunAction& action, Selection& selection, ActionQueue& answers);
  // A view of the current branch. Valid until the next tick or action.
  View view() const;
  bool busy() const;  // Playing or loading, so another frame is needed soon.
  std::size_t branches() const { return branches_.size(); }
  const session::Session& session() const { return *now().session; }

 private:
  struct SystemChange {
    std::string words;                    // "7 nodes in servers"
    std::optional<std::size_t> commands;  // How many commands the changed run took over; unknown while it is replaying them.
  };
  struct Run {  // The timeline reads the session's recording, so it is destroyed first.
    std::unique_ptr<session::Session> session;
    std::unique_ptr<timeline::Timeline> line;
    std::optional<SystemChange> change{};  // Set if this change, rather than a command, separates it from the current run.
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
  Branch& now() { return branches_[current_]; }
  const Branch& now() const { return branches_[current_]; }
  core::Time end_of(const Branch& branch) const;
  Branch& add(std::unique_ptr<session::Session> session);
  void play(double seconds);
  double pace(double seconds);
  void look_from(core::Time at);
  void let_go_on(core::Duration passed);
  bool fast() const;
  void stop_at_done_step();
  void look_at(core::Time at);
  void show_names();
  std::string new_path() const;
  void let_go(Run run);
  void forget_undone(Branch& branch);
  void let_go(Branch& branch);
  void heed(session::Session& session) const;
  void arrive(Branch& branch);
  void go_on_if_fast();
  void step(bool forward, session::Session::Unit unit, Selection& selection);
  // `commands`: keep only this many of the commands given so far.
  bool fork(core::Time at, ActionQueue& answers, std::size_t commands = static_cast<std::size_t>(-1));
  void give(const std::vector<std::string>& of_one_gesture, ActionQueue& answers);
  void play_or_not(bool on);
  void seek(core::Time to);
  void switch_to(std::size_t branch);
  void add_bookmark(ActionQueue& answers);
  void undo(ActionQueue& answers);
  void redo(ActionQueue& answers);
  Run exchange(Run next);
  // player_system.cc
  void set_node_count(const SetNodeCount& wanted, ActionQueue& answers);
  void replace_system(const ReplaceSystem& wanted, ActionQueue& answers);
  void change_system(session::Origin changed, const std::string& words, ActionQueue& answers);
  bool undo_system_change(ActionQueue& answers);
  void restart_step(std::size_t step, ActionQueue& answers);
  void close(std::size_t which);
  void notice_violation();
  void notice_refusals(ActionQueue& answers);
  void notice_attempt(const session::Status& before, const session::Status& status);
  void notice_file(const session::Status& before, const session::Status& status);

  BackgroundCloser& closer_;
  MakePath make_path_;
  std::function<void()> on_change_;
  std::vector<Branch> branches_;
  std::vector<BranchName> names_;
  std::vector<Overlay> overlays_;
  std::size_t current_ = 0;
  core::Time at_{};
  core::Time due_ = core::Time::max();  // The time a live world should have reached; max: wherever it is.
  bool live_ = true, playing_ = false, stops_at_violation_ = true;
  double speed_ = 1;
  charts::DecisiveMoments decisive_;  // For the current branch.
  SlowMotion slow_;
  // The live world is slightly ahead of the display, because it advanced before a decisive moment was detected.
  bool behind_ = false;
  std::uint64_t file_limit_ = 0;  // Per run file.
  timeline::Moment moment_;
  std::optional<core::Time> jumped_to_violation_;
  std::size_t refusals_said_ = 0;
  ActionQueue pending_;  // Queued by tick(), delivered by the next act() or take_said().

 public:
  std::vector<UiAction> take_said() { return pending_.take(); }
};

}  // namespace window
