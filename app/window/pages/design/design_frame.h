// What the parts of the Design page draw from.
#pragma once
#include "app/window/pages/design/design_work.h"

namespace window {

struct DesignFrame {
  const DesignWork& work;
  ActionQueue& actions;
  bool waits_for_build = false;  // Until then, an error or an advice means nothing.
  bool wants_canvas = false, wants_file = false;
  // They run after the frame, since each may destroy the report that is being drawn.
  std::vector<std::function<void(DesignWork&)>> changes{};

  void later(std::function<void(DesignWork&)> change) { changes.push_back(std::move(change)); }
};

}  // namespace window
