// Lays out and paints a core::Document, with each author's text in a color of its own.
#pragma once
#include <vector>

#include "app/window/widgets/ui_context.h"
#include "mechanisms/core/picture.h"

namespace window {

Color author_color(core::NodeId author);
std::string plain_text_of(const core::Document& document);

class DocumentView {
 public:
  // Draws it at the layout cursor, wrapped to the width of the region.
  static DocumentView draw(const core::Document& document);

  // Both in screen coordinates: the top of the cursor at a position, and the reverse.
  ImVec2 place_of(std::size_t position) const;
  std::size_t position_at(ImVec2 point) const;
  static float line_height();

 private:
  void wrap(std::string_view text, ImVec2 origin, float width);
  void paint(const core::TextRun& run, std::size_t start) const;

  std::vector<ImVec2> places_;  // Of each byte, and of the end.
};

}  // namespace window
