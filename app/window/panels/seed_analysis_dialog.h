// Shows how much of a run's failure was chance: a curve of when it became inevitable. That re-runs it many times in
// the background.
#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "app/library/background_task.h"
#include "imgui.h"
#include "labs/analysis/compare/bisect.h"

namespace window {

struct SeedAnalysisDialog {
  struct Source {
    std::shared_ptr<const record::Recording> run;
    std::string name;
  };
  // `wake` requests a frame.
  void open(Source source, std::function<void()> wake);
  void close();  // Cancels any work in progress.
  bool is_open() const { return open_; }
  bool busy() const { return task_ != nullptr; }
  void draw(double seconds);

 private:
  void poll_task();
  void start_bisect();
  void draw_bisect(double seconds);
  void draw_failure_probability_curve() const;
  // Draws the progress bar or the error. Returns true if there is a result to draw.
  bool draw_progress(double seconds);

  bool open_ = false;
  Source source_;
  std::function<void()> wake_;
  std::size_t seeds_ = 0;
  std::string condition_ = "violation", error_;
  std::optional<compare::BisectResult> decided_;
  std::unique_ptr<library::BackgroundTask<compare::BisectResult>> task_;
  double elapsed_ = 0;  // Seconds since the task began.
};

}  // namespace window
