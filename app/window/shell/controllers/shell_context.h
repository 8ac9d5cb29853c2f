// What all parts of the shell share. The shell owns these objects, and they outlive the parts.
#pragma once
#include <functional>
#include <string>

#include "app/library/library.h"
#include "app/window/shell/background_closer.h"
#include "app/window/shell/ui_action.h"

namespace window {

// The shell's external dependencies.
struct Platform {
  std::function<void()> wake;                    // Requests a frame; thread-safe.
  std::function<void(const std::string&)> copy;  // Copies to the clipboard.
  std::function<void(bool)> full_screen;
  std::string program;       // "faultline 0.1.0"
  library::Folders folders;  // Where runs, progress and preferences are saved; empty: not saved.
  // Builds missing libraries in the background; empty: nothing is built.
  std::string build_command{};
  // Hands a path to the desktop. Returns false if it has no way to open files.
  std::function<bool(const std::string&)> open_externally{};
};

struct ShellContext {
  const Platform& platform;
  library::Library& library;
  library::Preferences& preferences;
  ActionQueue& actions;
  BackgroundCloser& closer;
};

}  // namespace window
