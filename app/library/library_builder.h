// Builds the libraries that a source tree has not built yet (labs/engine/catalog/libraries.h), by
// running `COMMAND NAME`. app/run passes the command in FAULTLINE_BUILD; without it, nothing is
// ever built.
#pragma once
#include <atomic>
#include <condition_variable>
#include <deque>
#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "labs/engine/catalog/libraries.h"

namespace library {

std::string build_command();  // Empty if there is none.

// For the command line: builds a library before it returns, with progress on stderr. A failed build
// is not tried again.
catalog::BuildCallback blocking_builder(std::string command);

// The source tree's libraries that are not built: families in the order of the course, then the
// gateways.
std::vector<std::string> unbuilt_libraries();

struct BuildStatus {
  enum class State : std::uint8_t { waiting, building, built, failed };
  State state = State::waiting;
  int percent = 0;
  std::string error{};  // What a failed build printed, other than progress.
};

// For the window: builds one library at a time, at the lowest priority. No call waits for a build.
class BackgroundBuilder {
 public:
  // `on_change` is called on another thread whenever a status changes.
  BackgroundBuilder(std::string command, const std::vector<std::string>& libraries,
                    std::function<void()> on_change = {});
  ~BackgroundBuilder();  // Stops the current build. The next one resumes it.
  BackgroundBuilder(const BackgroundBuilder&) = delete;
  BackgroundBuilder& operator=(const BackgroundBuilder&) = delete;

  // Builds it next, if it is waiting. Returns why it is not ready, as a catalog::Builder does.
  std::string prioritize(const std::string& name);
  // Builds it next, if its build failed.
  void retry(const std::string& name);
  // A library that was not in the list counts as built.
  BuildStatus status(const std::string& name) const;
  std::size_t built_count() const { return built_count_; }

 private:
  void run_builds();
  BuildStatus run_build_process(const std::string& name);
  void publish_status(const std::string& name, const BuildStatus& status);

  const std::string command_;
  const std::function<void()> on_change_;
  mutable std::mutex mutex_;
  std::condition_variable queued_;
  std::deque<std::string> queue_;
  std::map<std::string, BuildStatus> statuses_;
  std::atomic<std::size_t> built_count_{0};
  std::atomic<bool> stopping_{false};
  std::thread thread_;
};

}  // namespace library
