// An ImGui context without a display: fonts, a look, scripted input and the rendered images. The caller decides what to draw: the
// whole shell (off_screen.h), or one panel in a test.
#pragma once
#include <functional>
#include <string>
#include <vector>

#include "app/window/platform/input.h"
#include "app/window/platform/raster.h"
#include "app/window/widgets/look.h"

namespace window {

class Stage {
 public:
  Stage(int width, int height);
  ~Stage();
  Stage(const Stage&) = delete;
  Stage& operator=(const Stage&) = delete;

  // Runs one frame of `draw`, as if `seconds` had passed.
  void frame(const std::function<void()>& draw, double seconds = 1.0 / 60);  // Ends with ImGui::Render.
  // Runs frames until the input queue is empty, plus two more so that the effects are drawn.
  void settle(const std::function<void()>& draw, double seconds = 1.0 / 60);
  Picture picture() const;  // The last frame's image.
  // Finds a probe from the last frame by name; null if it was not drawn.
  const Probe* find(const std::string& name) const;
  const std::vector<Probe>& probes() const { return probes_; }

  Input input;
  float scale = 1;
  const Theme* colours = &dark_theme();

 private:
  Look look_;
  std::vector<Probe> probes_;
};

}  // namespace window
