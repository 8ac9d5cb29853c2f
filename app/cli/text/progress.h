// A progress line that updates in place on a terminal.
#pragma once
#include <functional>

namespace cli {

// The callback takes the fraction done and always returns true. Empty if standard error is not a terminal.
std::function<bool(double)> progress_line();

// The same for work that is cancelled by an exception: throws Interrupted on Ctrl-C. See interruptible.h.
struct Interrupted {};
std::function<void(double)> interruptible_line();

}  // namespace cli
