// A sweep or a search for bugs that the window has started, on a thread of its own.
#pragma once
#include <mutex>

#include "app/library/background_task.h"
#include "app/library/cluster/workloads.h"

namespace cluster {

class Experiment {
 public:
  struct Request {
    sweep::Grid grid;  // For a search, each axis has one value.
    bool is_search = false;
    Machines machines;
    // Its files go below this folder, under a name that follows from the grid. So the same request resumes.
    std::string folder;
  };
  struct Status {
    sweep::Progress progress;
    std::string notice;
  };
  struct Outcome {
    std::string summary;
    std::string
        path{};  // Of a sweep's folder, or of a run that shows a bug. Empty: nothing to open.
  };

  Experiment(Request request, std::function<void()> wake);
  Status status() const;
  library::BackgroundTask<Outcome>& task() { return task_; }

 private:
  Outcome run(library::Task& task);
  Outcome run_as_sweep(const Options& options, const std::string& folder);
  Outcome run_as_search(const Options& options, const std::string& folder);
  void set_progress(const sweep::Progress& progress);

  const Request request_;
  const std::function<void()> wake_;
  mutable std::mutex mutex_;
  Status status_;
  library::BackgroundTask<Outcome> task_;  // Last, since its thread uses the others.
};

}  // namespace cluster
