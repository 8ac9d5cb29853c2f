// Makes something the current run: starts a lab or a challenge, or opens a file in the background.
#pragma once
#include <memory>
#include <optional>
#include <string>

#include "app/library/background_task.h"
#include "app/window/shell/controllers/dialogs.h"
#include "app/window/shell/controllers/pages.h"
#include "app/window/shell/open_file.h"

namespace window {

class RunLauncher {
 public:
  RunLauncher(const ShellContext& context, CurrentRun& run, Pages& pages, Dialogs& dialogs,
              ProgressTracker& progress)
      : context_(context), run_(run), pages_(pages), dialogs_(dialogs), progress_(progress) {}

  // Shows this session on the workbench, in place of a file that is still being opened.
  // `loaded_path`: the file that it was read from, if any.
  void open_session(std::unique_ptr<session::Session> session, const std::string& loaded_path = {});
  std::size_t sessions_opened() const { return sessions_opened_; }
  void start_lab(const OpenLab& open);
  void start_challenge(const guide::Lab& lab, std::size_t which,
                       std::optional<std::uint64_t> seed = {});
  void restart(bool loopback);

  void open_path(const OpenRun& open);
  void resume_last_run();
  void seek_after_opening(const Seek& seek) { pending_seek_ = seek; }
  // The file that is being opened; null if there is none.
  const std::string* pending_path() const { return open_task_ ? &open_task_->path : nullptr; }
  void poll();
  void draw_progress(double seconds);

 private:
  struct OpenTask {
    std::string path;
    std::unique_ptr<library::BackgroundTask<FileContent>> task;
    double elapsed = 0;  // In seconds.
  };

  void start_run(session::SessionConfig origin);

  const ShellContext context_;
  CurrentRun& run_;
  Pages& pages_;
  Dialogs& dialogs_;
  ProgressTracker& progress_;
  std::size_t sessions_opened_ = 0;
  std::optional<OpenTask> open_task_;
  std::optional<Seek> pending_seek_;               // Where to seek once the file is open.
  std::optional<library::LastView> pending_view_;  // Or the whole view to restore.
};

}  // namespace window
