// Gateways for real clients in a loopback run: a switch and an address per protocol. All start
// closed, and they accept only local connections.
#pragma once
#include "app/window/shell/view.h"

namespace window {

struct GatewaysPanel {
  // Draws nothing for a simulated or finished run.
  void draw(const RunView& view, ActionQueue& actions);
};

}  // namespace window
