// The `?` sheet: keyboard shortcuts, generated from the action list, and mouse controls for the
// stage.
#pragma once
#include "app/window/shell/action_list.h"

namespace window {

struct HelpDialog {
  bool open = false;
  void draw();
};

}  // namespace window
