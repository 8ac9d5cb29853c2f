// One list of all common user actions, with their names, help lines, shortcuts and effects. Keyboard handling, the palette and
// the `?` sheet are all built from it, so they always agree.
#pragma once
#include <string>
#include <vector>

#include "app/window/shell/view.h"

namespace window {

struct Chord {
  int key = 0;  // 0: none.
  bool ctrl = false, shift = false, alt = false;
  friend bool operator==(const Chord&, const Chord&) = default;
};
std::string chord_text(const Chord& chord);  // Ctrl+Shift+P

struct Action {
  std::string name, help, group;
  std::vector<Chord> keys;
  UiAction action;
};

// The currently available actions. `view`: null if no run is open. `scale`: the window's current scale.
std::vector<Action> actions(const View* view, Place place, float scale);
// All actions, available or not; for the shortcut sheet and tests.
std::vector<Action> all_actions();

// The action for the shortcut pressed in this frame, if any. While a text field has focus, only Ctrl shortcuts count.
std::optional<UiAction> pressed_action(const View* view, Place place, float scale);

}  // namespace window
