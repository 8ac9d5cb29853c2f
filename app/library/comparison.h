// Reads and compares runs (labs/analysis/compare) on a background thread, with progress and
// cancellation. Partial results are published atomically.
#pragma once
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "app/library/background_task.h"
#include "labs/analysis/compare/run_comparison.h"
#include "labs/output/overview/overview.h"

namespace library {

using compare::RunComparison;

class Comparison {
 public:
  struct RunSource {
    std::string path, name;
    // If already open; null: read from the path.
    std::shared_ptr<const record::Recording> recording{};
  };
  // `on_change` is called on the comparison's own thread. `alignment`: see set_alignment().
  Comparison(std::vector<RunSource> runs, std::function<void()> on_change,
             std::string alignment = std::string(compare::kAtStart));

  std::shared_ptr<const RunComparison> latest_result() const;
  // Of the runs that could be read. Null until all have been, and if none could.
  std::shared_ptr<const overview::Overview> overview() const;
  overview::Runs readable_runs() const;
  struct JobStatus {
    std::string words;
    double part = 0;
  };
  std::optional<JobStatus> job_status() const;       // Empty once done or cancelled.
  void cancel() { task_->cancel(); }                 // Keeps the partial results.
  void set_alignment(const std::string& alignment);  // See labs/analysis/compare/align.h.
  void set_baseline(std::size_t which);
  void wait() { task_->wait(); }  // Blocks until done; for tests.

 private:
  void start(std::vector<RunSource> runs);
  void realign();
  void load_run(const RunSource& wanted, double from, double share, Task& task);
  void make_overview();
  bool align_runs(Task& task);
  void set_status(const std::string& status, const Task& task);
  void update_result(const std::function<void(RunComparison&)>& change);

  std::function<void()> on_change_;
  mutable std::mutex mutex_;
  std::shared_ptr<const RunComparison> latest_result_ = std::make_shared<RunComparison>();
  std::shared_ptr<const overview::Overview> overview_;
  std::string status_ = "Opening";
  std::string alignment_;
  std::size_t baseline_ = 0;
  // The alignment or the baseline has changed since the task read them.
  bool needs_alignment_ = true;
  // The task will look at needs_alignment_ again, unless it is cancelled.
  bool task_will_align_ = true;
  // Declared last so that it is destroyed first.
  std::unique_ptr<BackgroundTask<std::monostate>> task_;
};

}  // namespace library
