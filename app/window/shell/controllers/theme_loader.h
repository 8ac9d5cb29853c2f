// Turns the preferred theme, a name or a file, into colors. A file is read only once.
#pragma once
#include <deque>
#include <string>

#include "app/window/shell/controllers/shell_context.h"
#include "app/window/widgets/ui_context.h"

namespace window {

class ThemeLoader {
 public:
  explicit ThemeLoader(const ShellContext& context) : context_(context) {}
  // If the preferred theme is unusable, keeps the previous one and reports why.
  const Theme& load_current_theme();

 private:
  const ShellContext context_;
  std::deque<Theme> theme_files_;    // Never erased: the current frame may still use an older one.
  std::string theme_name_ = "dark";  // The theme in use.
  const Theme* theme_ = &dark_theme();
};

}  // namespace window
