#include "app/cli/interrupt_guard.h"

#include <sys/time.h>
#include <unistd.h>

#include <csignal>
#include <ctime>
#include <iostream>
#include <string_view>

#include "app/cli/cli.h"

namespace cli {
namespace {

constexpr itimerval kGracePeriod{.it_interval = {.tv_sec = 0, .tv_usec = 50'000},
                                 .it_value = {.tv_sec = 0, .tv_usec = 700'000}};
constexpr long kGraceCpuMs = 250;
std::atomic<long> cpu_ms_at_interrupt{0};

long process_cpu_ms() {
  timespec used{};
  ::clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &used);
  return used.tv_sec * 1000 + used.tv_nsec / 1'000'000;
}

void set_signal_handler(int signal, void (*handler)(int), unsigned flags) {
  struct sigaction action {};
  action.sa_handler = handler;
  action.sa_flags = static_cast<int>(flags);
  ::sigaction(signal, &action, nullptr);
}

void exit_if_still_computing(int) {
  if (process_cpu_ms() < cpu_ms_at_interrupt + kGraceCpuMs) return;
  constexpr std::string_view kMessage = "\nfaultline: stopped\n";
  [[maybe_unused]] const auto written = ::write(STDERR_FILENO, kMessage.data(), kMessage.size());
  ::_exit(kInterrupted);
}

// The timer outlives the guard, since freeing a large world takes time too.
void on_interrupt(int) {
  interrupted = true;
  cpu_ms_at_interrupt = process_cpu_ms();
  set_signal_handler(SIGALRM, exit_if_still_computing, SA_RESTART);
  ::setitimer(ITIMER_REAL, &kGracePeriod, nullptr);
}

}  // namespace

InterruptGuard::InterruptGuard() {
  for (const int signal : {SIGINT, SIGTERM}) set_signal_handler(signal, on_interrupt, SA_RESETHAND);
  // A closed terminal stops the command too, except under nohup.
  if (std::signal(SIGHUP, on_interrupt) == SIG_IGN) std::signal(SIGHUP, SIG_IGN);
}

InterruptGuard::~InterruptGuard() {
  for (const int signal : {SIGINT, SIGTERM}) std::signal(signal, SIG_DFL);
  if (std::signal(SIGHUP, SIG_DFL) == SIG_IGN) std::signal(SIGHUP, SIG_IGN);
  if (interrupted) std::cout.flush();
}

}  // namespace cli
