#include "tests/bench/display.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <filesystem>
#include <thread>
#include <vector>

#include "tests/bench/programs.h"
#include "tests/support/paths.h"

namespace bench {
namespace {

using Clock = std::chrono::steady_clock;

}  // namespace

Display::Display() {
  if (const char* const there = ::getenv("DISPLAY"); there != nullptr && *there != 0) return;
  if (const char* const there = ::getenv("WAYLAND_DISPLAY"); there != nullptr && *there != 0)
    return;
  start_server();
}

void Display::start_server() {
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0)
    return void(missing_ = "no display, and cannot create a pipe to start one");
  // Without -noreset, the server resets when its last window closes and refuses connections
  // meanwhile.
  server_ = start_program(
      {"Xvfb", "-displayfd", "3", "-screen", "0", "1600x1000x24", "-nolisten", "tcp", "-noreset"},
      {}, ends[1]);
  ::close(ends[1]);
  std::string number;
  struct pollfd ready {
    ends[0], POLLIN, 0
  };
  char next = 0;
  while (server_ > 0 && ::poll(&ready, 1, 10'000) == 1 && ::read(ends[0], &next, 1) == 1 &&
         next != '\n')
    number += next;
  ::close(ends[0]);
  if (!number.empty()) ::setenv("DISPLAY", (":" + number).c_str(), 1);
  else
    missing_ = server_ > 0 ? "no display, and Xvfb did not report one"
                           : "no display, and Xvfb is not available";
}

Display::~Display() {
  if (server_ <= 0) return;
  ::unsetenv("DISPLAY");
  end_program(server_, SIGTERM);
}

double opening_ms() {
  std::error_code ignored;
  std::string here = std::filesystem::temp_directory_path(ignored) / "faultline-opening-XXXXXX";
  if (::mkdtemp(here.data()) == nullptr) return -1;
  const std::string state = here + "/state";
  const auto began = Clock::now();
  // The child writes the state file after each frame.
  const pid_t pid =
      start_program({faultline_path(), "--state", state},
                    {"XDG_DATA_HOME=" + here + "/data", "XDG_CONFIG_HOME=" + here + "/config"});
  bool drawn = false, runs = pid > 0;
  while (runs && !drawn && Clock::now() - began < std::chrono::seconds(20)) {
    runs = ::waitpid(pid, nullptr, WNOHANG) == 0;
    drawn = ::access(state.c_str(), F_OK) == 0;
    if (!drawn) std::this_thread::sleep_for(std::chrono::microseconds(500));
  }
  const double took = std::chrono::duration<double, std::milli>(Clock::now() - began).count();
  if (runs) end_program(pid, SIGKILL);
  std::filesystem::remove_all(here, ignored);
  return drawn ? took : -1;
}

}  // namespace bench
