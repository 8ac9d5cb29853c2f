#include "app/library/library_builder.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <system_error>

#include "app/library/process.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/catalog/labs.h"

namespace library {
namespace {

constexpr std::size_t kMaxBuildOutput = 16 << 10;

// `the gateways`, `the `consensus` mechanisms`
std::string library_display_name(const std::string& name) {
  return name == "gateways" ? "the gateways" : "the `" + name + "` mechanisms";
}

// The command knows nothing of the libraries in FAULTLINE_FAMILIES.
bool is_in_source_tree(const catalog::Library& candidate) {
  return std::filesystem::path(candidate.path).parent_path() ==
         std::filesystem::path(catalog::engine_library_folder()) / "families";
}

// SIGTERM comes first, because ninja's compilers are in groups of their own, which only ninja can
// stop.
void stop_process_group(pid_t leader) {
  ::kill(-leader, SIGTERM);
  for (int attempt = 0; attempt < 200; ++attempt) {
    if (::waitpid(leader, nullptr, WNOHANG) != 0) return;
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  ::kill(-leader, SIGKILL);
  wait_for_exit_code(leader);
}

// From a line such as `40 %  building, about 1:10 left`.
std::optional<int> parse_build_percent(std::string_view line) {
  int percent = 0;
  const auto [end, error] = std::from_chars(line.data(), line.data() + line.size(), percent);
  if (error != std::errc{} || !line.substr(end - line.data()).starts_with(" %"))
    return std::nullopt;
  return std::clamp(percent, 0, 100);
}

// Returns an error, or nothing.
std::string build_in_foreground(const std::string& command, const std::string& name) {
  const auto library = std::ranges::find(catalog::libraries(), name, &catalog::Library::name);
  if (library == catalog::libraries().end()) return "there is no library `" + name + "`";
  if (!is_in_source_tree(*library))
    return library_display_name(name) + " are not ready; build " + library->path + " first";
  std::fprintf(stderr, "Building %s, which are needed for the first time.\n",
               library_display_name(name).c_str());
  try {
    const int code = wait_for_exit_code(spawn_process({command, name}, STDERR_FILENO, false));
    if (code == 128 + SIGINT)
      return "the build of " + library_display_name(name) +
             " was interrupted; run this again to resume";
    return code == 0 ? "" : library_display_name(name) + " could not be built; the reason is above";
  } catch (const std::system_error& error) {
    return library_display_name(name) + " could not be built: " + error.what();
  }
}

}  // namespace

std::string build_command() {
  const char* const command = std::getenv("FAULTLINE_BUILD");
  return command == nullptr ? "" : command;
}

catalog::BuildCallback blocking_builder(std::string command) {
  return [command = std::move(command),
          errors = std::map<std::string, std::string>()](const std::string& name) mutable {
    if (!errors.contains(name)) errors[name] = build_in_foreground(command, name);
    return errors[name];
  };
}

std::vector<std::string> unbuilt_libraries() {
  std::vector<std::string> names;
  const auto add = [&](const catalog::Library* candidate) {
    std::error_code ignored;
    if (candidate == nullptr || !is_in_source_tree(*candidate) ||
        std::filesystem::exists(candidate->path, ignored))
      return;
    if (std::ranges::count(names, candidate->name) == 0) names.push_back(candidate->name);
  };
  if (!catalog::all_families_ready()) {
    for (const catalog::LabFile& file : catalog::lab_files())
      for (const std::string& kind : guide::read_outline(std::string(file.name), file.text).kinds)
        add(catalog::family_of(kind));
  }
  for (const catalog::Library& candidate : catalog::libraries())
    if (!candidate.kinds.empty()) add(&candidate);
  for (const catalog::Library& candidate : catalog::libraries()) add(&candidate);
  return names;
}

BackgroundBuilder::BackgroundBuilder(std::string command, const std::vector<std::string>& libraries,
                                     std::function<void()> on_change)
    : command_(std::move(command)),
      on_change_(std::move(on_change)),
      queue_(libraries.begin(), libraries.end()) {
  for (const std::string& name : libraries) statuses_[name] = {};
  thread_ = std::thread([this] { run_builds(); });
}

BackgroundBuilder::~BackgroundBuilder() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  queued_.notify_one();
  thread_.join();
}

std::string BackgroundBuilder::prioritize(const std::string& name) {
  {
    const std::lock_guard lock(mutex_);
    if (std::erase(queue_, name) > 0) queue_.push_front(name);
  }
  const BuildStatus current = status(name);
  switch (current.state) {
    case BuildStatus::State::waiting:
      return library_display_name(name) + " are waiting to be built";
    case BuildStatus::State::building:
      return library_display_name(name) + " are still being built (" +
             std::to_string(current.percent) + " %)";
    case BuildStatus::State::failed:
      return library_display_name(name) +
             " could not be built: " + current.error.substr(current.error.rfind('\n') + 1);
    case BuildStatus::State::built:
      break;
  }
  return "";
}

void BackgroundBuilder::retry(const std::string& name) {
  const std::lock_guard lock(mutex_);
  const auto it = statuses_.find(name);
  if (it == statuses_.end() || it->second.state != BuildStatus::State::failed) return;
  it->second = {};
  queue_.push_front(name);
  queued_.notify_one();
}

BuildStatus BackgroundBuilder::status(const std::string& name) const {
  const std::lock_guard lock(mutex_);
  const auto it = statuses_.find(name);
  return it == statuses_.end() ? BuildStatus{.state = BuildStatus::State::built} : it->second;
}

void BackgroundBuilder::publish_status(const std::string& name, const BuildStatus& status) {
  {
    const std::lock_guard lock(mutex_);
    statuses_[name] = status;
    if (status.state == BuildStatus::State::built) ++built_count_;
  }
  if (on_change_) on_change_();
}

void BackgroundBuilder::run_builds() {
  for (;;) {
    std::unique_lock lock(mutex_);
    queued_.wait(lock, [&] { return stopping_ || !queue_.empty(); });
    if (stopping_) return;
    const std::string name = queue_.front();
    queue_.pop_front();
    lock.unlock();
    publish_status(name, {.state = BuildStatus::State::building});
    publish_status(name, run_build_process(name));
  }
}

BuildStatus BackgroundBuilder::run_build_process(const std::string& name) {
  const auto failure = [](std::string error) {
    return BuildStatus{.state = BuildStatus::State::failed, .error = std::move(error)};
  };
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0)
    return failure("cannot create a pipe: " + std::generic_category().message(errno));
  pid_t process = 0;
  std::string output;
  try {
    process = spawn_process({"nice", "-n", "19", command_, name}, ends[1], true);
  } catch (const std::system_error& error) {
    output = error.what();
  }
  ::close(ends[1]);
  std::string line;
  while (!stopping_) {
    pollfd readable{.fd = ends[0], .events = POLLIN, .revents = 0};
    if (::poll(&readable, 1, 50) <= 0) continue;
    char buffer[4096];
    const ssize_t count = ::read(ends[0], buffer, sizeof buffer);
    if (count <= 0) break;
    for (const char c : std::string_view(buffer, count)) {
      if (line.size() < kMaxBuildOutput) line += c;
      if (c != '\n') continue;
      if (const auto percent = parse_build_percent(line))
        publish_status(name, {.state = BuildStatus::State::building, .percent = *percent});
      else output += line;
      line.clear();
    }
    if (output.size() > kMaxBuildOutput) output.erase(0, output.size() - kMaxBuildOutput);
  }
  const bool stopped = stopping_;
  if (stopped && process != 0) stop_process_group(process);
  ::close(ends[0]);
  if (stopped || process == 0) return failure(output);
  const int code = wait_for_exit_code(process);
  if (code == 0) return {.state = BuildStatus::State::built, .percent = 100};
  output += line;
  output.resize(output.find_last_not_of('\n') + 1);
  return failure(output.empty() ? command_ + " exited with code " + std::to_string(code) : output);
}

}  // namespace library
