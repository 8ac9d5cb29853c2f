// The labs that the window offers: the built-in ones, then the user's.
#pragma once
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "app/window/pages/canvas/draft.h"
#include "labs/engine/catalog/labs.h"

namespace window {

class LabList {
 public:
  using FamiliesByLab = std::map<std::string, std::vector<std::string>>;

  // `data_folder`: empty if nothing is saved.
  explicit LabList(std::string data_folder) : data_folder_(std::move(data_folder)) {}

  void reload();
  const std::vector<guide::Lab>& all() const { return labs_; }
  const FamiliesByLab& unbuilt_families_by_lab() const { return missing_families_; }
  // Returns the file's path. Call reload() afterwards.
  std::string save_lab(const std::string& text, const SavedLab& before) const;

 private:
  void add_lab(const std::string& name_or_path);

  const std::string data_folder_;
  std::vector<guide::Lab> labs_;    // One that is not ready has no system.
  FamiliesByLab missing_families_;  // For each lab that is not ready.
};

}  // namespace window
