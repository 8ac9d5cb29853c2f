// What the gallery's sections are made of: headings, and clickable tiles in a grid.
#pragma once
#include <string>

#include "app/window/widgets/widgets.h"

namespace window {

struct Tile {
  ImVec2 at, end;
  bool hovered = false, pressed = false;

  // One line, `top` below the upper edge at scale 1. If it is cut, the tooltip has all of it.
  void draw_line(float top, std::string_view words, Color color, ImFont* font = nullptr) const;
  void draw_label(std::string_view title, std::string_view note) const;
  // A bar along the lower edge, once something is done.
  void draw_progress(std::size_t done, std::size_t total) const;
};

// Fills the region's width with equal columns. Sizes are at scale 1.
class TileGrid {
 public:
  TileGrid(float min_width, float height, std::size_t max_columns = 3);
  std::size_t columns() const { return columns_; }
  // Draws the background of the next tile. `id` is also its name for tests.
  Tile add(const std::string& id, bool outlined = false);

 private:
  std::size_t columns_ = 1, count_ = 0;
  ImVec2 size_;
};

void draw_gallery_heading(std::string_view title, std::string_view summary = {});

}  // namespace window
