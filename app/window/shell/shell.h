// The UI without the native window: pages, top bar, panels and action handling. It draws into the current ImGui context, so the
// real window, screenshots, tests with simulated input, and benchmarks all run the same code.
#pragma once
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "app/library/library.h"
#include "app/library/library_builder.h"
#include "app/window/pages/canvas/canvas.h"
#include "app/window/pages/compare.h"
#include "app/window/pages/gallery/gallery.h"
#include "app/window/pages/runs.h"
#include "app/window/pages/sweep.h"
#include "app/window/pages/what_if.h"
#include "app/window/panels/chance.h"
#include "app/window/panels/export_dialog.h"
#include "app/window/panels/guide/glossary.h"
#include "app/window/panels/help.h"
#include "app/window/panels/palette.h"
#include "app/window/panels/preferences.h"
#include "app/window/shell/actions.h"
#include "app/window/shell/background_closer.h"
#include "app/window/shell/open_file.h"
#include "app/window/shell/player.h"
#include "app/window/shell/workbench.h"

namespace window {

class TransactionDesk;

// The shell's external dependencies.
struct Outside {
  std::function<void()> wake;                    // Requests a frame; thread-safe.
  std::function<void(const std::string&)> copy;  // Copies to the clipboard.
  std::function<void(bool)> full_screen;
  std::string program;          // "faultline 0.1.0"
  library::Folders folders;     // Where runs, progress and preferences are saved; empty: not saved.
  std::string build_command{};  // Builds missing libraries in the background; empty: nothing is built.
};

class Shell {
 public:
  explicit Shell(Outside outside);
  ~Shell();

  // Draws one frame, between ImGui::NewFrame and ImGui::Render. `seconds`: time since the previous frame. Never throws: if a run
  // turns out to be damaged, it is closed with a message.
  void draw(double seconds);
  // True if another frame is needed soon. Otherwise only input triggers a frame.
  bool busy() const;
  bool quit() const { return quit_; }
  // Call after ImGui::Render, for work that needs the finished frame.
  void after_render();
  void want(UiAction action) { actions_.want(std::move(action)); }  // Runs at the end of the next frame.

  // Tells the main loop which fonts, colours and window size to use. Saved when they change.
  library::Preferences preferences;
  const Theme& colours();  // The preferred theme; a theme file is read only once.
  Place place = Place::labs;

  Player* player() { return player_.get(); }  // Null: no run is open.
  Selection& selection() { return selection_; }
  Workbench& workbench() { return workbench_; }
  void only(std::string panel);                          // For screenshots: see Workbench::only.
  void open(std::unique_ptr<session::Session> session);  // Shows this session on the workbench.
  void select(const std::string& node);                  // By name: "S1".

 private:
  struct OpenTask {
    std::string path;
    std::unique_ptr<library::BackgroundTask<FileContent>> task;
    double elapsed = 0;  // In seconds.
  };
  // Derives a new run from the current one. The task's result is run between frames, and shows the new run.
  struct NewRunTask {
    using Task = library::BackgroundTask<std::function<void()>>;
    std::string title, error_prefix;
    std::string path;  // Of the new run.
    std::unique_ptr<Task> task;
    double elapsed = 0;
  };

  // An action that waits for these families to be built.
  struct DelayedAction {
    WindowAction action;
    std::vector<std::string> families;
  };

  void draw_frame(double seconds);
  void give_up_run(const std::string& why);
  void draw_top_bar();
  void draw_place();
  void draw_canvas();
  void draw_dialogs(double seconds);
  bool dialog_open() const;
  void take_keys();
  void ask(const std::string& dialog);
  void take_from_library();
  void limit_unnamed_runs();
  void take_gone();
  void keep();
  void keep_steps_done();
  void keep_attempt();
  void keep_review(const Reviewed& reviewed);
  void skip_lab(const SkipLab& skipped);
  void try_challenge(const guide::Lab& lab, std::size_t which);
  void go_to(Place where);
  void read_labs();
  void add_lab(const std::string& name_or_path);
  void start_builds();
  void poll_builds();
  std::vector<std::string> kinds_needed_by(const WindowAction& action) const;
  bool delay_until_built(const WindowAction& action);
  void draw_delayed_action();
  void compare(const std::vector<std::string>& paths);
  void keep_answer(const Answered& answered);
  void keep_hint(const HintUsed& hint);
  std::string save_lab(const std::string& text, const Saved& before) const;
  void remember_plots();
  void remember_look();
  void see_which_run();
  void go_on();
  void put_report_away();
  void look_again(const library::LastLook& last);
  Offers offers() const;
  const library::LabProgress& progress_of(const std::string& lab) const;
  void move_time(double factor, double part);
  void draw_said();
  void draw_tasks(double seconds);
  void draw_work();
  void act(const RunAction& action);
  void act(const LibraryAction& action);
  void act(const WindowAction& action);
  void open_lab(const OpenLab& open);
  void open_run(const OpenRun& open);
  void poll_open_task();
  void export_run(const std::string& path);
  void shrink_run();
  void make_other(const compare::WhatIf& what);
  void poll_new_run_task();
  void copy_commands();
  void reopen(bool loopback);
  void begin(session::Origin origin);

  Outside outside_;
  library::Library library_;
  const library::LabProgress no_progress_;
  std::unique_ptr<library::BackgroundBuilder> builder_;  // Null if nothing is built.
  std::size_t built_count_ = 0;                          // The builder's count when the labs were last read.
  std::optional<DelayedAction> delayed_;
  std::vector<guide::Lab> labs_;                                      // One that is not ready has no system.
  std::map<std::string, std::vector<std::string>> missing_families_;  // For each lab that is not ready.
  Gallery gallery_;
  Runs runs_panel_;
  Workbench workbench_;
  Palette palette_;
  Help help_;
  PreferencesDialog preferences_dialog_;
  SystemCanvas canvas_;
  std::unique_ptr<TransactionDesk> desk_;
  ExportDialog export_dialog_;
  Chance chance_;
  WhatIfDialog what_if_;
  GlossaryDialog glossary_;
  BackgroundCloser closer_;  // Holds runs while they are closing.
  Compare compare_;
  SweepPage sweep_page_;
  std::string loaded_path_;                      // The path of the run last opened from a file.
  std::string run_path_;                         // The path of the current run.
  std::optional<OpenTask> open_task_;            // A file being opened.
  std::optional<Seek> after_opening_;            // Where to seek once it is open.
  std::optional<library::LastLook> continuing_;  // Or the whole view to restore.
  std::optional<NewRunTask> new_run_task_;
  std::unique_ptr<Player> player_;
  Selection selection_;
  ActionQueue actions_;
  std::deque<Theme> theme_files_;    // Never erased: the current frame may still use an older one.
  std::string theme_name_ = "dark";  // The theme in use.
  const Theme* theme_ = &dark_theme();
  std::optional<core::Time> attempt_ended_;  // The last attempt that was counted.
  std::string report_;                       // A crash report that has not been shown yet.
  std::vector<SavePicture> pictures_;        // Screenshots to take of this frame.
  std::string said_;
  bool said_bad_ = false, quit_ = false, only_ = false, full_screen_ = false;
  bool told_of_limit_ = false;  // The notice about deleting old runs is shown only once.
  double said_until_ = 0, work_began_ = 0, remembered_ = 0;
};

}  // namespace window
