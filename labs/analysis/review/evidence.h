// The run behind a figure. Runs are deterministic, so a review keeps only their inputs.
#pragma once
#include <memory>
#include <string>
#include <vector>

#include "labs/engine/world/system.h"

namespace replay {
struct Recipe;
}

namespace review {

struct Evidence {
  std::string title{};                          // "One node of `payment` dies"
  std::shared_ptr<const std::string> system{};  // As in a `system` block. Null: there is no run.
  std::vector<world::Rule> rules{};
  std::uint64_t seed = 1;
  std::vector<std::pair<core::Time, std::string>> commands{};
  core::Time focus{};  // The moment to look at.
  core::Time end{};
  double scale = 1;  // The required load is this many times the one that was run.

  bool empty() const { return system == nullptr; }
  bool is_estimate() const { return scale > 1; }
};

world::System system_of(const Evidence& evidence);
// For replay::record_recipe(). `program`: as in a run's header.
replay::Recipe recipe_of(const Evidence& evidence, const std::string& program);
// A lab file that `faultline run` plays in the same way.
std::string lab_file_of(const Evidence& evidence);

}  // namespace review
