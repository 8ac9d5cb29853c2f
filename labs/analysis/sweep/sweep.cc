#include "labs/analysis/sweep/sweep.h"

#include <sys/stat.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <cstring>
#include <exception>
#include <thread>

#include "labs/engine/record/open_run.h"
#include "labs/engine/record/run_file.h"

namespace sweep {
namespace {

bool hold_same_run(const std::string& path, const std::string& other_path) {
  try {
    const record::RunSummary a = record::read_run_summary(path);
    const record::RunSummary b = record::read_run_summary(other_path);
    return a.header.lab_text == b.header.lab_text && a.header.seed == b.header.seed &&
           a.header.settings == b.header.settings && a.events == b.events;
  } catch (const record::BadRun&) {
    return false;
  }
}

// What the threads of a sweep share.
class SweepExecutor {
 public:
  SweepExecutor(const PreparedSweep& sweep, ResultsFolder& folder, const Options& options)
      : sweep_(sweep), folder_(folder), options_(options) {
    progress_ = {folder.finished_run_count(), folder.total_runs(), 0};
    for (std::uint64_t run = folder.shard().part - 1; run < sweep.grid.run_count();
         run += folder.shard().of)
      if (!folder.has(run)) todo_.push_back(run);
  }

  bool run_all() {
    std::vector<std::thread> threads;
    for (unsigned i = 0; i < options_.jobs && i < todo_.size(); ++i)
      threads.emplace_back([this] { worker_loop(); });
    for (auto& thread : threads) thread.join();
    if (error_) std::rethrow_exception(error_);
    return progress_.done == progress_.wanted;
  }

 private:
  bool should_continue() const {
    return !ended_.load(std::memory_order_relaxed) && options_.go_on();
  }

  void worker_loop() {
    for (;;) {
      const std::size_t next = next_++;
      if (next >= todo_.size() || !should_continue()) return;
      try {
        if (!run_one(todo_[next])) return;
      } catch (...) {
        record_internal_error(todo_[next]);
        return;
      }
    }
  }

  bool run_one(std::uint64_t run) {
    RunOutcome outcome;
    const auto go_on_too = [this] { return should_continue(); };
    std::optional<std::uint64_t> digest;
    if (options_.digests.contains(run)) digest = options_.digests.at(run);
    const bool is_kept = digest || options_.keep == KeepPolicy::all;
    if (!is_kept) {
      if (!execute_run(sweep_, run, "", go_on_too, outcome)) return false;
      digest = outcome.digest;
    }
    if (is_kept || keeps_file(options_.keep, outcome)) {
      const std::string path = prepare_partial_file(run);
      if (!execute_run(sweep_, run, path, go_on_too, outcome)) return discard_file(path);
      if (digest.value_or(outcome.digest) != outcome.digest)
        throw std::runtime_error("it had a different result when it was run again");
      rename_partial_file(path, run);
    }
    // Write the file first: a finished run with a missing file would never get one.
    folder_.append(outcome);
    const std::lock_guard lock(mutex_);
    ++progress_.done;
    progress_.failed += outcome.passed() ? 0 : 1;
    options_.told(progress_);
    return true;
  }

  // A run file gets its final name once it is complete.
  std::string prepare_partial_file(std::uint64_t run) {
    const std::string folder = folder_.path() + "/runs";
    if (::mkdir(folder.c_str(), 0755) != 0 && errno != EEXIST)
      throw record::StoreError("cannot create " + folder + ": " + std::strerror(errno));
    return folder_.run_file(run) + ".part";
  }
  void rename_partial_file(const std::string& path, std::uint64_t run) const {
    const std::string target = folder_.run_file(run);
    if (struct stat existing{}; ::lstat(target.c_str(), &existing) == 0) {
      // A sweep that was killed just before it wrote the run's line has left the same run here.
      const bool is_same = hold_same_run(path, target);
      discard_file(path);
      if (!is_same) throw record::StoreError(target + " is not from this sweep; move it elsewhere");
    } else if (::rename(path.c_str(), target.c_str()) != 0) {
      throw record::StoreError("cannot write " + target + ": " + std::strerror(errno));
    }
  }
  static bool discard_file(const std::string& path) {
    record::remove_run_file(path);
    return false;
  }

  // Keep the first error, since later ones usually follow from it.
  void record_internal_error(std::uint64_t run) {
    const std::lock_guard lock(mutex_);
    ended_ = true;
    if (error_) return;
    try {
      throw;
    } catch (const record::StoreError&) {
      error_ = std::current_exception();
    } catch (const std::exception& error) {
      error_ = std::make_exception_ptr(
          std::runtime_error("cell " + std::to_string(sweep_.grid.cell_of(run) + 1) + ", seed " +
                             std::to_string(sweep_.grid.seed_of(run)) + ": " + error.what()));
    }
  }

  const PreparedSweep& sweep_;
  ResultsFolder& folder_;
  const Options& options_;
  std::vector<std::uint64_t> todo_;
  std::atomic<std::size_t> next_{0};
  std::atomic<bool> ended_{false};
  std::mutex mutex_;  // Guards both below.
  Progress progress_;
  std::exception_ptr error_;
};

}  // namespace

bool run_sweep(const PreparedSweep& sweep, ResultsFolder& folder, const Options& options) {
  const bool complete = SweepExecutor(sweep, folder, options).run_all();
  if (complete) folder.finish();
  return complete;
}

}  // namespace sweep
