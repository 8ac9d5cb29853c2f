#include "app/library/cluster/batch.h"

#include <atomic>
#include <filesystem>
#include <fstream>
#include <map>
#include <nlohmann/json.hpp>
#include <thread>
#include <utility>

#include "app/library/atomic_file.h"
#include "app/version.h"
#include "labs/text/format.h"
#include "mechanisms/core/abbreviate.h"
#include "mechanisms/core/fingerprint.h"

namespace cluster {
namespace {

constexpr int kMaxFruitlessRounds = 3;
constexpr std::size_t kUsualMaxJobs = 200;
constexpr std::size_t kMaxJobBytes = 64 * 1024;  // A job travels as one argument of a command.

// `RUN CHECKSUM `. It tells a result from a torn line, a message, and a result of another batch.
std::string result_prefix(std::uint64_t batch, std::uint64_t run, std::string_view result) {
  return std::to_string(run) + " " + std::to_string(core::fingerprint(batch + run, result)) + " ";
}

std::uint64_t fingerprint_of(const Batch& batch) {
  return core::fingerprint(0, app::program_version() + batch.type + batch.definition);
}

std::vector<std::string> make_jobs(const Batch& batch, const std::set<std::uint64_t>& runs,
                                   std::size_t count) {
  if (count == 0) count = std::min<std::size_t>((runs.size() + 4) / 5, kUsualMaxJobs);
  using Range = std::pair<std::uint64_t, std::uint64_t>;  // The first run, and how many.
  std::vector<std::vector<Range>> shares(std::min(count, runs.size()));
  std::size_t index = 0;
  for (const std::uint64_t run : runs) {
    std::vector<Range>& share = shares[index++ * shares.size() / runs.size()];
    if (share.empty() || share.back().first + share.back().second != run)
      share.emplace_back(run, 0);
    ++share.back().second;
  }
  std::vector<std::string> jobs;
  for (const std::vector<Range>& share : shares) {
    const nlohmann::json job{{"program", app::program_version()},
                             {"type", batch.type},
                             {"definition", batch.definition},
                             {"runs", share}};
    jobs.push_back(job.dump(-1, ' ', /*ensure_ascii=*/true));
    if (jobs.back().size() > kMaxJobBytes)
      throw ClusterError("a job, which includes the lab's text, must not be larger than 64 KiB");
  }
  return jobs;
}

// Follows the output files of all jobs.
class ResultReader {
 public:
  ResultReader(const Batch& batch, std::string folder)
      : batch_(fingerprint_of(batch)), folder_(std::move(folder)) {}

  std::map<std::uint64_t, std::string> read_new_results() {
    std::map<std::uint64_t, std::string> results;
    std::error_code ignored;
    for (const auto& entry : std::filesystem::directory_iterator(folder_, ignored)) {
      std::uintmax_t& offset = offsets_[entry.path()];
      if (entry.path().extension() != ".out" || entry.file_size(ignored) == offset) continue;
      std::ifstream file(entry.path());
      file.seekg(static_cast<std::streamoff>(offset));
      for (std::string line; std::getline(file, line) && !file.eof(); offset += line.size() + 1)
        read_line(line, results);
    }
    return results;
  }
  // The last line that was not a result, in parentheses.
  std::string take_message() { return std::exchange(message_, ""); }

 private:
  void read_line(const std::string& line, std::map<std::uint64_t, std::string>& results) {
    const std::uint64_t run = std::strtoull(line.c_str(), nullptr, 10);
    const std::string result = line.substr(line.find(' ', line.find(' ') + 1) + 1);
    if (line.starts_with(result_prefix(batch_, run, result))) results[run] = result;
    else if (!line.empty())
      message_ = " (" + core::abbreviate(line.substr(0, line.find('\r')), 300) + ")";
  }

