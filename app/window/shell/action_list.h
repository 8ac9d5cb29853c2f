// One list of all common user actions, with their names, help lines, shortcuts and effects.
// Keyboard handling, the palette and the `?` sheet are all built from it, so they always agree.
#pragma once
#include <string>
#include <vector>

#include "app/window/shell/view.h"

namespace window {

struct KeyChord {
  int key = 0;  // 0: none.
  bool ctrl = false, shift = false, alt = false;
  friend bool operator==(const KeyChord&, const KeyChord&) = default;
};
std::string chord_text(const KeyChord& chord);  // Ctrl+Shift+P

struct ActionEntry {
  std::string name, help, group;
  std::vector<KeyChord> keys;
  UiAction action;
};

// The currently available actions. `view`: null if no run is open. `scale`: the window's current
// scale.
std::vector<ActionEntry> available_actions(const RunView* view, Page place, float scale);
// All actions, available or not; for the shortcut sheet and tests.
std::vector<ActionEntry> all_actions();

// The action for the shortcut pressed in this frame, if any. While a text field has focus, only
// Ctrl shortcuts count.
std::optional<UiAction> pressed_action(const RunView* view, Page place, float scale);

}  // namespace window
