// A progress line that updates in place on a terminal.
#pragma once
#include <functional>

namespace cli {

// The callback takes the fraction done and always returns true. Empty if standard error is not a
// terminal.
std::function<bool(double)> make_progress_printer();

// The same for work that is cancelled by an exception: throws Interrupted on Ctrl-C. See
// interruptible.h.
struct Interrupted {};
std::function<void(double)> make_interruptible_progress_printer();

}  // namespace cli
