#include "app/library/cluster/experiment.h"

#include "app/library/atomic_file.h"
#include "app/library/run_folder.h"
#include "labs/engine/catalog/labs.h"
#include "labs/text/format.h"
#include "mechanisms/core/fingerprint.h"

namespace cluster {
namespace {

// Saves the lab, and plays it into the run file that it returns.
std::string record_found_lab(const std::string& program, const std::string& text,
                             const std::string& folder, const std::string& name,
                             const std::function<bool()>& go_on) {
  const guide::Lab lab =
      catalog::load_lab(library::save_numbered_lab(folder, name, text, {.is_private = true}));
  const sweep::PreparedSweep once({.program = program,
                                   .lab = lab.name,
                                   .lab_text = text,
                                   .first_seed = lab.seed,
                                   .last_seed = lab.seed,
                                   .axes = {}},
                                  lab);
  const std::string path = library::unused_path(folder, name, ".run");
  sweep::RunOutcome outcome;
  sweep::execute_run(once, 0, path, go_on, outcome);
  return path;
}

}  // namespace

Experiment::Experiment(Request request, std::function<void()> wake)
    : request_(std::move(request)),
      wake_(std::move(wake)),
      status_{.progress = {.wanted = request_.grid.run_count()}, .notice = ""},
      task_([this](library::Task& task) { return run(task); }, wake_) {}

Experiment::Status Experiment::status() const {
  const std::lock_guard lock(mutex_);
  return status_;
}

void Experiment::set_progress(const sweep::Progress& progress) {
  const std::lock_guard lock(mutex_);
  status_.progress = progress;
  if (wake_) wake_();
}

Experiment::Outcome Experiment::run(library::Task& task) {
  const auto on_notice = [&](const std::string& notice) {
    const std::lock_guard lock(mutex_);
    // The one before says why jobs are submitted again.
    status_.notice = status_.notice.substr(status_.notice.rfind('\n') + 1) + "\n" + notice;
    task.notify_owner();
  };
  const Options options{.machines = request_.machines,
                        .go_on = [&] { return !task.cancelled(); },
                        .on_notice = on_notice};
  const std::string folder =
      request_.folder + (request_.is_search ? "/search-" : "/sweep-") +
      std::to_string(core::fingerprint(0, sweep::grid_json(request_.grid, {})) >> 24);
  library::make_folder(folder);
  Outcome outcome =
      request_.is_search ? run_as_search(options, folder) : run_as_sweep(options, folder);
  task.throw_if_cancelled();
  return outcome;
}

Experiment::Outcome Experiment::run_as_sweep(const Options& options, const std::string& folder) {
  const sweep::Grid& grid = request_.grid;
  const sweep::PreparedSweep prepared(
      grid, guide::read_lab(grid.lab, grid.lab_text, catalog::kind_resolver()));
  sweep::ResultsFolder results(folder, grid, {});
  run_sweep(prepared, results, sweep::KeepPolicy::failed, options,
            [this](const sweep::Progress& progress) { set_progress(progress); });
  return {
      .summary = "The sweep of " + strings::format_count(grid.run_count(), "run") + " is complete.",
      .path = folder};
}

Experiment::Outcome Experiment::run_as_search(const Options& options, const std::string& folder) {
  const sweep::Grid& grid = request_.grid;
  const check::Search search(
      {.name = grid.lab, .lab_text = grid.lab_text, .settings = grid.settings_of(0)});
  std::uint64_t failed = 0, undecided = 0;
  Outcome first_failure;
  const auto on_progress = [&](std::uint64_t done) {
    set_progress({.done = done, .wanted = grid.seed_count(), .failed = failed});
  };
  const auto on_result = [&](std::uint64_t seed, const check::FuzzResult& result) {
    undecided += !result.undecided.empty();
    if (result.failure == check::FuzzResult::Failure::none || ++failed > 1) return;
    options.on_notice("seed " + std::to_string(seed) + " has failed, and is being shrunk");
    const check::Search::Finding finding = search.investigate(seed, result, options.go_on);
    first_failure.summary = " With seed " + std::to_string(seed) + ", " + finding.description;
    if (finding.lab_text.empty()) return;
    first_failure.path = record_found_lab(grid.program, finding.lab_text, folder,
                                          "fuzz-" + std::to_string(seed), options.go_on);
  };
  run_search(search, grid.first_seed, grid.last_seed, folder, options, {on_progress, on_result});
  std::string summary = strings::format_integer(failed) + " of " +
                        strings::format_count(grid.seed_count(), "seed") + " failed.";
  if (failed == 0)
    summary +=
        " Under crashes, pauses and partitions, no invariant or guarantee was found broken, and "
        "the system always recovered.";
  if (undecided > 0) summary += " Too hard to check: " + strings::format_integer(undecided) + ".";
  return {.summary = summary + first_failure.summary, .path = first_failure.path};
}

}  // namespace cluster
