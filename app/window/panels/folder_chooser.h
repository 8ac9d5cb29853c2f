// Browses the file system for a folder or a file, inside a dialog.
#pragma once
#include <string>
#include <vector>

namespace window {

class FolderChooser {
 public:
  // Starts at `folder`, or at the nearest one above it that exists.
  void open(const std::string& folder);
  void close() { folder_.clear(); }
  bool is_open() const { return !folder_.empty(); }
  void draw(std::string& chosen);

  std::string
      file_ending;  // If set, a file that ends so is chosen instead. The chooser stays open.

 private:
  void draw_entries(std::string& chosen);

  std::string folder_, error_;
  std::vector<std::string> entries_;  // A folder ends with a slash.
};

}  // namespace window
