#include "app/window/shell/controllers/lab_list.h"

#include <algorithm>
#include <filesystem>

#include "app/library/atomic_file.h"
#include "app/library/run_folder.h"
#include "labs/engine/catalog/kinds.h"

namespace window {

// Reads the built-in labs and then the user's. Unreadable ones are skipped; opening one reports
// why.
void LabList::reload() {
  labs_.clear();
  missing_families_.clear();
  for (const auto& file : catalog::lab_files()) add_lab(std::string(file.name));
  if (data_folder_.empty()) return;
  std::error_code none;
  std::vector<std::string> user_labs;
  for (const auto& entry : std::filesystem::directory_iterator(data_folder_ + "/labs", none))
    if (entry.path().extension() == ".md") user_labs.push_back(entry.path().string());
  std::sort(user_labs.begin(), user_labs.end());
  for (const auto& path : user_labs) try {
      add_lab(path);
      labs_.back().name = path;
    } catch (const guide::BadLab&) {}
}

// A lab whose families are not ready is listed by its outline. Throws guide::BadLab.
void LabList::add_lab(const std::string& name_or_path) {
  if (!catalog::all_families_ready()) {
    guide::LabOutline outline = catalog::load_outline(name_or_path);
    if (auto families = catalog::missing_families(outline.kinds); !families.empty()) {
      missing_families_[name_or_path] = std::move(families);
      labs_.push_back(std::move(outline.lab));
      return;
    }
  }
  labs_.push_back(catalog::load_lab(name_or_path));
}

// Saves a custom system as a lab file next to the runs. Saving it again, with or without changes,
// reuses the file unless it was edited externally. Throws on failure.
std::string LabList::save_lab(const std::string& text, const SavedLab& before) const {
  if (data_folder_.empty()) throw library::StorageError("no data folder is available");
  const std::string folder = data_folder_ + "/labs";
  library::make_folder(folder);
  for (const auto& lab : labs_)
    if (lab.text == text && lab.name.starts_with(folder + "/")) return lab.name;
  if (!before.path.empty() &&
      library::read_file(before.path, std::size_t{1} << 20) == before.text) {
    exports::write_file(before.path, text, {.replace = true, .is_private = true});
    return before.path;
  }
  const std::string path =
      library::unused_path(folder, file_stem_of(text.substr(0, text.find('\n'))), ".md");
  exports::write_file(path, text, {.is_private = true});
  return path;
}

}  // namespace window
