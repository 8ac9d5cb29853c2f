// What the Design page offers while no design is open.
#pragma once
#include "app/window/pages/design/design_frame.h"

namespace window {

class StartView {
 public:
  void draw(DesignFrame& frame);

 private:
  void draw_saved_designs(DesignFrame& frame);

  bool shows_all_ = false;  // Of the saved designs.
};

}  // namespace window
