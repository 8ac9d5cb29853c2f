// The semantic colours of the window and of exported pictures. No other code defines a colour.
//
// Series and message colours are based on Okabe and Ito (Color Universal Design, 2008), adjusted until every pair is
// distinguishable with any type of colour vision on every background; theme_test.cc verifies this. Wherever colour carries
// meaning, so does a shape, a dash or a word.
#pragma once
#include <array>
#include <cstdint>
#include <string_view>

namespace charts {

using Colour = std::uint32_t;  // ImGui's format: 0xAABBGGRR.

constexpr Colour rgb(std::uint32_t hex) { return 0xff000000u | (hex & 0xffu) << 16 | (hex & 0xff00u) | (hex >> 16 & 0xffu); }
// The colour with the given opacity; 1 is opaque.
constexpr Colour faded(Colour c, float part) {
  return (c & 0x00ffffffu) | static_cast<Colour>(static_cast<float>(c >> 24) * part) << 24;
}

struct Theme {
  std::string_view name;
  bool dark = true;
  Colour ground, sunken, raised, hovered, pressed;  // Panels; drawing areas; buttons: idle, hovered, pressed.
  Colour line, strong_line;                         // Panel separators; borders that must stand out.
  Colour text, muted, faint;                        // Primary text; secondary text; hints.
  Colour accent, on_accent;                         // Primary actions and selection; text on top of it.
  Colour good, warn, bad;                           // Done; degraded; broken, lost or cut.
  std::array<Colour, 8> series;                     // For plot lines and message types.
};

const Theme& dark_theme();
const Theme& light_theme();
const Theme& high_contrast_theme();
// Null if there is no such theme.
const Theme* find_theme(std::string_view name);

// The contrast of two opaque colours, from 1 to 21 (WCAG 2.1, 1.4.3).
double contrast(Colour a, Colour b);

}  // namespace charts
