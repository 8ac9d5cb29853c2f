// Browses the file system for a folder, inside a dialog.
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

 private:
  void draw_subfolders();

  std::string folder_, error_;
  std::vector<std::string> subfolders_;
};

}  // namespace window
