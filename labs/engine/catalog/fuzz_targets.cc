#include "labs/engine/catalog/fuzz_targets.h"

#include <map>
#include <mutex>

#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/libraries.h"

namespace catalog {
namespace {

const std::vector<check::FuzzTarget>& targets_of(const Library& family) {
  static std::mutex mutex;
  static std::map<std::string, std::vector<check::FuzzTarget>> by_family;
  const std::lock_guard lock(mutex);
  if (!by_family.contains(family.name)) {
    std::vector<check::FuzzTarget> targets;
    entry_point<decltype(faultline_fuzz_targets)>(family.name, "faultline_fuzz_targets")(targets);
    by_family[family.name] = std::move(targets);
  }
  return by_family[family.name];
}

}  // namespace

std::vector<std::string> fuzz_target_names() {
  std::vector<std::string> names;
  for (const Library& family : libraries())
    names.insert(names.end(), family.fuzz_targets.begin(), family.fuzz_targets.end());
  return names;
}

const check::FuzzTarget* find_fuzz_target(std::string_view name) {
  for (const Library& family : libraries()) {
    if (std::ranges::count(family.fuzz_targets, name) == 0) continue;
    for (const check::FuzzTarget& target : targets_of(family))
      if (target.name == name) return &target;
  }
  return nullptr;
}

const std::vector<check::FuzzTarget>& fuzz_targets() {
  static const auto result = [] {
    std::vector<check::FuzzTarget> targets;
    for (const Library& family : libraries())
      if (!family.fuzz_targets.empty())
        std::ranges::copy(targets_of(family), std::back_inserter(targets));
    return targets;
  }();
  return result;
}

}  // namespace catalog
