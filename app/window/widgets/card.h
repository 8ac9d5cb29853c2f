// A rounded frame around a group of widgets, and a few small widgets used inside it. Panels use it for related content:
// questions, labs, groups of settings, verdicts.
#pragma once
#include <string_view>

#include "app/window/widgets/look.h"

namespace window {

struct CardLook {
  Colour ground = 0;   // 0: sunken.
  Colour edge = 0;     // 0: the theme's line colour.
  float padding = 14;  // At scale 1.
};

// Frames everything drawn during its lifetime. The frame is as wide as the region and as tall as its content.
class Card {
 public:
  explicit Card(const CardLook& how = {});
  ~Card();
  Card(const Card&) = delete;
  Card& operator=(const Card&) = delete;

 private:
  CardLook how_;
  ImVec2 at_;
  float width_ = 0, was_work_ = 0, was_content_ = 0;
};

// A window on top of all others, for a question or a long task. It is as tall as its content.
struct DialogLook {
  float width = 420;        // At scale 1; never wider than the screen.
  float at = 0.3f, of = 0;  // Aligns the fraction `of` of its height with the fraction `at` of the screen's.
  bool in_front = true;
};
class Dialog {
 public:
  explicit Dialog(const char* id, const DialogLook& how = {});
  ~Dialog();
  Dialog(const Dialog&) = delete;
  Dialog& operator=(const Dialog&) = delete;
};

// A text-only button for secondary actions. Returns true when pressed.
bool quiet_button(std::string_view words, std::string_view tooltip = {});
// A collapsible header. Returns true while open. `note` is drawn muted at the right.
bool fold(std::string_view words, bool& open, std::string_view note = {}, Colour colour = 0);
// A label with a switch at the right end of the line. Returns true when toggled.
bool toggle(std::string_view words, bool& on, std::string_view tooltip = {}, bool mixed = false);

// Status marks: an empty ring, a filling ring, or a disc with a check or a cross.
enum class StateSign : std::uint8_t { open, filling, check, cross };
void draw_sign(ImDrawList& list, ImVec2 centre, StateSign sign, double part = 0);
// Indents the following content to make room for a sign. Returns the sign's centre.
ImVec2 beside_sign();

}  // namespace window
