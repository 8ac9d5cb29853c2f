// Runs a recipe and records it, as if its commands were being given now.
#pragma once
#include <functional>
#include <memory>
#include <string>

#include "labs/engine/replay/recipe.h"

namespace replay {

struct RecordedRun {
  std::shared_ptr<const record::Recording> recording;
  std::vector<std::string> refused;  // Commands that could not be given, and why.
};
// Records into a new file, or without a path into memory, spilling to a temporary file. `told` is
// called periodically with the fraction done, and may throw to cancel. Throws NotAgain and
// record::StoreError.
RecordedRun record_recipe(const Recipe& recipe, const std::string& path,
                          const std::function<void(double)>& progress);

}  // namespace replay
