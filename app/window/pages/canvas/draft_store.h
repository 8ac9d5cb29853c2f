// Drafts keep themselves, in a folder of their own, whether or not they can run. Only Save writes a
// lab that is the user's.
#pragma once
#include <string>
#include <vector>

#include "app/window/pages/canvas/draft.h"

namespace window {

class DraftStore {
 public:
  static constexpr std::size_t kMax = 20;

  // Reads the drafts in the folder. Files that cannot be read are left alone. Without a folder,
  // drafts last until the window closes.
  explicit DraftStore(std::string folder = "");

  // Adds the drafts whose families have been built since. Until then, their files are left alone
  // too.
  void read_folder();
  std::size_t drafts_awaiting_build() const { return waiting_count_; }
  // The kinds of the most recent draft if it waits for a family; otherwise empty.
  const std::vector<std::string>& kinds_needed_by_latest_draft() const { return kinds_of_latest_; }

  const std::vector<Draft>& all() const { return drafts_; }  // The most recently changed first.
  // Replaces the draft with the same id, or adds it. Both throw if the file cannot be written.
  void autosave(const Draft& draft);
  // Writes a lab file for a run, and returns its path.
  std::string write_runnable_lab(const Draft& draft) const;

 private:
  std::string path_of(const Draft& draft, const char* ending) const;

  std::string folder_;
  std::vector<Draft> drafts_;
  std::size_t waiting_count_ = 0;
  std::vector<std::string> kinds_of_latest_;
};

}  // namespace window
