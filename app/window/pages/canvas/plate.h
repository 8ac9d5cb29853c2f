// A card on top of the sheet. It is a separate region, so it blocks mouse input to the sheet.
#pragma once
#include "app/window/widgets/look.h"

namespace window {

class Plate {
 public:
  // `edge` 0: the theme's line colour.
  Plate(const char* id, ImVec2 at, ImVec2 size, Colour edge = 0);
  ~Plate();
  Plate(const Plate&) = delete;
  Plate& operator=(const Plate&) = delete;
  // The height needed for the content drawn so far.
  float wanted() const;
};

}  // namespace window
