// Drafts keep themselves, in a folder of their own, whether or not they can run. Only Save writes a lab that is the user's.
#pragma once
#include <string>
#include <vector>

#include "app/window/pages/canvas/draft.h"

namespace window {

class KeptDrafts {
 public:
  static constexpr std::size_t kMost = 20;

  // Reads the drafts in the folder. Files that cannot be read are left alone. Without a folder, drafts last until the window closes.
  explicit KeptDrafts(std::string folder = "");

  // Adds the drafts whose families have been built since. Until then, their files are left alone too.
  void read_folder();
  std::size_t waiting_count() const { return waiting_count_; }
  // The kinds of the most recent draft if it waits for a family; otherwise empty.
  const std::vector<std::string>& kinds_of_latest() const { return kinds_of_latest_; }

  const std::vector<Draft>& all() const { return all_; }  // The most recently changed first.
  // Replaces the draft with the same id, or adds it. Both throw if the file cannot be written.
  void keep(const Draft& draft);
  // Writes a lab file for a run, and returns its path.
  std::string file_to_run(const Draft& draft) const;

 private:
  std::string path_of(const Draft& draft, const char* ending) const;

  std::string folder_;
  std::vector<Draft> all_;
  std::size_t waiting_count_ = 0;
  std::vector<std::string> kinds_of_latest_;
};

}  // namespace window
