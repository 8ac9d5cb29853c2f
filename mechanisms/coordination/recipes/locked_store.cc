#include "mechanisms/coordination/recipes/locked_store.h"

#include <algorithm>

#include "mechanisms/core/abbreviate.h"

namespace coordination {

void LockedStore::on_message(Step& step, core::NodeId from, const WriteFile& m) {
  overwritten_.clear();
  File& file = files_[m.file];
  const bool late = m.token < file.newest;
  if (late && !settings_.flaws.no_fencing) {
    step.count(kFenced);
    step.refuse("rejects a write of " + names_.of(from) + " with token " + std::to_string(m.token) +
                ": " + names_.of(file.by) + " has written with " + std::to_string(file.newest));
    return step.send(from,
                     FileWritten{.number = m.number, .accepted = false, .newest = file.newest});
  }
  if (late)
    overwritten_ = names_.of(from) + " overwrote " + core::abbreviate(m.file) + " with token " +
                   std::to_string(m.token) + ", although " + names_.of(file.by) +
                   " has had the lock since, with token " + std::to_string(file.newest);
  file = {m.value, from, m.token, std::max(file.newest, m.token), file.writes + 1};
  step.persist(SaveFile{.name = m.file, .file = file});
  step.count(kWrites);
  step.send(from, FileWritten{.number = m.number, .accepted = true, .newest = file.newest});
}

LockedStore::Insides LockedStore::insides() const {
  constexpr std::size_t kShown = 6;
  Insides shown{files_.size(), {}};
  for (const auto& [name, file] : files_) {
    if (shown.newest.size() == kShown) break;
    shown.newest.push_back(
        {name, file.writes, {{core::abbreviate(file.value, 24), file.by, file.token}}});
  }
  return shown;
}

}  // namespace coordination
