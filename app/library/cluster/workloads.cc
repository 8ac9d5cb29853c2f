#include "app/library/cluster/workloads.h"

#include <nlohmann/json.hpp>
#include <thread>

#include "labs/engine/catalog/labs.h"
#include "labs/output/exports/atomic_output.h"
#include "labs/text/format.h"
#include "mechanisms/core/fingerprint.h"

namespace check {
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(SearchDefinition, name, lab_text, settings, promise, flaws, lie)
}  // namespace check

namespace cluster {
namespace {

unsigned thread_count(const Options& options) {
  return options.jobs > 0 && options.machines.is_local()
             ? options.jobs
             : std::max(1u, std::thread::hardware_concurrency());
}

void remove_job_files(const std::string& folder) {
  exports::remove_own_files(folder, [](const std::string& name) {
    return exports::name_matches(name, "@(lock|+([0-9]).jobs|+([0-9])?(-+([0-9])).out)");
  });
}

std::string to_line(const nlohmann::json& json) {
  return json.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

// Of a failure, only the verdict travels: whoever wants to see it runs the seed again.
std::string format_seed_result(const check::FuzzResult& run) {
  const nlohmann::json line{{"failure", run.failure},     {"ended", run.ended.count()},
                            {"events", run.events},       {"operations", run.operations},
                            {"commands", run.commands},   {"digest", run.digest},
                            {"undecided", run.undecided}, {"hazards", run.hazards}};
  return to_line(line);
}

check::FuzzResult parse_seed_result(const std::string& text) {
  const auto line = nlohmann::json::parse(text);
  check::FuzzResult run;
  run.failure = line.at("failure");
  run.ended = core::Duration(line.at("ended").get<core::Duration::rep>());
  run.events = line.at("events");
  run.operations = line.at("operations");
  run.commands = line.at("commands");
  run.digest = line.at("digest");
  run.undecided = line.at("undecided");
  run.hazards = line.value("hazards", run.hazards);
  return run;
}

}  // namespace

bool run_sweep(const sweep::PreparedSweep& prepared, sweep::ResultsFolder& folder,
               sweep::KeepPolicy keep, const Options& options,
               const std::function<void(const sweep::Progress&)>& on_progress) {
  sweep::Options local{
      .jobs = thread_count(options), .keep = keep, .go_on = options.go_on, .told = on_progress};
  const std::string job_files = folder.path() + "/faultline-jobs";
  if (!options.machines.is_local()) {
    std::set<std::uint64_t> runs;
    for (std::uint64_t run = 0; run < prepared.grid.run_count(); ++run)
      if (folder.shard().has(run) && !folder.has(run)) runs.insert(run);
    sweep::Progress progress{.done = folder.finished_run_count(), .wanted = folder.total_runs()};
    const auto on_result = [&](std::uint64_t run, const std::string& line) {
      const sweep::RunOutcome outcome = sweep::parse_result_line(prepared.grid, line);
      if (sweep::keeps_file(keep, outcome)) local.digests[run] = outcome.digest;
      else folder.append(run, line + "\n");
      ++progress.done;
      progress.failed += outcome.passed() ? 0 : 1;
      on_progress(progress);
    };
    const Batch batch{.type = "sweep", .definition = sweep::grid_json(prepared.grid, {})};
    if (!run_batch(batch, std::move(runs), job_files, options, on_result)) return false;
    if (!local.digests.empty())
      options.on_notice("recording " + strings::format_count(local.digests.size(), "run") +
                        " on this machine");
  }
  if (!sweep::run_sweep(prepared, folder, local)) return false;
  remove_job_files(job_files);
  return true;
}

bool run_search(const check::Search& search, std::uint64_t first_seed, std::uint64_t last_seed,
                const std::string& folder, const Options& options, const SearchListener& listener) {
  std::map<std::uint64_t, check::FuzzResult> early;
  std::uint64_t reported = 0;
  const auto on_result = [&](std::uint64_t seed, check::FuzzResult result) {
    early.emplace(seed, std::move(result));
    listener.on_progress(reported + early.size());
    for (; const auto next = early.extract(first_seed + reported); ++reported)
      listener.on_result(next.key(), next.mapped());
  };
  if (options.machines.is_local()) {
    search.run_seeds(first_seed, last_seed, thread_count(options), options.go_on, on_result);
    return options.go_on();
  }
  if (last_seed - first_seed >= sweep::kMaxRuns)
    throw ClusterError("other machines take at most " +
                       strings::format_count(sweep::kMaxRuns, "seed") + " at a time");
  std::set<std::uint64_t> seeds;
  for (std::uint64_t i = 0; i <= last_seed - first_seed; ++i) seeds.insert(first_seed + i);
  const Batch batch{.type = "search", .definition = to_line(search.definition())};
  const std::string job_files =
      folder + "/jobs-" + std::to_string(core::fingerprint(first_seed, batch.definition) >> 24);
  const auto on_line = [&](std::uint64_t seed, const std::string& line) {
    on_result(seed, parse_seed_result(line));
  };
  try {
    if (!run_batch(batch, std::move(seeds), job_files, options, on_line) || !options.go_on())
      return false;
  } catch (const ClusterError&) {
    // The seed that they have waited for will not come.
    for (const auto& [seed, result] : early) listener.on_result(seed, result);
    throw;
  }
  remove_job_files(job_files);
  return true;
}

Runner prepare_runner(const Batch& batch) {
  if (batch.type == "search") {
    const check::Search search(
        nlohmann::json::parse(batch.definition).get<check::SearchDefinition>());
    return [search](std::uint64_t seed) { return format_seed_result(search.run_seed(seed)); };
  }
  sweep::Grid grid;
  sweep::Shard shard;
  sweep::parse_grid_json(batch.definition, grid, shard);
  const sweep::PreparedSweep prepared(
      grid, guide::read_lab(grid.lab, grid.lab_text, catalog::kind_resolver()));
  return [prepared](std::uint64_t run) {
    if (run >= prepared.grid.run_count()) throw ClusterError("the sweep has no such run");
    sweep::RunOutcome outcome;
    sweep::execute_run(
        prepared, run, "", [] { return true; }, outcome);
    std::string line = sweep::format_result_line(prepared.grid, outcome);
    line.pop_back();
    return line;
  };
}

}  // namespace cluster
