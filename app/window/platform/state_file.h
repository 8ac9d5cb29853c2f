// For tests that drive the real window with real keyboard and mouse input. After each frame the
// window writes its state and widget positions to a file, so tests can wait for a condition instead
// of sleeping, and find widgets by name.
#pragma once
#include <string>
#include <vector>

#include "app/window/widgets/ui_context.h"

namespace window {

class Shell;

class StateFile {
 public:
  // An empty path disables it.
  explicit StateFile(std::string path) : path_(std::move(path)) {}
  bool enabled() const { return !path_.empty(); }
  // Replaced atomically, so readers always see a complete frame. One fact or probe per line; see
  // the .cc file.
  void write(Shell& shell, const std::vector<TestProbe>& probes);

 private:
  std::string path_, last_;
  std::uint64_t frames_ = 0;
};

}  // namespace window
