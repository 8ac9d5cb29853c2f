#include "app/crash_report.h"

#include <execinfo.h>
#include <fcntl.h>
#include <signal.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cstring>
#include <ctime>
#include <exception>
#include <filesystem>

#include "app/version.h"

namespace app {
namespace {

constexpr std::size_t kCommands = 8, kMax = 240, kStack = 256 * 1024;
constexpr int kSignals[] = {SIGSEGV, SIGABRT, SIGBUS, SIGFPE, SIGILL};

// Text that a signal handler may read at any time; always null-terminated.
struct FixedString {
  std::array<char, 4096> bytes{};
  void set(std::string_view text, std::size_t at_most) {
    const std::size_t size = std::min({text.size(), at_most, bytes.size() - 1});
    bytes.fill(0);
    std::copy_n(text.data(), size, bytes.data());
  }
};

struct CrashContext {
  FixedString path, version, run, why;
  std::array<FixedString, kCommands> commands;
  std::size_t next_command = 0;
  std::atomic_flag written = ATOMIC_FLAG_INIT;  // Only the first crashing thread writes.
};
CrashContext prepared;

void write_text(int file, const char* text) {
  std::size_t left = std::strlen(text);
  while (left > 0) {
    const ssize_t done = ::write(file, text, left);
    if (done <= 0) return;
    text += done;
    left -= static_cast<std::size_t>(done);
  }
}

void write_number(int file, long long value) {
  char digits[24];
  char* at = digits + sizeof digits - 1;
  *at = 0;
  do {
    *--at = static_cast<char>('0' + value % 10);
    value /= 10;
  } while (value > 0 && at > digits);
  write_text(file, at);
}

const char* signal_name(int signal) {
  switch (signal) {
    case SIGSEGV:
      return "SIGSEGV (invalid memory access)";
    case SIGABRT:
      return "SIGABRT (aborted)";
    case SIGBUS:
      return "SIGBUS (mapped memory or file is unavailable)";
    case SIGFPE:
      return "SIGFPE (arithmetic error)";
    case SIGILL:
      return "SIGILL (illegal instruction)";
    default:
      return "a signal";
  }
}

void write_report(int file, int signal) {
  write_text(file, prepared.version.bytes.data());
  write_text(file, " crashed.\nsignal: ");
  write_text(file, signal_name(signal));
  write_text(file, "\nseconds since 1970: ");
  write_number(file, static_cast<long long>(std::time(nullptr)));
  if (prepared.why.bytes[0] != 0) {
    write_text(file, "\nexception: ");
    write_text(file, prepared.why.bytes.data());
  }
  write_text(file, "\nrun: ");
  write_text(file, prepared.run.bytes[0] != 0 ? prepared.run.bytes.data() : "none was recorded");
  write_text(file, "\nlast commands:\n");
  for (std::size_t i = 0; i < kCommands; ++i) {
    const FixedString& fixed_string = prepared.commands[(prepared.next_command + i) % kCommands];
    if (fixed_string.bytes[0] != 0) {
      write_text(file, "  ");
      write_text(file, fixed_string.bytes.data());
      write_text(file, "\n");
    }
  }
  write_text(file, "stack, innermost first (addr2line -Cfe faultline ADDRESS):\n");
  void* frames[64];
  ::backtrace_symbols_fd(frames, ::backtrace(frames, 64), file);
}

void on_signal(int signal) {
  if (!prepared.written.test_and_set()) {
    const int file = ::open(prepared.path.bytes.data(),
                            O_CREAT | O_EXCL | O_WRONLY | O_CLOEXEC | O_NOFOLLOW, 0600);
    if (file >= 0) {
      write_report(file, signal);
      ::close(file);
      write_text(STDERR_FILENO, "faultline: crashed; a report is in ");
      write_text(STDERR_FILENO, prepared.path.bytes.data());
      write_text(STDERR_FILENO, "\n");
    }
  }
  // The signal stays blocked until the handler returns and then kills the process, so the parent
  // sees the real cause.
  ::signal(signal, SIG_DFL);
  ::raise(signal);
}

void on_terminate() {
  try {
    if (std::current_exception()) std::rethrow_exception(std::current_exception());
  } catch (const std::exception& why) {
    prepared.why.set(why.what(), kMax);
  } catch (...) {
    prepared.why.set("unknown type", kMax);
  }
  std::abort();
}

// The handler needs its own stack in case of a stack overflow.
void install_signal_stack() {
  stack_t stack{};
  stack.ss_sp = ::mmap(nullptr, kStack, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  stack.ss_size = kStack;
  if (stack.ss_sp != MAP_FAILED) ::sigaltstack(&stack, nullptr);
}

// Named after the program's start time, so that the newest sorts last.
std::string report_name() {
  char moment[32] = "";
  const std::time_t now = std::time(nullptr);
  std::tm parts{};
  if (::gmtime_r(&now, &parts) != nullptr)
    std::strftime(moment, sizeof moment, "%Y%m%d-%H%M%S", &parts);
  return std::string("crash-") + moment + "-" + std::to_string(::getpid()) + ".txt";
}

}  // namespace

void install_crash_handler(const std::string& folder) {
  prepared.path.set(folder + "/" + report_name(), prepared.path.bytes.size());
  prepared.version.set(program_version(), kMax);
  // The first call loads libraries and allocates, so make it now.
  void* frame = nullptr;
  ::backtrace(&frame, 1);
  install_signal_stack();
  struct sigaction action {};
  action.sa_handler = on_signal;
  action.sa_flags = SA_ONSTACK;
  ::sigemptyset(&action.sa_mask);
  for (const int signal : kSignals) ::sigaction(signal, &action, nullptr);
  std::set_terminate(on_terminate);
}

void set_crash_run_path(std::string_view run_path) {
  prepared.run.set(run_path, prepared.run.bytes.size());
}

void log_command_for_crash(std::string_view command) {
  prepared.commands[prepared.next_command].set(command, kMax);
  prepared.next_command = (prepared.next_command + 1) % kCommands;
}

std::string newest_crash_report(const std::string& folder, const std::string& last_seen) {
  std::string newest;
  std::error_code none;
  for (const auto& entry : std::filesystem::directory_iterator(folder, none)) {
    const std::string name = entry.path().filename().string();
    if (name.starts_with("crash-") && name.ends_with(".txt") && name > last_seen)
      newest = std::max(newest, name);
  }
  return newest.empty() ? "" : folder + "/" + newest;
}

}  // namespace app
