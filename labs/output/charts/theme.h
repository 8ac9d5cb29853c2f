// The semantic colors of the window and of exported pictures. No other code defines a color.
//
// Series and message colors are based on Okabe and Ito (Color Universal Design, 2008), adjusted
// until every pair is distinguishable with any type of color vision on every background;
// theme_test.cc verifies this. Wherever color carries meaning, so does a shape, a dash or a word.
#pragma once
#include <array>
#include <cstdint>
#include <string_view>

namespace charts {

using Color = std::uint32_t;  // ImGui's format: 0xAABBGGRR.

constexpr Color rgb(std::uint32_t hex) {
  return 0xff000000u | (hex & 0xffu) << 16 | (hex & 0xff00u) | (hex >> 16 & 0xffu);
}
// The color with the given opacity; 1 is opaque.
constexpr Color faded(Color c, float part) {
  return (c & 0x00ffffffu) | static_cast<Color>(static_cast<float>(c >> 24) * part) << 24;
}

struct Theme {
  std::string_view name;
  bool dark = true;
  // Panels; drawing areas; buttons: idle, hovered, pressed.
  Color ground, sunken, raised, hovered, pressed;
  Color line, strong_line;      // Panel separators; borders that must stand out.
  Color text, muted, faint;     // Primary text; secondary text; hints.
  Color accent, on_accent;      // Primary actions and selection; text on top of it.
  Color good, warn, bad;        // Done; degraded; broken, lost or cut.
  std::array<Color, 8> series;  // For plot lines and message types.
};

const Theme& dark_theme();
const Theme& light_theme();
const Theme& high_contrast_theme();
// Null if there is no such theme.
const Theme* find_theme(std::string_view name);

// The contrast of two opaque colors, from 1 to 21 (WCAG 2.1, 1.4.3).
double contrast(Color a, Color b);

}  // namespace charts
