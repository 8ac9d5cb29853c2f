// Makes a run in the background: a repeated or shrunk run, a what-if run, or the run behind a figure.
// One job runs at a time. Its run is shown when it is ready, unless the user has opened another since.
#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "app/library/background_task.h"
#include "app/window/shell/controllers/run_launcher.h"

namespace window {

class RerunJob {
 public:
  RerunJob(const ShellContext& context, CurrentRun& run, Pages& pages, RunLauncher& launcher)
      : context_(context), run_(run), pages_(pages), launcher_(launcher) {}

  void start_again();
  void start_shrink();
  void start_what_if(const compare::WhatIf& what_if);
  void start_evidence(const review::Evidence& evidence);
  bool busy() const { return job_.has_value(); }
  void cancel() { job_.reset(); }  // Waits for the job's thread.
  void poll();
  void draw_progress(double seconds);

 private:
  struct NewRun {
    std::function<void()> show;  // It is called between frames.
    std::string name{};          // In the library. Empty: that of its lab.
  };
  struct Job {
    using Task = library::BackgroundTask<NewRun>;
    std::string title, error_prefix;
    std::string path;  // Of the new run.
    std::unique_ptr<Task> task;
    std::size_t sessions_opened;  // When it began.
    double elapsed = 0;           // In seconds.
  };

  void start(std::string title, std::string error_prefix, std::string path,
             Job::Task::Function work);
  void finish(const Job& job, const NewRun& made);

  const ShellContext context_;
  CurrentRun& run_;
  Pages& pages_;
  RunLauncher& launcher_;
  std::optional<Job> job_;
};

}  // namespace window
