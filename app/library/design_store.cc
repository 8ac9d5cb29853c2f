#include "app/library/design_store.h"

#include <algorithm>
#include <filesystem>

#include "app/library/atomic_file.h"
#include "app/library/design_text.h"

namespace library {

DesignStore::DesignStore(std::string folder) : folder_(std::move(folder)) {
  std::multimap<std::filesystem::file_time_type, std::filesystem::path, std::greater<>> files;
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator(folder_, ignored))
    if (entry.path().extension() == ".md")
      files.emplace(entry.last_write_time(ignored), entry.path());
  for (const auto& [changed, path] : files) {
    try {
      const std::string text = read_file(path.string(), 1u << 20).value_or("");
      designs_.push_back({path.stem().string(), design_title(text), text});
    } catch (const std::exception&) {  // A file that cannot be read is left alone.
    }
  }
  if (!std::filesystem::exists(state_path(), ignored)) return;
  const nlohmann::json state = SharedJson(state_path()).read();
  notes_ = json_member_or(state, "notes", notes_);
  scores_ = json_member_or(state, "scores", scores_);
}

const DesignStore::Entry* DesignStore::find(const std::string& id) const {
  const auto found = std::ranges::find(designs_, id, &Entry::id);
  return found == designs_.end() ? nullptr : &*found;
}

void DesignStore::save(const std::string& id, const std::string& text) {
  std::erase_if(designs_, [&](const Entry& entry) { return entry.id == id; });
  designs_.insert(designs_.begin(), {id, design_title(text), text});
  if (folder_.empty()) return;
  make_folder(folder_);
  exports::write_file(folder_ + "/" + id + ".md", text, {.replace = true, .is_private = true});
}

void DesignStore::save_notes(const std::string& text) {
  notes_ = text;
  SharedJson(state_path()).update([&](nlohmann::json& state) { state["notes"] = text; });
}

std::optional<double> DesignStore::best_score(const std::string& exercise) const {
  const auto found = scores_.find(exercise);
  return found == scores_.end() ? std::nullopt : std::optional(found->second);
}

void DesignStore::record_score(const std::string& exercise, double dollars) {
  if (const auto best = best_score(exercise); best && *best <= dollars) return;
  scores_[exercise] = dollars;
  SharedJson(state_path()).update([&](nlohmann::json& state) {
    nlohmann::json& scores = ensure_object(state, "scores");
    scores[exercise] = std::min(dollars, json_member_or(scores, exercise.c_str(), dollars));
  });
}

}  // namespace library
