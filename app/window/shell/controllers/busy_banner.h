// Shows a long task's progress below the top bar, and a way to cancel it.
#pragma once
#include "app/window/shell/controllers/shell_context.h"
#include "app/window/shell/player.h"

namespace window {

class BusyBanner {
 public:
  explicit BusyBanner(const ShellContext& context) : context_(context) {}
  void draw(const Player* player);  // Null: no run is open.

 private:
  const ShellContext context_;
  double idle_at_ = 0;  // When nothing was last in progress. A short task shows no banner.
};

}  // namespace window
