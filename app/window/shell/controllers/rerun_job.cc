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
                     program = context_.platform.program](library::Task& task) -> NewRun {
    replay::Recipe recipe = replay::recipe_of(*run);
    recipe.header.program = program;
    const replay::RecordedRun made = replay::record_recipe(recipe, path, task.progress_callback());
    const auto show = [this, path, made] {
      launcher_.open_session(std::make_unique<session::Session>(made.recording), path);
      if (!made.refused.empty())
        context_.actions.enqueue(ShowToast{"In this run " + made.refused.front(), true});
    };
    return {show};
  };
  start("Running it again", "Cannot run it again: ", path, work);
}

// The shrunk run is a new run, and becomes the current one.
void RerunJob::start_shrink() {
  if (!run_.player() || job_) return;
  const std::string path = context_.library.new_run_path(run_.player()->view().lab.name);
  const auto work = [this, run = run_.player()->session().shared_recording(), path,
                     program = context_.platform.program](library::Task& task) -> NewRun {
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
    const auto show = [this, path, made, text] {
      launcher_.open_session(std::make_unique<session::Session>(made), path);
      context_.actions.enqueue(ShowToast{text});
    };
    return {show};
  };
  start("Finding the commands that cause the violation", "Cannot shrink this run: ", path, work);
}

// The changed run is a new run. Both are then compared from where they diverge.
void RerunJob::start_what_if(const compare::WhatIf& what_if) {
  if (!run_.player() || job_) return;
  const std::string path = context_.library.new_run_path(run_.player()->view().lab.name),
                    title = run_.player()->view().lab.title;
  const auto work = [this, what_if, path, title,
                     base =
                         library::Comparison::RunSource{
                             run_.path(), title, run_.player()->session().shared_recording()},
                     program = context_.platform.program](library::Task& task) -> NewRun {
    const compare::Progress progress = task.progress_callback();
    compare::ChangedRecipe other =
        compare::apply_what_if(replay::recipe_of(*base.recording), what_if);
    other.recipe.header.program = program;
    const auto made =
        replay::record_recipe(other.recipe, path, [&](double part) { progress(0.8 * part); });
    const auto parting = compare::find_divergence(*base.recording, *made.recording,
                                                  [&](double part) { progress(0.8 + 0.2 * part); });
    compare::require_same_prefix(parting, other, base.recording->header().program);
    const auto show = [this, base, path, made, description = other.words] {
      pages_.show_comparison({base, {path, description, made.recording}},
                             ComparePage::Align::parting);
      if (!made.refused.empty())
        context_.actions.enqueue(ShowToast{"In the other run " + made.refused.front(), true});
    };
    return {show, title + ", " + other.words};
  };
  start("Running the changed simulation", "Cannot run it with this change: ", path, work);
}

// It can be repeated at any time, so it gets no file among the user's runs.
void RerunJob::start_evidence(const review::Evidence& evidence) {
  if (job_ || evidence.empty()) return;
  const auto work = [this, evidence, origin = pages_.current(),
                     program = context_.platform.program](library::Task& task) -> NewRun {
    const replay::Recipe recipe = review::recipe_of(evidence, program);
    const auto made = replay::record_recipe(recipe, "", task.progress_callback()).recording;
    const auto show = [this, evidence, origin, made] {
      launcher_.open_session(std::make_unique<session::Session>(made));
      pages_.show_evidence_bar(evidence, origin);
      run_.selection.to = evidence.end;
      run_.selection.follow = false;
      context_.actions.enqueue(Seek{evidence.focus});
    };
    return {show};
  };
  start("Repeating the run behind this figure", "Cannot repeat this run: ", "", work);
}

void RerunJob::start(std::string title, std::string error_prefix, std::string path,
                     Job::Task::Function work) {
  job_ = Job{.title = std::move(title),
             .error_prefix = std::move(error_prefix),
             .path = std::move(path),
             .task = std::make_unique<Job::Task>(std::move(work), context_.platform.wake),
             .sessions_opened = launcher_.sessions_opened()};
}

void RerunJob::finish(const Job& job, const NewRun& made) {
  const bool has_file = !job.path.empty();
  if (has_file) {
    context_.library.close_run(job.path);
    if (!made.name.empty()) context_.library.rename(job.path, made.name);
    context_.library.rescan_runs();
  }
  const bool has_moved_on =
      launcher_.sessions_opened() != job.sessions_opened || launcher_.pending_path() != nullptr;
  if (!has_moved_on) made.show();
  else if (has_file) context_.actions.enqueue(ShowToast{"The new run is ready. It is under Runs."});
}

void RerunJob::poll() {
  if (!job_ || !job_->task->done()) return;
  const Job run = *std::exchange(job_, std::nullopt);
  if (const NewRun* const made = run.task->result()) return finish(run, *made);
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
