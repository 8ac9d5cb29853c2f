// The current theme, fonts and scale. Set before each frame and read while drawing.
#pragma once
#include <algorithm>
#include <cstddef>
#include <string>
#include <vector>

#include "app/window/widgets/theme.h"
#include "imgui.h"

namespace window {

// Inter for prose, JetBrains Mono for numbers and mechanism text.
struct Fonts {
  ImFont* body = nullptr;        // 14
  ImFont* small = nullptr;       // 12
  ImFont* strong = nullptr;      // 14, semi-bold
  ImFont* title = nullptr;       // 21, semi-bold
  ImFont* mono = nullptr;        // 13
  ImFont* small_mono = nullptr;  // 12
  ImFont* icons = nullptr;       // 15: labs/output/charts/icons.h
};

// A named element on the screen, so that tests can click or read it without using pixel
// coordinates.
struct TestProbe {
  std::string name;        // "button:Fork here", "node:S3", "text:..."
  ImVec2 least, greatest;  // Its rectangle on the screen.
  bool clipped = false;    // For text: it did not fit.
};

struct UiContext {
  const Theme* theme = &dark_theme();
  Fonts fonts;
  float scale = 1;   // 0.75 to 2.5; applies to all sizes.
  double clock = 0;  // Seconds since the window opened, for animations. Frozen in tests.
  std::vector<TestProbe>* probes = nullptr;  // Null: probes are not collected.
};

// The current look. Valid from set_ui_context() until its argument is destroyed.
const UiContext& ui();
void set_ui_context(const UiContext& now);

inline const Theme& theme() { return *ui().theme; }
// Converts a length at scale 1 to pixels.
inline float px(float length) { return length * ui().scale; }
inline ImVec2 px(float x, float y) { return {px(x), px(y)}; }
// Like std::clamp, but returns `least` if the bounds are reversed, which happens when the window is
// too small.
inline float safe_clamp(float place, float least, float greatest) {
  return std::max(least, std::min(place, greatest));
}

// Builds the fonts for this scale into an atlas, with no other side effects; and sets the current
// ImGui context's style.
Fonts build_fonts(ImFontAtlas& atlas, float scale);
void set_style(const Theme& theme, float scale);

// Registers an element for tests.
void add_test_probe(std::string name, ImVec2 least, ImVec2 greatest, bool clipped = false);

}  // namespace window
