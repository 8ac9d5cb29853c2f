#include "app/window/shell/controllers/rerun_job.h"

#include <utility>

#include "app/window/shell/task_progress.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/widgets.h"
#include "labs/analysis/compare/shrink.h"
#include "labs/engine/replay/record_recipe.h"

namespace window {

void RerunJob::start_again() {
  if (!run_.player() || job_) return;
  const std::string path = context_.library.new_run_path(run_.player()->view().lab.name);
  const auto work = [this, run = run_.player()->session().shared_recording(), path,
                     program =
                         context_.platform.program](library::Task& task) -> std::function<void()> {
    replay::Recipe recipe = replay::recipe_of(*run);
    recipe.header.program = program;
    const replay::RecordedRun made = replay::record_recipe(recipe, path, task.progress_callback());
    return [this, path, made] {
      open_new_run(made.recording, path);
      if (!made.refused.empty())
        context_.actions.enqueue(ShowToast{"In this run " + made.refused.front(), true});
    };
  };
  job_ = Job{.title = "Running it again",
             .error_prefix = "Cannot run it again: ",
             .path = path,
             .task = std::make_unique<Job::Task>(work, context_.platform.wake)};
}

void RerunJob::open_new_run(std::shared_ptr<const record::Recording> made,
                            const std::string& path) {
  context_.library.close_run(path);
  context_.library.rescan_runs();
  launcher_.open_session(std::make_unique<session::Session>(std::move(made)), path);
}

// The shrunk run is a new run, and becomes the current one.
void RerunJob::start_shrink() {
  if (!run_.player() || job_) return;
  const std::string path = context_.library.new_run_path(run_.player()->view().lab.name);
  const auto work = [this, run = run_.player()->session().shared_recording(), path,
                     program =
                         context_.platform.program](library::Task& task) -> std::function<void()> {
    const compare::Progress progress = task.progress_callback();
    replay::Recipe recipe = replay::recipe_of(*run);
    recipe.header.program = program;
    const auto broken = compare::find_violation(recipe, {}, progress);
    if (!broken) throw replay::NotReproducible("no violation occurs when this version replays it");
    const compare::ShrinkResult shrunk = compare::shrink(recipe, *broken, progress);
    const auto made = replay::record_recipe(shrunk.recipe, path, progress).recording;
    const std::string text = std::to_string(shrunk.recipe.commands.size()) + " of " +
                             std::to_string(shrunk.given) + " commands are enough to break " +
                             compare::name_of(shrunk.broken) + ". This run has only those.";
    return [this, path, made, text] {
      open_new_run(made, path);
      context_.actions.enqueue(ShowToast{text});
    };
  };
  job_ = Job{.title = "Finding the commands that cause the violation",
             .error_prefix = "Cannot shrink this run: ",
             .path = path,
             .task = std::make_unique<Job::Task>(work, context_.platform.wake)};
}

// The changed run is a new run. Both are then compared from where they diverge.
void RerunJob::start_what_if(const compare::WhatIf& what_if) {
  if (!run_.player() || job_) return;
  const std::string path = context_.library.new_run_path(run_.player()->view().lab.name),
                    title = run_.player()->view().lab.title;
  const auto work =
      [this, what_if, path, title,
       base = library::Comparison::RunSource{run_.path(), title,
                                             run_.player()->session().shared_recording()},
       program = context_.platform.program](library::Task& task) -> std::function<void()> {
    const compare::Progress progress = task.progress_callback();
    compare::ChangedRecipe other =
        compare::apply_what_if(replay::recipe_of(*base.recording), what_if);
    other.recipe.header.program = program;
    const auto made =
        replay::record_recipe(other.recipe, path, [&](double part) { progress(0.8 * part); });
    const auto parting = compare::find_divergence(*base.recording, *made.recording,
                                                  [&](double part) { progress(0.8 + 0.2 * part); });
    compare::require_same_prefix(parting, other, base.recording->header().program);
    return [this, base, path, made, description = other.words, title] {
      context_.library.close_run(path);
      if (!path.empty()) context_.library.rename(path, title + ", " + description);
      context_.library.rescan_runs();
      pages_.show_comparison({base, {path, description, made.recording}},
                             ComparePage::Align::parting);
      if (!made.refused.empty())
        context_.actions.enqueue(ShowToast{"In the other run " + made.refused.front(), true});
    };
  };
  job_ = Job{.title = "Running the changed simulation",
             .error_prefix = "Cannot run it with this change: ",
             .path = path,
             .task = std::make_unique<Job::Task>(work, context_.platform.wake)};
}

// It can be repeated at any time, so it gets no file among the user's runs.
void RerunJob::start_evidence(const review::Evidence& evidence) {
  if (job_ || evidence.empty()) return;
  const auto work = [this, evidence, origin = pages_.current(),
                     program =
                         context_.platform.program](library::Task& task) -> std::function<void()> {
    const replay::Recipe recipe = review::recipe_of(evidence, program);
    const auto made = replay::record_recipe(recipe, "", task.progress_callback()).recording;
    return [this, evidence, origin, made] {
      launcher_.open_session(std::make_unique<session::Session>(made));
      pages_.show_evidence_bar(evidence, origin);
      run_.selection.to = evidence.end;
      run_.selection.follow = false;
      context_.actions.enqueue(Seek{evidence.focus});
    };
  };
  job_ = Job{.title = "Repeating the run behind this figure",
             .error_prefix = "Cannot repeat this run: ",
             .path = "",
             .task = std::make_unique<Job::Task>(work, context_.platform.wake)};
}

void RerunJob::poll() {
  if (!job_ || !job_->task->done()) return;
  const Job run = *std::exchange(job_, std::nullopt);
  if (const auto* const show = run.task->result()) return (*show)();
  context_.library.close_run(run.path);
  const std::string error = run.task->error();
  context_.actions.enqueue(error.empty() ? ShowToast{"Cancelled."}
                                         : ShowToast{run.error_prefix + error, true});
}

void RerunJob::draw_progress(double seconds) {
  if (!job_) return;
  job_->elapsed += seconds;
  const Dialog dialog("working", {.in_front = false});
  fitted_text(job_->title, ImGui::GetContentRegionAvail().x);
  draw_task_progress(*job_->task, job_->elapsed);
}

}  // namespace window
