#include "app/window/panels/export_task.h"

#include "app/window/widgets/ui_context.h"
#include "labs/engine/catalog/open_run_with_kinds.h"

namespace window {

ExportTask::ExportTask(library::ExportJobSpec job, AnimatedStep step, std::function<void()> wake)
    : job_(std::move(job)),
      step_(std::move(step)),
      thread_([this](library::Task& task) { return run_in_background(task); }, std::move(wake)) {}

library::ExportResult ExportTask::run_in_background(library::Task& task) {
  if (job_.format != &kAnimationFormat) return library::run_export(job_, task);
  if (!job_.run) job_.run = catalog::open_run(job_.from_path, &task.cancelled());
  return library::check_export_target(job_);
}

void ExportTask::poll() {
  if (result_ || !thread_.done()) return;
  const library::ExportResult* const outcome = thread_.result();
  if (outcome == nullptr) result_.emplace().error = thread_.error();
  else if (job_.format != &kAnimationFormat || !outcome->error.empty()) result_ = *outcome;
  else if (thread_.cancelled()) result_.emplace().error = library::kExportCanceled;
  else advance_animation();
  if (result_) animation_.reset();
}

void ExportTask::advance_animation() {
  try {
    if (!animation_) animation_ = std::make_unique<AnimationExport>(job_, theme(), step_);
    if (!animation_->advance()) result_.emplace();
  } catch (const std::exception& why) {
    result_.emplace().error = why.what();
  }
}

}  // namespace window
