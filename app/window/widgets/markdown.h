// Lays out and draws Markdown (labs/guide/markdown.h). Links are shown but never opened. The layout
// does not depend on ImGui, so tests can check every word's position; painting just walks the
// result.
#pragma once
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "app/window/widgets/theme.h"
#include "labs/guide/markdown.h"

namespace window {

using guide::Block;
using guide::Span;

// Marks the first mention of each glossary term; the span's `target` holds the term's name.
inline constexpr std::string_view kTerm = "term:";
void mark_glossary_terms(std::vector<Block>& blocks, std::set<std::string>& marked);

// A piece of a line, positioned relative to the top left corner.
struct TextRun {
  Span::Style style{};
  std::string words;
  std::string to;  // A link's or term's target. For code: the whole span, which may wrap.
  float x = 0, y = 0, width = 0;
};
struct TextLayout {
  std::vector<TextRun> pieces;  // In reading order.
  float height = 0;
};
struct TextMetrics {
  std::function<float(std::string_view, Span::Style)> width;
  float line = 20, paragraph = 10, indent = 18;  // Line height, block spacing, list indent.
};
// No piece extends beyond `width`, unless a single character does.
TextLayout lay_out(const std::vector<Block>& blocks, float width, const TextMetrics& measures);

// Draws at the full width of the current region. `color` 0: muted. With `commands`, commands in the
// text are clickable, and the clicked one is returned. Those in `given` (as world::command_text
// writes them) are marked as done.
std::string draw_markdown(std::string_view prose, Color color = 0, bool commands = false,
                          const std::vector<std::string>& given = {});
// A question or an answer, in bold. Its terms can be clicked even if a text above has marked them
// already.
void draw_bold_with_terms(std::string_view text);
// The glossary term clicked in this frame; empty if none.
std::string take_clicked_term();

}  // namespace window
