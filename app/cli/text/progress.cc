#include "app/cli/text/progress.h"

#include <unistd.h>

#include <iostream>

#include "app/cli/interrupt_guard.h"

namespace cli {

std::function<bool(double)> make_progress_printer() {
  if (::isatty(STDERR_FILENO) == 0) return {};
  return [](double part) {
    std::cerr << "\r" << static_cast<int>(part * 100) << " %\033[K" << (part >= 1 ? "\r\033[K" : "")
              << std::flush;
    return true;
  };
}

std::function<void(double)> make_interruptible_progress_printer() {
  return [line = make_progress_printer(), last_percent = -1](double part) mutable {
    if (interrupted) throw Interrupted{};
    // This may be called very often, so print only on change.
    if (const int percent = static_cast<int>(part * 100); line && percent != last_percent) {
      last_percent = percent;
      line(part);
    }
  };
}

}  // namespace cli
