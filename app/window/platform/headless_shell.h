// The whole shell on an off-screen Stage. Used by tests, `faultline shot` and benchmarks.
#pragma once
#include <string>

#include "app/window/platform/headless_ui.h"
#include "app/window/shell/shell.h"

namespace window {

class HeadlessShell {
 public:
  struct Setup {
    int width = 1600, height = 1000;
    float scale = 1;
    std::string theme = "dark";
    Platform outside;
  };
  explicit HeadlessShell(Setup setup);

  Shell& shell() { return shell_; }
  HeadlessUi& stage() { return stage_; }
  void frame(double seconds = 1.0 / 60);
  void draw_until_stable(double seconds = 1.0 / 60);  // See Stage.
  // Runs frames until background work has finished and been drawn. It waits for a review however
  // long that takes, and at most two minutes for anything else, which may have no end.
  void draw_until_idle();
  const std::string& clipboard_text() const { return copied_; }

 private:
  void apply_preferences();

  HeadlessUi stage_;
  std::string copied_;
  Shell shell_;
};

}  // namespace window
