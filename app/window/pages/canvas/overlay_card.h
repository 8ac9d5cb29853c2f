// A card on top of the sheet. It is a separate region, so it blocks mouse input to the sheet.
#pragma once
#include <string>

#include "app/window/widgets/ui_context.h"

namespace window {

class OverlayCard {
 public:
  // `edge` 0: the theme's line color.
  OverlayCard(const char* id, ImVec2 at, ImVec2 size, Color edge = 0);
  ~OverlayCard();
  OverlayCard(const OverlayCard&) = delete;
  OverlayCard& operator=(const OverlayCard&) = delete;
  // The height needed for the content drawn so far.
  float content_height() const;
};

// A separate column on one side of the sheet. ImGui::EndChild() ends it.
void begin_column(const char* id, ImVec2 at, ImVec2 size);

// An entry of a popup menu. `note` is drawn muted at its right.
bool menu_row(const std::string& label, const std::string& note = "");

}  // namespace window
