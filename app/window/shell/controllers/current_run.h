// The run that is open on the workbench: its player, its panels and the selection that they share.
#pragma once
#include <memory>
#include <optional>
#include <string>

#include "app/library/comparison.h"
#include "app/window/shell/controllers/shell_context.h"
#include "app/window/shell/player.h"
#include "app/window/shell/workbench.h"

namespace window {

class CurrentRun {
 public:
  explicit CurrentRun(const ShellContext& context) : context_(context) {}

  // `loaded_path`: the file that the session was read from, if any.
  void open(std::unique_ptr<session::Session> session, const std::string& loaded_path);
  void close();

  Player* player() const { return player_.get(); }  // Null: no run is open.
  std::optional<RunView> view() const;
  const std::string& path() const { return path_; }
  const std::string& loaded_path() const { return loaded_path_; }

  bool busy() const { return (player_ && player_->busy()) || reading_; }

  // An earlier run stays under the plots until another lab is opened.
  bool has_earlier_run() const { return earlier_ || reading_; }
  void show_earlier_run(library::Comparison::RunSource source);
  void hide_earlier_run();

  void begin_frame(double seconds);
  void end_frame();  // Call after the frame's actions.

  void handle_action(const RunAction& action);
  void pause();
  void select_node(const std::string& node);  // By name: "S1".
  void clear_selection();
  void go_to_match(bool forward);  // In the event list.
  void zoom_and_pan_time_range(double factor, double part);
  void fit_time_range();
  void copy_commands();
  void save_view();
  void restore_view(const library::LastView& last);

  Workbench workbench;
  Selection selection;

 private:
  void save_plot_layout();
  void update_path();
  void poll_earlier_run();
  void give_earlier_run_to_player();

  const ShellContext context_;
  std::unique_ptr<library::BackgroundTask<std::shared_ptr<compare::Run>>> reading_;
  std::shared_ptr<compare::Run> earlier_;
  std::unique_ptr<Player> player_;
  std::string path_;          // The current run's file; empty if it has none.
  std::string loaded_path_;   // The run last opened from a file.
  double view_saved_at_ = 0;  // On the UI clock, in seconds.
};

}  // namespace window
