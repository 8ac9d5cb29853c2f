#include "app/window/panels/editors/document_view.h"

#include <cmath>

#include "app/window/widgets/widgets.h"

namespace window {

Color author_color(core::NodeId author) {
  return theme().series[(author - 1) % theme().series.size()];
}

std::string plain_text_of(const core::Document& document) {
  std::string plain;
  for (const core::TextRun& run : document.runs) plain += run.text;
  return plain;
}

float DocumentView::line_height() { return std::ceil(ui().fonts.mono->FontSize + px(5)); }

DocumentView DocumentView::draw(const core::Document& document) {
  const ImVec2 origin = ImGui::GetCursorScreenPos();
  const float width = ImGui::GetContentRegionAvail().x;
  DocumentView shown;
  shown.wrap(plain_text_of(document), origin, width);
  std::size_t start = 0;
  for (const core::TextRun& run : document.runs) {
    shown.paint(run, start);
    start += run.text.size();
  }
  ImGui::Dummy({width, shown.places_.back().y - origin.y + line_height()});
  return shown;
}

void DocumentView::wrap(std::string_view text, ImVec2 origin, float width) {
  const float cell = text_size("m", ui().fonts.mono).x;
  ImVec2 at = origin;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (const bool continues_sequence = i > 0 && (text[i] & 0xc0) == 0x80; continues_sequence) {
      places_.push_back(places_.back());
      continue;
    }
    const std::size_t unbroken =
        i > 0 && text[i - 1] == ' ' ? std::min(text.find_first_of(" \n", i), text.size()) - i : 1;
    if (at.x > origin.x && at.x + cell * static_cast<float>(unbroken) > origin.x + width)
      at = {origin.x, at.y + line_height()};
    places_.push_back(at);
    at = text[i] == '\n' ? ImVec2{origin.x, at.y + line_height()} : ImVec2{at.x + cell, at.y};
  }
  places_.push_back(at);
}

void DocumentView::paint(const core::TextRun& run, std::size_t start) const {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const Color ink = author_color(run.author);
  for (std::size_t begin = 0, end = 0; begin < run.text.size(); begin = end) {
    const ImVec2 at = places_[start + begin];
    while (end < run.text.size() && places_[start + end].y == at.y) ++end;
    const std::string_view line = std::string_view(run.text).substr(begin, end - begin);
    const ImVec2 corner{at.x + text_size(line, ui().fonts.mono).x, at.y + line_height()};
    if (!ImGui::IsRectVisible(at, corner)) continue;
    if (run.unshared) list.AddRectFilled(at, corner, faded(ink, 0.22f), px(3));
    draw_text(list, {at.x, at.y + px(2)}, line, ink, ui().fonts.mono);
  }
}

ImVec2 DocumentView::place_of(std::size_t position) const {
  return places_[std::min(position, places_.size() - 1)];
}

std::size_t DocumentView::position_at(ImVec2 point) const {
  if (point.y >= places_.back().y + line_height()) return places_.size() - 1;
  const auto nearest = std::ranges::min_element(places_, {}, [&](ImVec2 place) {
    return std::pair{std::abs(place.y + line_height() / 2 - point.y), std::abs(place.x - point.x)};
  });
  return static_cast<std::size_t>(nearest - places_.begin());
}

}  // namespace window
