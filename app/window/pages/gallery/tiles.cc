#include "app/window/pages/gallery/tiles.h"

#include <algorithm>
#include <cmath>

namespace window {
namespace {

constexpr float kTileGap = 14, kTilePadding = 18;

}  // namespace

void Tile::draw_line(float top, std::string_view words, Color color, ImFont* font) const {
  const std::string shown = ellipsize_to_width(words, end.x - at.x - px(2 * kTilePadding), font);
  draw_text(*ImGui::GetWindowDrawList(), {at.x + px(kTilePadding), at.y + px(top)}, shown, color,
            font);
  if (shown != words) tooltip(words);
}

void Tile::draw_label(std::string_view title, std::string_view note) const {
  draw_line(14, title, theme().text, ui().fonts.strong);
  draw_line(35, note, theme().muted, ui().fonts.small);
}

void Tile::draw_progress(std::size_t done, std::size_t total) const {
  if (done == 0) return;
  const ImVec2 from{at.x + px(kTilePadding), end.y - px(13)};
  const float width = end.x - px(kTilePadding) - from.x;
  const float part = static_cast<float>(done) / static_cast<float>(total);
  ImDrawList& list = *ImGui::GetWindowDrawList();
  list.AddRectFilled(from, {from.x + width, from.y + px(4)}, theme().hovered, px(2));
  list.AddRectFilled(from, {from.x + width * part, from.y + px(4)},
                     done == total ? theme().good : theme().accent, px(2));
}

TileGrid::TileGrid(float min_width, float height, std::size_t max_columns) {
  const float room = ImGui::GetContentRegionAvail().x + px(kTileGap);
  const float fitting = std::max(1.0f, room / px(min_width + kTileGap));
  columns_ = std::min(static_cast<std::size_t>(fitting), max_columns);
  size_ = {std::floor(room / static_cast<float>(columns_) - px(kTileGap)), px(height)};
}

Tile TileGrid::add(const std::string& id, bool outlined) {
  if (count_++ % columns_ > 0) ImGui::SameLine(0, px(kTileGap));
  Tile tile;
  ImGui::PushStyleVar(ImGuiStyleVar_ItemSpacing, px(0, kTileGap));
  tile.pressed = invisible_button(id.c_str(), size_);
  ImGui::PopStyleVar();
  tile.hovered = ImGui::IsItemHovered();
  tile.at = ImGui::GetItemRectMin();
  tile.end = ImGui::GetItemRectMax();
  if (tile.hovered) ImGui::SetMouseCursor(ImGuiMouseCursor_Hand);
  ImDrawList& list = *ImGui::GetWindowDrawList();
  list.AddRectFilled(tile.at, tile.end, faded(theme().raised, tile.hovered ? 1 : 0.5f), px(10));
  list.AddRect(tile.at, tile.end, outlined ? theme().accent : faded(theme().line, 0.6f), px(10));
  add_test_probe(id, tile.at, tile.end);
  return tile;
}

void draw_gallery_heading(std::string_view title, std::string_view summary) {
  gap(8);
  paragraph(title, theme().text, ui().fonts.title);
  if (!summary.empty()) paragraph(summary, theme().muted);
  gap(8);
}

}  // namespace window
