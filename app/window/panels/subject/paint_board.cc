#include "app/window/panels/subject/paint_board.h"

#include <algorithm>
#include <cmath>
#include <span>

#include "app/window/panels/topology/paint/paint.h"
#include "app/window/widgets/widgets.h"

namespace window {
namespace {

using subject::Tone;

constexpr float kBoardHeading = 42, kColumnHeading = 18;
constexpr float kMinRow = 18, kUsualRow = 44, kMaxRow = 60;
constexpr float kTwoLines = 30;  // The height that a text and its caption need.

Color color_of_tone(Tone tone) {
  const Theme& t = theme();
  return std::array{
      t.muted, t.muted, t.accent, t.good, t.warn, t.bad}[static_cast<std::size_t>(tone)];
}

bool is_under_mouse(const Box& box) {
  return ImGui::IsWindowHovered() && box.contains(to_point(ImGui::GetMousePos()));
}

// Centered, and left out where too little of it would fit.
void paint_centered(Point center, float width, const std::string& text, Color color, ImFont* font) {
  if (text_size(text, font).x > width) font = ui().fonts.small;
  const ImVec2 size = text_size(text, font);
  if (text.empty() || (size.x > width && width < px(44))) return;
  draw_text(*ImGui::GetWindowDrawList(), {center.x, std::round(center.y - size.y / 2)},
            ellipsize_to_width(text, width, font), color, font, 0.5f);
}

void paint_tile(const subject::Tile& tile, const Box& box, const subject::Row& row) {
  const Theme& t = theme();
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const ImVec2 least = to_imvec(box.least), greatest = to_imvec(box.greatest);
  if (!tile.tooltip.empty() && is_under_mouse(box))
    ImGui::SetTooltip("%s", truncate_for_tooltip(tile.tooltip).c_str());
  if (tile.tone == Tone::blank)
    return paint_centered(box.center(), box.width(), "\u00b7", t.faint, ui().fonts.small);
  const Tone tone = row.is_down ? Tone::plain : tile.tone;
  const Color edge =
      tone == Tone::plain ? faded(t.strong_line, row.is_down ? 0.3f : 0.7f) : color_of_tone(tone);
  const bool is_filled = tone == Tone::strong;
  const float rounding = std::min(px(6), box.width() / 4);
  list.AddRectFilled(least, greatest,
                     faded(edge, is_filled           ? 1
                                 : tone == Tone::bad ? 0.2f
                                                     : 0.08f),
                     rounding);
  list.AddRect(least, greatest, edge, rounding, 0, px(tone == Tone::plain ? 1 : 1.6f));
  const Color ink = is_filled ? t.on_accent : row.is_down ? t.muted : t.text;
  const bool has_both =
      !tile.text.empty() && !tile.caption.empty() && box.height() >= px(kTwoLines);
  const Point shift{0, has_both ? px(7) : 0};
  const float width = box.width() - px(4);
  paint_centered(box.center() - shift, width, tile.text, ink,
                 box.height() < px(20) ? ui().fonts.small : ui().fonts.strong);
  if (has_both || tile.text.empty())
    paint_centered(box.center() + shift, width, tile.caption, tone == Tone::plain ? t.muted : ink,
                   ui().fonts.small);
  if (ui().probes != nullptr)
    add_test_probe("tile:" + row.name + ":" + tile.tooltip, least, greatest);
}

// A row with fewer tiles than the board has columns spreads them over its width.
void paint_grid_tiles(const subject::Row& row, const Box& box) {
  const float step = box.width() / static_cast<float>(std::max<std::size_t>(row.tiles.size(), 1));
  const float margin = std::min(px(3), step / 10);
  float x = box.least.x;
  for (const subject::Tile& tile : row.tiles) {
    paint_tile(tile, {{x + margin, box.least.y}, {x + step - margin, box.greatest.y}}, row);
    x += step;
  }
}

void paint_queued_tiles(const subject::Row& row, const Box& box) {
  float x = box.least.x;
  std::size_t left = row.tiles.size();
  for (const subject::Tile& tile : row.tiles) {
    const float width = std::max(px(50), text_size(tile.text, ui().fonts.strong).x + px(16));
    if (x + width + (left > 1 ? px(32) : 0) > box.greatest.x)
      return paint_centered({x + px(14), box.center().y}, px(32), "+" + std::to_string(left),
                            theme().muted, ui().fonts.small);
    paint_tile(tile, {{x, box.least.y}, {x + width, box.greatest.y}}, row);
    x += width + px(5);
    --left;
  }
}

// Labels go above the bars or below them, wherever there is room.
void paint_bars(const subject::Row& row, const Box& box) {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const auto x_of = [&](double at) {
    return box.least.x + box.width() * static_cast<float>(std::clamp(at, 0.0, 1.0));
  };
  const float line = px(14), half = row.marks.empty() ? box.height() / 4 : px(4);
  const bool has_two_lanes = box.height() >= 2 * (line + half);
  const float y =
      has_two_lanes || row.marks.empty() ? box.center().y : box.greatest.y - half - px(2);
  for (const subject::Bar& bar : row.bars)
    list.AddRectFilled({x_of(bar.from), y - half},
                       {std::max(x_of(bar.to), x_of(bar.from) + px(2)), y + half},
                       faded(color_of_tone(bar.tone), row.is_down               ? 0.25f
                                                      : bar.tone == Tone::plain ? 0.5f
                                                                                : 0.9f));
  std::vector<Box> labels;
  for (const subject::Mark& mark : row.marks) {
    const float x = x_of(mark.at), width = text_size(mark.label, ui().fonts.small).x;
    const Color ink = row.is_down ? theme().muted : color_of_tone(mark.tone);
    list.AddRectFilled({x - px(1), y - half - px(2)}, {x + px(1), y + half + px(2)},
                       mark.tone == Tone::plain ? theme().text : ink);
    const float left = safe_clamp(x - width / 2, box.least.x, box.greatest.x - width);
    for (const float top : {y - half - line - px(2), y + half + px(1)}) {
      const Box label{{left - px(4), top}, {left + width + px(4), top + line}};
      if (mark.label.empty() || width > box.width() || (top > y && !has_two_lanes) ||
          std::ranges::any_of(labels, [&](const Box& other) { return overlap(label, other); }))
        continue;
      draw_text(list, {left, top}, mark.label, ink, ui().fonts.small);
      labels.push_back(label);
      break;
    }
  }
}

void paint_row_text(const subject::Row& row, const Box& box) {
  if (row.text.empty()) return;
  ImDrawList& list = *ImGui::GetWindowDrawList();
  ImFont* const small = ui().fonts.small;
  const bool has_both = box.height() >= px(kTwoLines);
  const float y = std::round(box.center().y);
  draw_text(list, {box.least.x, y - px(has_both ? 16 : 8)},
            ellipsize_to_width(row.text, box.width()), theme().text);
  if (has_both)
    draw_text(list, {box.least.x, y + px(1)}, ellipsize_to_width(row.caption, box.width(), small),
              theme().muted, small);
  if (is_under_mouse(box))
    ImGui::SetTooltip("%s", truncate_for_tooltip(row.text + "\n" + row.caption).c_str());
}

void paint_row_card(const subject::Row& row, const Box& box, float name_width) {
  const Theme& t = theme();
  ImDrawList& list = *ImGui::GetWindowDrawList();
  list.AddRectFilled(to_imvec(box.least), to_imvec(box.greatest), t.ground, px(8));
  list.AddRect(to_imvec(box.least), to_imvec(box.greatest), row.tone == Tone::bad ? t.bad : t.line,
               px(8));
  add_test_probe("row:" + row.name, to_imvec(box.least), to_imvec(box.greatest));
  const bool is_stacked = !row.note.empty() && box.height() >= px(kTwoLines);
  const float x = box.least.x + px(12), y = std::round(box.center().y), room = name_width - px(16);
  ImFont *const strong = ui().fonts.strong, *const small = ui().fonts.small;
  draw_text(list, {x, y - px(is_stacked ? 16 : 8)}, ellipsize_to_width(row.name, room, strong),
            t.text, strong);
  const float indent = is_stacked ? 0 : text_size(row.name, strong).x + px(6);
  if (text_size(row.note, small).x <= room - indent)
    draw_text(list, {x + indent, y - px(is_stacked ? -1 : 6)}, row.note, color_of_tone(row.tone),
              small);
}

// Returns their height.
float paint_column_headings(const std::vector<subject::Tile>& columns, Point at, float width) {
  if (columns.empty()) return 0;
  const float step = width / static_cast<float>(columns.size());
  const std::size_t every = step < px(18) ? 5 : 1;
  const float room = step * static_cast<float>(every) - px(2);
  bool has_captions = false;
  for (std::size_t i = every - 1; i < columns.size(); i += every) {
    const Point center = at + Point{step * (static_cast<float>(i) + 0.5f), px(7)};
    paint_centered(center, room, columns[i].text, color_of_tone(columns[i].tone), ui().fonts.small);
    paint_centered(center + Point{0, px(15)}, room, columns[i].caption, theme().muted,
                   ui().fonts.small);
    has_captions |= !columns[i].caption.empty();
  }
  return px(has_captions ? kColumnHeading + 15 : kColumnHeading);
}

void paint_board_heading(const subject::Board& board, const std::string& title, const Box& place) {
  ImGui::SetCursorScreenPos(to_imvec(place.least));
  fitted_text(title, place.width(), theme().text, ui().fonts.strong);
  add_test_probe("board:" + title, to_imvec(place.least), to_imvec(place.greatest));
  ImGui::SetCursorScreenPos({place.least.x, place.least.y + px(19)});
  fitted_text(board.summary, place.width(), color_of_tone(board.tone),
              text_size(board.summary).x > place.width() ? ui().fonts.small : nullptr);
}

}  // namespace

float board_height(std::size_t rows) {
  return px(kBoardHeading + kColumnHeading + kUsualRow * static_cast<float>(rows));
}

core::NodeId paint_board(const subject::Board& board, const std::string& title, const Box& place,
                         std::size_t usual_rows) {
  paint_board_heading(board, title, place);
  float name_width = px(84);
  for (const subject::Row& row : board.rows)
    name_width = std::max(name_width, text_size(row.name, ui().fonts.strong).x + px(48));
  name_width = std::min(name_width, place.width() * 0.4f);
  const float left = place.least.x + name_width, right = place.greatest.x - px(8);
  float y = place.least.y + px(kBoardHeading);
  y += paint_column_headings(board.columns, {left, y}, right - left);
  const float room = std::max(0.0f, place.greatest.y - y);
  const auto count = static_cast<float>(std::max({board.rows.size(), usual_rows, std::size_t{1}}));
  const float step = std::floor(std::clamp(room / count, px(kMinRow), px(kMaxRow)));
  const float space = std::floor(step / 12);
  const auto fitting = static_cast<std::size_t>(room / step);
  const std::size_t shown =
      fitting >= board.rows.size() ? board.rows.size() : std::max<std::size_t>(fitting, 1) - 1;
  core::NodeId hovered = core::kNobody;
  for (const subject::Row& row : std::span(board.rows).first(shown)) {
    const Box card{{place.least.x, y}, {place.greatest.x, y + step - space}};
    const Box tiles{{left, y + space}, {right, card.greatest.y - space}};
    paint_row_card(row, card, name_width);
    if (board.columns.empty()) paint_queued_tiles(row, tiles);
    else paint_grid_tiles(row, tiles);
    paint_bars(row, {{left, y}, {right - px(4), card.greatest.y}});
    paint_row_text(row, {{left, y}, {right, card.greatest.y}});
    if (is_under_mouse(card)) hovered = row.node;
    y += step;
  }
  if (shown < board.rows.size() && fitting > 0)
    paint_centered({place.center().x, y + step / 2}, place.width(),
                   "and " + std::to_string(board.rows.size() - shown) + " more", theme().muted,
                   ui().fonts.small);
  return hovered;
}

}  // namespace window
