// The UI without the native window. It owns the parts in controllers/, draws a frame, and routes
// each action to its part. It draws into the current ImGui context, so the real window,
// screenshots, tests with simulated input, and benchmarks all run the same code.
#pragma once
#include <memory>
#include <string>
#include <utility>

#include "app/window/shell/action_list.h"
#include "app/window/shell/controllers/busy_banner.h"
#include "app/window/shell/controllers/current_run.h"
#include "app/window/shell/controllers/dialogs.h"
#include "app/window/shell/controllers/family_builds.h"
#include "app/window/shell/controllers/lab_list.h"
#include "app/window/shell/controllers/pages.h"
#include "app/window/shell/controllers/progress_tracker.h"
#include "app/window/shell/controllers/rerun_job.h"
#include "app/window/shell/controllers/run_launcher.h"
#include "app/window/shell/controllers/screenshot_saver.h"
#include "app/window/shell/controllers/shell_context.h"
#include "app/window/shell/controllers/theme_loader.h"
#include "app/window/shell/controllers/toast.h"

namespace window {

class Shell {
 public:
  explicit Shell(Platform outside);
  ~Shell();

  // Draws one frame, between ImGui::NewFrame and ImGui::Render. `seconds`: time since the previous
  // frame. Never throws: if a run turns out to be damaged, it is closed with a message.
  void draw(double seconds);
  // True if another frame is needed soon. Otherwise only input triggers a frame.
  bool busy() const;
  // A review needs all cores, so it asks for a frame only when it has news.
  bool is_reviewing() const { return pages_.is_reviewing(); }
  bool should_quit() const { return quit_; }
  // Call after ImGui::Render, for work that needs the finished frame.
  void after_render() { screenshots_.save_pending(); }
  // Runs at the end of the next frame.
  void enqueue(UiAction action) { actions_.enqueue(std::move(action)); }

  // Tells the main loop which fonts, colors and window size to use. Saved when they change.
  library::Preferences preferences;
  const Theme& current_theme() { return theme_loader_.load_current_theme(); }

  Page current_page() const { return pages_.current(); }
  Player* player() { return run_.player(); }  // Null: no run is open.
  Selection& selection() { return run_.selection; }
  Workbench& workbench() { return run_.workbench; }
  void show_only_panel(std::string panel);  // For screenshots: see Workbench::only.
  // Shows this session on the workbench.
  void open(std::unique_ptr<session::Session> session) {
    launcher_.open_session(std::move(session));
  }
  void select_node(const std::string& node) { run_.select_node(node); }  // By name: "S1".

 private:
  void poll_background_work();
  void limit_unnamed_runs();
  void collect_closed_runs();
  void draw_frame(double seconds);
  void handle_shortcuts();
  void end_frame();
  void close_after_error(const std::string& why);
  void handle_action(const RunAction& action);
  void handle_action(const LibraryAction& action);
  void handle_action(const WindowAction& action);
  void open_dialog(const std::string& dialog);

  Platform platform_;
  library::Library library_;
  ActionQueue actions_;
  BackgroundCloser closer_;  // Holds runs while they are closing.
  const ShellContext context_{platform_, library_, preferences, actions_, closer_};

  // Each part refers only to those above it.
  LabList labs_{platform_.folders.data};
  ProgressTracker progress_{library_};
  CurrentRun run_{context_};
  Pages pages_{context_, run_, labs_, progress_};
  FamilyBuilds builds_{context_, labs_, pages_};
  Dialogs dialogs_{context_, run_, labs_};
  RunLauncher launcher_{context_, run_, pages_, dialogs_, progress_};
  RerunJob rerun_{context_, run_, pages_, launcher_};
  ThemeLoader theme_loader_{context_};
  ScreenshotSaver screenshots_{context_};
  BusyBanner busy_banner_{context_};
  Toast toast_;

  bool quit_ = false;
  bool single_panel_ = false;
  bool full_screen_ = false;
  bool limit_notice_shown_ = false;  // The notice about deleting old runs is shown only once.
};

}  // namespace window
