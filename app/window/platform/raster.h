// A software renderer for ImGui draw data. It needs no driver or display and produces the same
// pixels on every machine. Used by `faultline shot`, for saving plots as images, and by tests.
#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "imgui.h"

namespace window {

struct Picture {
  int width = 0, height = 0;
  std::vector<std::uint8_t> rgba;  // Row by row from the top.
};

// The font texture must belong to the current context.
Picture rasterize(const ImDrawData& data, ImU32 ground);
// Crops the picture, clamping to its bounds.
Picture cropped(const Picture& picture, int x, int y, int width, int height);
// Encodes the picture as PNG.
std::string encode_png(const Picture& picture);

}  // namespace window