  std::uint64_t batch_;
  std::string folder_;
  std::map<std::string, std::uintmax_t> offsets_;
  std::string message_;
};

// Cancels the jobs from a thread of its own, since the caller's may be busy with a result.
class WatchedJobs {
 public:
  WatchedJobs(std::unique_ptr<JobArray> array, const std::function<bool()>& go_on)
      : watcher_([this, array = std::move(array), &go_on](const std::stop_token& stop) mutable {
          while (!stop.stop_requested() && go_on() && !array->has_ended())
            std::this_thread::sleep_for(std::chrono::milliseconds(20));
          array.reset();
          have_ended_ = true;
        }) {}
  bool have_ended() const { return have_ended_; }

 private:
  std::atomic<bool> have_ended_ = false;
  std::jthread watcher_;
};

}  // namespace

bool run_batch(const Batch& batch, std::set<std::uint64_t> runs, const std::string& folder,
               const Options& options,
               const std::function<void(std::uint64_t, const std::string&)>& on_result) {
  library::make_folder(folder);
  exports::check_outputs({folder}, {.replace = true, .is_folder = true});
  if (!std::filesystem::exists(folder + "/lock")) exports::write_file(folder + "/lock", "");
  const library::FileLock lock(folder + "/lock", library::FileLock::Mode::alone_now);
  if (!lock.held()) throw ClusterError("another process is using " + folder + " now");
  ResultReader reader(batch, folder);
  const auto collect = [&] {
    for (const auto& [run, line] : reader.read_new_results())
      if (runs.erase(run) > 0) on_result(run, line);
  };
  collect();
  reader.take_message();
  for (int fruitless = 0; !runs.empty();) {
    const std::size_t before = runs.size();
    if (!options.go_on()) return false;
    // A run that crashes takes the rest of its job with it, so the jobs get smaller.
    const std::vector<std::string> jobs =
        make_jobs(batch, runs, fruitless > 0 ? kUsualMaxJobs : options.jobs);
    const WatchedJobs array(
        std::make_unique<JobArray>(options.machines, std::filesystem::canonical(folder), jobs),
        options.go_on);
    options.on_notice("submitting " + strings::format_count(before, "run") + " in " +
                      strings::format_count(jobs.size(), "job"));
    for (bool has_ended = false; !has_ended;) {
      std::this_thread::sleep_for(std::chrono::milliseconds(100));
      has_ended = array.have_ended();
      collect();
      if (runs.empty() || !options.go_on()) return runs.empty();
    }
    const std::string loss = "no result came for " + strings::format_count(runs.size(), "run") +
                             ", first for number " + std::to_string(*runs.begin()) +
                             reader.take_message();
    fruitless = runs.size() < before ? 0 : fruitless + 1;
    if (fruitless == kMaxFruitlessRounds) {
      const bool is_slurm = options.machines.scheduler == Machines::Scheduler::slurm;
      throw ClusterError(
          loss + ". The jobs' output is in " + folder +
          (is_slurm ? ". If Slurm has refused them, set SBATCH_PARTITION or SBATCH_TIMELIMIT; "
                      "if they ran, see that its nodes share this folder"
                    : ""));
    }
    options.on_notice(loss);
  }
  return true;
}

void run_job(const std::string& job, Runner (*prepare)(const Batch&), std::ostream& out) {
  const auto json = nlohmann::json::parse(job);
  if (const std::string wanted = json.at("program"); wanted != app::program_version())
    throw ClusterError("the job is for " + wanted + ", but this machine has " +
                       app::program_version());
  const Batch batch{.type = json.at("type"), .definition = json.at("definition")};
  const Runner runner = prepare(batch);
  for (const auto& [first, count] : json.at("runs").get<std::map<std::uint64_t, std::uint64_t>>())
    for (std::uint64_t run = first; run - first < count && out; ++run) {
      const std::string result = runner(run);
      out << result_prefix(fingerprint_of(batch), run, result) + result << std::endl;
    }
}

}  // namespace cluster
