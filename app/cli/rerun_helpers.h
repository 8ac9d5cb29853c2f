// Helpers for the subcommands that re-run a recorded run with changes: shrink, whatif, decided,
// among.
#pragma once
#include <functional>
#include <string>

#include "labs/engine/replay/recipe.h"

namespace cli {

// The recipe of a run file, as this version would run it. Throws record::BadRun and
// replay::NotAgain.
replay::Recipe load_recipe(const std::string& path);

// Runs `work`. Problems with the run file at `path` are printed and turned into an exit code.
int catch_run_file_errors(const std::string& path, const std::function<int()>& work);
// The same for work that re-runs the run; replay errors and Ctrl-C are also reported as exit codes.
int catch_rerun_errors(const std::string& path, const std::function<int()>& work);

// The requested number of threads, or one per core.
unsigned thread_count(unsigned asked);

}  // namespace cli
