// Briefly shows the latest message where it covers no text: on an area that the page can spare, or
// else in a bar below the page.
#pragma once
#include <string>

#include "app/window/widgets/charts.h"

namespace window {

class Toast {
 public:
  void show(std::string text, bool is_error);
  bool visible() const { return !text_.empty(); }
  float bar_height() const;  // What the page must leave free at the bottom of the window.
  // Call it in every frame, after the page. `spare` may be empty.
  void draw(const Area& spare);

 private:
  std::string text_;
  bool is_error_ = false;
  double hide_at_ = 0;  // On the UI clock, in seconds.
  Area spare_{};
};

}  // namespace window
