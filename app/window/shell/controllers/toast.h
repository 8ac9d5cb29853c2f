// Briefly shows the latest message at the bottom of the window.
#pragma once
#include <string>

namespace window {

class Toast {
 public:
  void show(std::string text, bool is_error);
  bool visible() const { return !text_.empty(); }
  void draw();

 private:
  std::string text_;
  bool is_error_ = false;
  double hide_at_ = 0;  // On the UI clock, in seconds.
};

}  // namespace window
