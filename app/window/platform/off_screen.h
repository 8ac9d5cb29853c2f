// The whole shell on an off-screen Stage. Used by tests, `faultline shot` and benchmarks.
#pragma once
#include <string>

#include "app/window/platform/stage.h"
#include "app/window/shell/shell.h"

namespace window {

class OffScreen {
 public:
  struct Setup {
    int width = 1600, height = 1000;
    float scale = 1;
    std::string theme = "dark";
    Outside outside;
  };
  explicit OffScreen(Setup setup);

  Shell& shell() { return shell_; }
  Stage& stage() { return stage_; }
  void frame(double seconds = 1.0 / 60);
  void settle(double seconds = 1.0 / 60);  // See Stage.
  // Runs frames until background loading has finished and been drawn; at most two minutes.
  void settle_all();
  const std::string& copied() const { return copied_; }

 private:
  void take_preferences();

  Stage stage_;
  std::string copied_;
  Shell shell_;
};

}  // namespace window
