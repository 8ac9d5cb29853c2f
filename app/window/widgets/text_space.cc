#include "app/window/widgets/text_space.h"

#include <utility>

#include "app/window/widgets/widgets.h"

namespace window {
namespace {

TextSpace* innermost_text_space = nullptr;

}  // namespace

TextSpace::TextSpace(ImDrawList& list)
    : list_(list), outer_(std::exchange(innermost_text_space, this)) {}

TextSpace::~TextSpace() {
  for (const Caption& waiting : captions_) {
    const ImVec2 at = waiting.at, size = text_size(waiting.text, waiting.font);
    if (is_free(at, {at.x + size.x, at.y + size.y}))
      draw_text(list_, at, waiting.text, waiting.color, waiting.font);
  }
  innermost_text_space = outer_;
}

void TextSpace::take(ImVec2 least, ImVec2 greatest) {
  if (innermost_text_space != nullptr && greatest.x > least.x)
    innermost_text_space->taken_.emplace_back(least, greatest);
}

bool TextSpace::is_free(ImVec2 least, ImVec2 greatest) {
  if (innermost_text_space == nullptr) return true;
  const float leading = px(3);  // Lines may be closer than their boxes are tall.
  return std::ranges::none_of(innermost_text_space->taken_, [&](const auto& box) {
    return least.x < box.second.x && box.first.x < greatest.x && least.y + leading < box.second.y &&
           box.first.y + leading < greatest.y;
  });
}

void TextSpace::caption(ImDrawList& list, ImVec2 at, std::string_view text, Color color,
                        ImFont* font, float align) {
  if (innermost_text_space == nullptr) return draw_text(list, at, text, color, font, align);
  at.x -= text_size(text, font).x * align;
  innermost_text_space->captions_.push_back({at, std::string(text), color, font});
}

}  // namespace window
