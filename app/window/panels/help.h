// The `?` sheet: keyboard shortcuts, generated from the action list, and mouse controls for the stage.
#pragma once
#include "app/window/shell/actions.h"

namespace window {

struct Help {
  bool open = false;
  void draw();
};

}  // namespace window
