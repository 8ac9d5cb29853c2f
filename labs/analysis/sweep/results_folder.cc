#include "labs/analysis/sweep/results_folder.h"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iterator>

#include "labs/engine/record/open_run.h"
#include "labs/engine/record/run_file.h"
#include "labs/output/exports/atomic_output.h"

namespace sweep {

namespace fs = std::filesystem;
using record::StoreError;

namespace {

constexpr const char* kGridFile = "/sweep.json";
constexpr const char* kResultsFile = "/results.jsonl";
constexpr const char* kRunFiles = "/runs";
constexpr std::uintmax_t kMaxBytes = std::uintmax_t{4} << 30;

[[noreturn]] void throw_write_error(const std::string& path) {
  throw StoreError("cannot write " + path + ": " + std::strerror(errno));
}

std::string read_file(const std::string& path) {
  std::error_code error;
  const auto size = fs::file_size(path, error);
  std::ifstream in(path, std::ios::binary);
  if (error || !in) throw BadSweep("cannot read " + path);
  if (size > kMaxBytes) throw BadSweep(path + " is too large for a sweep");
  return {std::istreambuf_iterator<char>(in), {}};
}

bool is_run_of(const Grid& grid, std::uint64_t seed, const std::string& path) {
  try {
    const record::RunHeader header = record::read_run_summary(path).header;
    return header.lab_text == grid.lab_text && header.seed == seed;
  } catch (const record::BadRun&) {
    return false;
  }
}

// Deletes the files, and their logs, that have exactly the name of one of the shard's runs followed
// by `ending`. A finished run must also be what its name says.
void remove_run_files(const std::string& folder, const Grid& grid, const Shard& shard,
                      const char* ending) {
  exports::remove_own_files(folder + kRunFiles, [&](const std::string& name) {
    char* rest = nullptr;
    const std::uint64_t cell = std::strtoull(name.c_str(), &rest, 10) - 1;
    if (*rest != '-') return false;
    const std::uint64_t seed = std::strtoull(rest + 1, nullptr, 10);
    const std::uint64_t run = cell * grid.seed_count() + (seed - grid.first_seed);
    if (run >= grid.run_count() || !shard.has(run)) return false;
    const auto paths = record::run_file_paths(run_file(folder, grid, run) + ending);
    if (std::ranges::count(paths, folder + kRunFiles + "/" + name) == 0) return false;
    return !name.ends_with(".run") || is_run_of(grid, seed, paths.front());
  });
}

// Reads complete lines by run number, and returns their total size.
std::size_t read_lines(const std::string& path, const std::string& text, const Grid& grid,
                       std::map<std::uint64_t, std::string>& lines) {
  std::size_t at = 0;
  for (std::size_t number = 1;; ++number) {
    const auto end = text.find('\n', at);
    if (end == std::string::npos) return at;
    std::string line = text.substr(at, end + 1 - at);
    try {
      const std::uint64_t run = parse_result_line(grid, line).run;
      const auto [it, fresh] = lines.emplace(run, line);
      if (!fresh && it->second != line)
        throw BadSweep("an earlier line has a different result for this run");
    } catch (const BadSweep& bad) {
      throw BadSweep(path + ", line " + std::to_string(number) + ": " + bad.what());
    }
    at = end + 1;
  }
}

[[noreturn]] void throw_conflicting_results(const Grid& grid, std::uint64_t run,
                                            const std::string& item, const std::string& other) {
  throw BadSweep("cell " + std::to_string(grid.cell_of(run) + 1) + ", seed " +
                 std::to_string(grid.seed_of(run)) + " has two different results, in " + item +
                 " and in " + other);
}

Grid read_grid_file(const std::string& folder, Shard& shard) {
  Grid grid;
  try {
    parse_grid_json(read_file(folder + kGridFile), grid, shard);
  } catch (const BadSweep& bad) {
    throw BadSweep(folder + kGridFile + ": " + bad.what());
  }
  return grid;
}

}  // namespace

ResultsFolder::ResultsFolder(std::string path, Grid grid, Shard shard, bool replace)
    : path_(std::move(path)), grid_(std::move(grid)), shard_(shard) {
  while (path_.size() > 1 && path_.ends_with('/')) path_.pop_back();
  std::error_code error;
  fs::create_directories(path_, error);
  lock_ = ::open(path_.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (lock_ < 0) throw_write_error(path_);
  try {
    if (::flock(lock_, LOCK_EX | LOCK_NB) != 0)
      throw BadSweep("another process is writing to " + path_ + " now");
    create_or_validate(replace);
    read_results();
    remove_run_files(path_, grid_, shard_, ".part");  // A killed sweep leaves them behind.
  } catch (...) {
    if (results_ >= 0) ::close(results_);
    ::close(lock_);
    throw;
  }
}

ResultsFolder::~ResultsFolder() {
  ::close(results_);
  ::close(lock_);
}

void ResultsFolder::create_or_validate(bool replace) {
  const std::string file = path_ + kGridFile;
  std::error_code error;
  if (!fs::exists(file, error)) {
    if (!fs::is_empty(path_, error))
      throw BadSweep(path_ + " is not empty and is not a sweep folder");
    return exports::write_file(file, grid_json(grid_, shard_));
  }
  exports::check_outputs({file, path_ + kResultsFile}, {.replace = true});
  exports::check_outputs({path_ + kRunFiles}, {.replace = true, .is_folder = true});
  Shard old_shard;
  const Grid old_grid = read_grid_file(path_, old_shard);
  const std::string difference = describe_difference(old_grid, grid_);
  if (difference.empty() && old_shard == shard_) return;
  if (!replace) {
    const std::string content = difference.empty()
                                    ? "part " + std::to_string(old_shard.part) + " of " +
                                          std::to_string(old_shard.of) + " of this sweep"
                                    : "another sweep: " + difference;
    throw BadSweep(path_ + " holds " + content + "; use --force to replace it");
  }
  // The grid changes last, so that a crash cannot leave old results under the new grid.
  exports::write_file(path_ + kResultsFile, "", {.replace = true});
  for (const char* ending : {"", ".part"}) remove_run_files(path_, old_grid, old_shard, ending);
  exports::write_file(file, grid_json(grid_, shard_), {.replace = true});
}

void ResultsFolder::read_results() {
  const std::string file = path_ + kResultsFile;
  results_ = ::open(file.c_str(), O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC | O_NOFOLLOW, 0644);
  if (results_ < 0) throw_write_error(file);
  const std::size_t whole = read_lines(file, read_file(file), grid_, lines_);
  if (::ftruncate(results_, static_cast<::off_t>(whole)) != 0) throw_write_error(file);
}

std::uint64_t ResultsFolder::total_runs() const {
  const std::uint64_t total = grid_.run_count();
  return total / shard_.of + (total % shard_.of >= shard_.part ? 1 : 0);
}

std::string run_file(const std::string& folder, const Grid& grid, std::uint64_t run) {
  return folder + kRunFiles + "/" + std::to_string(grid.cell_of(run) + 1) + "-" +
         std::to_string(grid.seed_of(run)) + ".run";
}

std::string ResultsFolder::run_file(std::uint64_t run) const {
  return sweep::run_file(path_, grid_, run);
}

void ResultsFolder::append(std::uint64_t run, const std::string& line) {
  const std::lock_guard lock(mutex_);
  for (std::size_t at = 0; at < line.size();) {
    const auto written = ::write(results_, line.data() + at, line.size() - at);
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) throw_write_error(path_ + kResultsFile);
    at += static_cast<std::size_t>(written);
  }
  lines_.emplace(run, line);
}

void ResultsFolder::finish(const std::map<std::uint64_t, std::string>& others) {
  const std::lock_guard lock(mutex_);
  for (const auto& [run, line] : others)
    if (const auto [it, fresh] = lines_.emplace(run, line); !fresh && it->second != line)
      throw_conflicting_results(grid_, run, path_, "the others");
  std::string text;
  for (const auto& [run, line] : lines_) text += line;
  exports::write_file(path_ + kResultsFile, text, {.replace = true});
}

SweepResults read_sweep_results(const std::string& path) {
  SweepResults stored;
  stored.grid = read_grid_file(path, stored.shard);
  const std::string file = path + kResultsFile;
  std::error_code error;
  // Killed before its first line.
  if (fs::exists(file, error)) read_lines(file, read_file(file), stored.grid, stored.lines);
  return stored;
}

SweepResults merge_folders(const std::vector<std::string>& folders) {
  SweepResults merged;
  std::map<std::uint64_t, const std::string*> from;
  for (const auto& path : folders) {
    SweepResults sweep_results = read_sweep_results(path);
    if (&path == &folders.front()) merged.grid = sweep_results.grid;
    if (const auto why = describe_difference(sweep_results.grid, merged.grid); !why.empty())
      throw BadSweep(path + " belongs to a different sweep than " + folders.front() + ": " + why);
    for (auto& [run, line] : sweep_results.lines) {
      const auto [it, fresh] = merged.lines.emplace(run, line);
      if (fresh) from[run] = &path;
      else if (it->second != line) throw_conflicting_results(merged.grid, run, *from[run], path);
    }
  }
  return merged;
}

std::vector<MissingRuns> find_missing_runs(const SweepResults& stored) {
  std::vector<std::uint64_t> done(stored.grid.cell_count(), 0);
  for (const auto& [run, line] : stored.lines) ++done[stored.grid.cell_of(run)];
  std::vector<MissingRuns> missing;
  for (std::uint64_t cell = 0; cell < done.size(); ++cell)
    if (done[cell] < stored.grid.seed_count())
      missing.push_back({cell, stored.grid.seed_count() - done[cell]});
  return missing;
}

}  // namespace sweep
