// The native window. This is the only file that uses GLFW and OpenGL.
#pragma once
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "app/window/platform/input_queue.h"
#include "app/window/widgets/ui_context.h"

namespace window {

// There is no display, or it lacks required features. The message is one line.
struct NoDisplayError : std::exception {
  explicit NoDisplayError(std::string reason) : why(std::move(reason)) {}
  const char* what() const noexcept override { return why.c_str(); }
  std::string why;
};

class NativeWindow {
 public:
  // Opens the window with an ImGui context. `letters`: the scale at which to build the fonts in
  // parallel, since that is slow too; 0: build none. Throws NoDisplayError.
  NativeWindow(int width, int height, bool maximized, float letters = 0);
  ~NativeWindow();
  NativeWindow(const NativeWindow&) = delete;
  NativeWindow& operator=(const NativeWindow&) = delete;

  // Waits up to `seconds` for events and processes them.
  void wait_for_events(double seconds);
  void wake();  // Thread-safe.
  bool should_close() const;
  // Passes input and the window size to ImGui. Draw the frame between these two calls.
  void begin_frame(double seconds);
  void end_frame(unsigned int ground);
  void rebuild_font_texture();  // Rebuilds the font texture.

  double seconds_since_open() const;  // Since the window opened.
  float content_scale() const;
  void size(int& width, int& height) const;
  bool maximized() const;
  void set_full_screen(bool on);
  void copy_to_clipboard(const std::string& text);
  std::vector<std::string> take_dropped_files();  // Files dropped since the last call.
  const Fonts& prebuilt_fonts() const;
  InputQueue input;
  bool touched = true;  // An event occurred that may require a redraw.

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace window
