// An ImGui context without a display: fonts, a look, scripted input and the rendered images. The
// caller decides what to draw: the whole shell (headless_shell.h), or one panel in a test.
#pragma once
#include <functional>
#include <string>
#include <vector>

#include "app/window/platform/input_queue.h"
#include "app/window/platform/raster.h"
#include "app/window/widgets/ui_context.h"

namespace window {

class HeadlessUi {
 public:
  HeadlessUi(int width, int height);
  ~HeadlessUi();
  HeadlessUi(const HeadlessUi&) = delete;
  HeadlessUi& operator=(const HeadlessUi&) = delete;

  // Runs one frame of `draw`, as if `seconds` had passed.
  // Ends with ImGui::Render.
  void frame(const std::function<void()>& draw, double seconds = 1.0 / 60);
  // Runs frames until the input queue is empty, plus two more so that the effects are drawn.
  void draw_until_stable(const std::function<void()>& draw, double seconds = 1.0 / 60);
  Picture picture() const;  // The last frame's image.
  // Finds a probe from the last frame by name; null if it was not drawn.
  const TestProbe* find(const std::string& name) const;
  const std::vector<TestProbe>& probes() const { return probes_; }

  InputQueue input;
  float scale = 1;
  const Theme* colors = &dark_theme();

 private:
  UiContext ui_;
  std::vector<TestProbe> probes_;
};

}  // namespace window
