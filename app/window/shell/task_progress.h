// The progress bar and the Cancel button of a long task, such as re-running a run many times.
#pragma once
#include "app/library/background_task.h"

namespace window {

// Draws in the current window. `elapsed` is in seconds.
void draw_task_progress(library::Task& task, double elapsed);

}  // namespace window
