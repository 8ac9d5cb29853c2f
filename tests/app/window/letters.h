// The text in a picture: each letter that was drawn, with its colour, size and background.
#pragma once
#include <string>
#include <vector>

#include "app/window/platform/stage.h"

namespace window {

struct Letter {
  ImVec2 least, greatest;
  Colour ink = 0;       // As displayed, after blending with the background.
  Colour ground = 0;    // The most common colour beneath it.
  float size = 0;       // Font size in pixels.
  std::string part_of;  // The smallest named widget that contains it.
};

// The letters of the last frame, except hidden ones.
std::vector<Letter> letters_of(const Stage& stage);

}  // namespace window
