// Reads and compares runs (labs/analysis/compare) on a background thread, with progress and cancellation. Partial results are published
// atomically.
#pragma once
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "app/library/background_task.h"
#include "labs/analysis/compare/compared.h"

namespace library {

using compare::Compared;

class Comparison {
 public:
  struct Wanted {
    std::string path, name;
    std::shared_ptr<const record::Recording> recording{};  // If already open; null: read from the path.
  };
  // `on_change` is called on the comparison's own thread. `alignment`: see align().
  Comparison(std::vector<Wanted> runs, std::function<void()> on_change, std::string alignment = std::string(compare::kAtStart));

  std::shared_ptr<const Compared> known() const;
  struct Work {
    std::string words;
    double part = 0;
  };
  std::optional<Work> work() const;          // Empty once done or cancelled.
  void cancel() { task_->cancel(); }         // Keeps the partial results.
  void align(const std::string& alignment);  // See labs/analysis/compare/align.h.
  void set_baseline(std::size_t which);
  void wait() { task_->wait(); }  // Blocks until done; for tests.

 private:
  void start(std::vector<Wanted> runs);
  void realign();
  void read(const Wanted& wanted, double from, double share, Task& task);
  bool align_runs(Task& task);
  void set_status(const std::string& status, const Task& task);
  void publish(const std::function<void(Compared&)>& change);

  std::function<void()> on_change_;
  mutable std::mutex mutex_;
  std::shared_ptr<const Compared> known_ = std::make_shared<Compared>();
  std::string status_ = "Opening";
  std::string alignment_;
  std::size_t baseline_ = 0;
  bool needs_alignment_ = true;                           // The alignment or the baseline has changed since the task read them.
  bool task_will_align_ = true;                           // The task will look at needs_alignment_ again, unless it is cancelled.
  std::unique_ptr<BackgroundTask<std::monostate>> task_;  // Declared last so that it is destroyed first.
};

}  // namespace library
