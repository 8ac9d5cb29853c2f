// The text in a picture: each letter that was drawn, with its color, size and background.
#pragma once
#include <string>
#include <vector>

#include "app/window/platform/headless_ui.h"

namespace window {

struct Letter {
  ImVec2 least, greatest;
  Color ink = 0;        // As displayed, after blending with the background.
  Color ground = 0;     // The most common color beneath it.
  float size = 0;       // Font size in pixels.
  std::string part_of;  // The smallest named widget that contains it.
};

// The letters of the last frame, except hidden ones.
std::vector<Letter> letters_of(const HeadlessUi& stage);

}  // namespace window
