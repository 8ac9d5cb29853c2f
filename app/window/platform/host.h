// The native window. This is the only file that uses GLFW and OpenGL.
#pragma once
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "app/window/platform/input.h"
#include "app/window/widgets/look.h"

namespace window {

// There is no display, or it lacks required features. The message is one line.
struct NoDisplay : std::exception {
  explicit NoDisplay(std::string reason) : why(std::move(reason)) {}
  const char* what() const noexcept override { return why.c_str(); }
  std::string why;
};

class Host {
 public:
  // Opens the window with an ImGui context. `letters`: the scale at which to build the fonts in parallel, since that is slow too;
  // 0: build none. Throws NoDisplay.
  Host(int width, int height, bool maximized, float letters = 0);
  ~Host();
  Host(const Host&) = delete;
  Host& operator=(const Host&) = delete;

  // Waits up to `seconds` for events and processes them.
  void wait(double seconds);
  void wake();  // Thread-safe.
  bool closing() const;
  // Passes input and the window size to ImGui. Draw the frame between these two calls.
  void begin_frame(double seconds);
  void end_frame(unsigned int ground);
  void fonts_changed();  // Rebuilds the font texture.

  double seconds() const;  // Since the window opened.
  float content_scale() const;
  void size(int& width, int& height) const;
  bool maximized() const;
  void full_screen(bool on);
  void copy(const std::string& text);
  std::vector<std::string> dropped();  // Files dropped since the last call.
  const Fonts& letters() const;
  Input input;
  bool touched = true;  // An event occurred that may require a redraw.

 private:
  struct Inside;
  std::unique_ptr<Inside> inside_;
};

}  // namespace window
