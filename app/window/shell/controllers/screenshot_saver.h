// Saves parts of a finished frame as PNG files in the data folder.
#pragma once
#include <vector>

#include "app/window/shell/controllers/shell_context.h"

namespace window {

class ScreenshotSaver {
 public:
  explicit ScreenshotSaver(const ShellContext& context) : context_(context) {}
  void request(const SaveScreenshot& picture) { pending_.push_back(picture); }
  void save_pending();  // Call after ImGui::Render.

 private:
  const ShellContext context_;
  std::vector<SaveScreenshot> pending_;
};

}  // namespace window
