#include "tests/runner/worker.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <sstream>
#include <stdexcept>
#include <utility>

namespace runner {
namespace {

struct Process {
  pid_t pid;
  int output;  // The read end of a pipe from its standard output and error.
};

// The child leads a process group, so that a timeout ends what it has started. It dies with the
// runner.
Process spawn(const std::string& program, const std::string& argument) {
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) throw std::runtime_error("cannot create a pipe");
  const pid_t pid = ::fork();
  if (pid < 0) throw std::runtime_error("cannot start " + program);
  if (pid == 0) {
    ::setpgid(0, 0);
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    // A shell ignores it in background jobs, but tests send it to their children.
    ::signal(SIGINT, SIG_DFL);
    ::dup2(::open("/dev/null", O_RDONLY | O_CLOEXEC), STDIN_FILENO);
    ::dup2(ends[1], STDOUT_FILENO);
    ::dup2(ends[1], STDERR_FILENO);
    ::execl(program.c_str(), program.c_str(), "--gtest_color=no", argument.c_str(), nullptr);
    std::perror(program.c_str());
    ::_exit(127);
  }
  ::close(ends[1]);
  return {.pid = pid, .output = ends[0]};
}

// Reads to the end, or until a non-blocking descriptor has no more.
std::string read_available(int descriptor) {
  std::string all;
  char buffer[65536];
  for (ssize_t count = 0; (count = ::read(descriptor, buffer, sizeof buffer)) > 0;)
    all.append(buffer, count);
  return all;
}

// Empty for a normal exit.
std::string exit_error(int status) {
  if (WIFSIGNALED(status))
    return std::string("The test program crashed: ") + ::strsignal(WTERMSIG(status)) + ".";
  if (WEXITSTATUS(status) != 0)
    return "The test program exited with code " + std::to_string(WEXITSTATUS(status)) + ".";
  return "";
}

}  // namespace

Worker::Worker(Batch batch, Clock::duration case_limit)
    : remaining_(std::move(batch)), case_limit_(case_limit), since_(Clock::now()) {
  std::string filter = "--gtest_filter=";
  for (const std::string& name : remaining_.cases) filter += name + ":";
  const Process process = spawn(remaining_.program, filter);
  pid_ = process.pid;
  output_pipe_ = process.output;
  ::fcntl(output_pipe_, F_SETFL, O_NONBLOCK);
}

Worker::~Worker() {
  if (!exited()) {
    ::kill(-pid_, SIGKILL);
    ::waitpid(pid_, nullptr, 0);
  }
  ::close(output_pipe_);
}

std::vector<Result> Worker::poll() {
  read_output();
  const bool timed_out = Clock::now() - since_ > case_limit_;
  if (timed_out) ::kill(-pid_, SIGKILL);
  int status = 0;
  if (::waitpid(pid_, &status, timed_out ? 0 : WNOHANG) == pid_) {
    ::kill(-pid_, SIGKILL);  // Whatever the tests left running.
    pid_ = -1;
    read_output();
    output_ += partial_line_;
    const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(case_limit_).count();
    handle_exit(timed_out ? "The test was stopped after " + std::to_string(seconds) + " s."
                          : exit_error(status));
  }
  return std::exchange(ended_, {});
}

void Worker::read_output() {
  partial_line_ += read_available(output_pipe_);
  std::size_t begin = 0;
  for (std::size_t end = 0; (end = partial_line_.find('\n', begin)) != std::string::npos;
       begin = end + 1)
    read_line(partial_line_.substr(begin, end - begin));
  partial_line_.erase(0, begin);
}

// A marker may follow output that did not end its line.
void Worker::read_line(const std::string& line) {
  if (running_) {
    const std::pair<const char*, Outcome> markers[] = {{"[       OK ] ", Outcome::passed},
                                                       {"[  FAILED  ] ", Outcome::failed},
                                                       {"[  SKIPPED ] ", Outcome::skipped}};
    for (const auto& [marker, outcome] : markers) {
      const std::size_t at = line.find(marker + *running_);
      if (at == std::string::npos) continue;
      output_ += line.substr(0, at);
      return end_case(outcome);
    }
  } else {
    auto& cases = remaining_.cases;
    const auto next = std::ranges::find_if(
        cases, [&](const auto& name) { return line.ends_with("[ RUN      ] " + name); });
    if (next != cases.end()) {
      running_ = *next;
      cases.erase(next);
      since_ = Clock::now();
      // A suite whose set-up fails reports that before its first case, and then skips its cases.
      if (output_.find(": Failure\n") == std::string::npos) output_.clear();
      return;
    }
  }
  output_ += line + "\n";
}

void Worker::end_case(Outcome outcome) {
  if (output_.find(": Failure\n") != std::string::npos && outcome == Outcome::skipped)
    outcome = Outcome::failed;
  any_failed_ = any_failed_ || outcome == Outcome::failed;
  const auto now = Clock::now();
  ended_.push_back({.name = *running_,
                    .outcome = outcome,
                    .output = std::exchange(output_, ""),
                    .time = now - since_});
  running_.reset();
  since_ = now;
}

void Worker::handle_exit(const std::string& error) {
  auto& cases = remaining_.cases;
  // Without a culprit, blame the next case, so that a program that cannot start is not tried for
  // ever.
  if (!running_ && !cases.empty()) {
    running_ = cases.front();
    cases.erase(cases.begin());
  }
  // A leak report or a crash in a destructor comes after the last case.
  if (!running_ && !error.empty() && !any_failed_) running_ = remaining_.program;
  if (!running_) return;
  output_ += (error.empty() ? "The test program exited before the test had ended." : error) + "\n";
  end_case(Outcome::failed);
}

std::vector<std::string> list_cases(const std::string& program) {
  const Process process = spawn(program, "--gtest_list_tests");
  const std::string listing = read_available(process.output);
  ::close(process.output);
  int status = 0;
  ::waitpid(process.pid, &status, 0);
  if (status != 0)
    throw std::runtime_error("cannot list the tests of " + program + ":\n" + listing +
                             exit_error(status));

  // A line with `Suite.` is followed by an indented line for each case. A comment may follow
  // either.
  std::vector<std::string> names;
  std::string suite;
  std::istringstream lines(listing);
  for (std::string line; std::getline(lines, line);) {
    std::string word;
    std::istringstream(line) >> word;
    if (!line.starts_with("  ")) suite = word;
    else if (suite.ends_with('.')) names.push_back(suite + word);
  }
  return names;
}

}  // namespace runner
