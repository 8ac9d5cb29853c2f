// An export in progress, in any format. Most are written by a thread. An animation is drawn in
// poll(), once a thread has opened its run.
#pragma once
#include <memory>
#include <optional>

#include "app/window/platform/animation_export.h"

namespace window {

class ExportTask {
 public:
  ExportTask(library::ExportJobSpec job, AnimatedStep step, std::function<void()> wake);

  void poll();  // Call in every frame.
  void cancel() { thread_.cancel(); }
  double progress() const { return animation_ ? animation_->progress() : thread_.progress(); }
  const std::optional<library::ExportResult>& result() const { return result_; }

 private:
  library::ExportResult run_in_background(library::Task& task);
  void advance_animation();

  library::ExportJobSpec job_;  // Belongs to the thread until it is done.
  AnimatedStep step_;
  std::unique_ptr<AnimationExport> animation_;
  std::optional<library::ExportResult> result_;
  library::BackgroundTask<library::ExportResult> thread_;
};

}  // namespace window
