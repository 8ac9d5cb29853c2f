// The Ctrl+comma dialog: scale, theme, what pauses a run, and disk space limits.
#pragma once
#include "app/library/library.h"
#include "app/window/shell/view.h"

namespace window {

struct PreferencesDialog {
  bool open = false;
  // Preferences that affect neither the window nor the current run are changed in place.
  void draw(library::Preferences& present, ActionQueue& actions);

 private:
  void draw_disk_limits(library::Preferences& present, ActionQueue& actions);

  double scale_ = 1;  // Pending while the slider is held; rescaling mid-drag would move the slider.
  bool sliding_ = false;
  std::string file_;     // A theme file path, as typed.
  bool filled_ = false;  // Initialized from the preferences since the dialog opened.
};

}  // namespace window
