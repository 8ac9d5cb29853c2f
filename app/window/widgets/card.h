// A rounded frame around a group of widgets, and a few small widgets used inside it. Panels use it
// for related content: questions, labs, groups of settings, verdicts.
#pragma once
#include <string_view>

#include "app/window/widgets/ui_context.h"

namespace window {

struct CardStyle {
  Color ground = 0;    // 0: sunken.
  Color edge = 0;      // 0: the theme's line color.
  float padding = 14;  // At scale 1.
};

// Frames everything drawn during its lifetime. The frame is as wide as the region and as tall as
// its content.
class Card {
 public:
  explicit Card(const CardStyle& how = {});
  ~Card();
  Card(const Card&) = delete;
  Card& operator=(const Card&) = delete;

 private:
  CardStyle how_;
  ImVec2 at_;
  float width_ = 0, was_work_ = 0, was_content_ = 0;
};

// A window on top of all others, for a question or a long task. It is as tall as its content.
struct DialogStyle {
  float width = 420;  // At scale 1; never wider than the screen.
  // Aligns the fraction `of` of its height with the fraction `at` of the screen's.
  float at = 0.3f, of = 0;
  bool in_front = true;
};
class Dialog {
 public:
  explicit Dialog(const char* id, const DialogStyle& how = {});
  ~Dialog();
  Dialog(const Dialog&) = delete;
  Dialog& operator=(const Dialog&) = delete;
};

// A text-only button for secondary actions. Returns true when pressed.
bool flat_button(std::string_view label, std::string_view tooltip = {});
// A collapsible header. Returns true while open. `note` is drawn muted at the right.
bool collapsible_header(std::string_view label, bool& open, std::string_view note = {},
                        Color color = 0);
// A label with a switch at the right end of the line. Returns true when toggled.
bool toggle(std::string_view label, bool& on, std::string_view tooltip = {}, bool mixed = false);

// Status marks: an empty ring, a filling ring, or a disc with a check or a cross.
enum class StatusIcon : std::uint8_t { open, filling, check, cross };
void draw_status_icon(ImDrawList& list, ImVec2 center, StatusIcon sign, double part = 0);
// Indents the following content to make room for a sign. Returns the sign's center.
ImVec2 indent_for_icon();

}  // namespace window
