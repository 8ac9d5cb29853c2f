#include "app/window/widgets/markdown.h"

#include <algorithm>
#include <cmath>

#include "app/window/widgets/widgets.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/world/command.h"
#include "labs/text/strings.h"

namespace window {
namespace {

using Style = Span::Style;

constexpr int kMaxListDepth = 4;  // Deeper items are not indented further.

// Splits out glossary terms. A following comma stays with the term so that it cannot start a line.
void split_at_terms(const Span& span, std::set<std::string>& marked, std::vector<Span>& out) {
  static const guide::TermFinder finder(catalog::glossary());
  std::size_t done = 0;
  const auto upto = [&](std::size_t end) {
    if (end > done) out.push_back({span.style, span.text.substr(done, end - done), ""});
    done = end;
  };
  for (const auto& mention : finder.find(span.text)) {
    if (!marked.insert(mention.term->name).second) continue;
    upto(mention.at);
    const std::size_t end =
        std::min(span.text.find(' ', mention.at + mention.length), span.text.size());
    out.push_back({span.style, span.text.substr(mention.at, end - mention.at),
                   std::string(kTerm) + mention.term->name});
    done = end;
  }
  upto(span.text.size());
}

}  // namespace

void mark_glossary_terms(std::vector<Block>& blocks, std::set<std::string>& marked) {
  for (Block& block : blocks) {
    if (block.kind == Block::Kind::heading) continue;
    std::vector<Span> spans;
    for (const Span& span : block.spans)
      if (span.style == Style::code || span.style == Style::link) spans.push_back(span);
      else split_at_terms(span, marked, spans);
    block.spans = std::move(spans);
  }
}

namespace {

// Lays out words in sequence, wrapping when one does not fit.
class LineBreaker {
 public:
  LineBreaker(TextLayout& prose, float left, float width, float y, const TextMetrics& measures)
      : prose_(prose), left_(left), right_(width), x_(left), y_(y), measures_(measures) {}

  // `next`: the text after the span.
  void add_span(const Span& span, std::string_view next) {
    if (span.style == Style::code)
      return add_code(span, next.substr(0, next.find_first_not_of(".,;:)")));
    for (std::string_view rest = span.text; !rest.empty();) {
      const std::size_t blank = rest.find_first_not_of(' ');
      if (blank != 0) space_ = true;
      if (blank == std::string_view::npos) return;
      rest.remove_prefix(blank);
      const std::size_t end = std::min(rest.find(' '), rest.size());
      add_word(span, rest.substr(0, end));
      rest.remove_prefix(end);
    }
  }
  // A line of a code block.
  void add_code_block_line(const Span& line) {
    if (x_ > left_) y_ += measures_.line;
    x_ = left_;
    add_code({Style::code, line.text.substr(0, line.text.find('\n')), ""}, "");
  }
  float bottom() const { return y_ + measures_.line; }

 private:
  // Code is one chip. If it is wider than a line, it breaks between its words and names, or else
  // after an underscore. The punctuation after it must not start a line.
  void add_code(const Span& span, std::string_view punctuation) {
    const float edge = right_;
    right_ -= measures_.width(punctuation, Style::plain);
    for (std::string_view rest = strings::trim(span.text); !rest.empty();) {
      std::size_t end = fitting_prefix(rest, " .=");
      if (end == 0) end = fitting_prefix(rest, "_-/");
      if (end == 0) end = std::min(rest.find(' '), rest.size());
      add_word(span, strings::trim(rest.substr(0, end)));
      rest = strings::trim(rest.substr(end));
      if (!rest.empty()) {
        x_ = left_;
        y_ += measures_.line;
      }
    }
    right_ = edge;
  }
  // The length of the longest beginning of `code` that fits a line, and is all of it or ends with
  // one of `marks`.
  std::size_t fitting_prefix(std::string_view code, std::string_view marks) const {
    for (std::size_t end = code.size(); end > 0; --end) {
      const bool digit_follows =
          end < code.size() && code[end - 1] == '.' && code[end] >= '0' && code[end] <= '9';
      if (end < code.size() && (marks.find(code[end - 1]) == marks.npos || digit_follows)) continue;
      if (measures_.width(strings::trim(code.substr(0, end)), Style::code) <= right_ - left_)
        return end;
    }
    return 0;
  }
  void add_word(const Span& span, std::string_view text) {
    const float wide = measures_.width(text, span.style);
    const float before = space_ && x_ > left_ ? measures_.width(" ", Style::plain) : 0;
    if (x_ + before + wide > right_ && x_ > left_) {
      x_ = left_;
      y_ += measures_.line;
      // An opening bracket goes with the code after it.
      TextRun& last = prose_.pieces.back();
      if (!space_ && last.words == "(" && last.width + wide <= right_ - left_) {
        last.x = x_;
        last.y = y_;
        x_ += last.width;
      }
    } else {
      x_ += before;
    }
    space_ = false;
    if (wide > right_ - left_) return add_long_word(span, text);
    place_piece(span, text, wide);
  }
  // Breaks a word that is wider than a whole line, such as a path.
  void add_long_word(const Span& span, std::string_view text) {
    while (!text.empty()) {
      std::size_t fits = 0;
      for (std::size_t next = 1; next <= text.size(); ++next) {
        if (next < text.size() && (static_cast<unsigned char>(text[next]) & 0xc0u) == 0x80u)
          continue;
        if (fits > 0 && x_ + measures_.width(text.substr(0, next), span.style) > right_) break;
        fits = next;
      }
      place_piece(span, text.substr(0, fits), measures_.width(text.substr(0, fits), span.style));
      text.remove_prefix(fits);
      if (!text.empty()) {
        x_ = left_;
        y_ += measures_.line;
      }
    }
  }
  void place_piece(const Span& span, std::string_view text, float wide) {
    prose_.pieces.push_back({span.style, std::string(text),
                             span.style == Style::code ? span.text : span.target, x_, y_, wide});
    x_ += wide;
  }

  TextLayout& prose_;
  float left_, right_, x_, y_;
  const TextMetrics& measures_;
  bool space_ = false;
};

}  // namespace

TextLayout lay_out(const std::vector<Block>& blocks, float width, const TextMetrics& measures) {
  TextLayout prose;
  float y = 0;
  for (std::size_t i = 0; i < blocks.size(); ++i) {
    const Block& block = blocks[i];
    const bool item = block.kind == Block::Kind::item;
    if (i > 0)
      y += item && blocks[i - 1].kind == Block::Kind::item ? measures.paragraph / 3
                                                           : measures.paragraph;
    float left =
        item ? measures.indent * static_cast<float>(std::min(block.depth, kMaxListDepth) + 1) : 0;
    left = std::min(left, width / 2);
    if (item)
      prose.pieces.push_back({Style::plain, block.mark, "", std::max(0.0f, left - measures.indent),
                              y, measures.width(block.mark, Style::plain)});
    LineBreaker lines(prose, left, width, y, measures);
    for (std::size_t s = 0; s < block.spans.size(); ++s) {
      if (block.kind == Block::Kind::code) lines.add_code_block_line(block.spans[s]);
      else
        lines.add_span(block.spans[s],
                       s + 1 < block.spans.size() ? std::string_view(block.spans[s + 1].text) : "");
    }
    y = lines.bottom();
  }
  prose.height = y;
  return prose;
}

namespace {

ImFont* font_of(Style style) {
  const Fonts& fonts = ui().fonts;
  return style == Style::strong ? fonts.strong : style == Style::code ? fonts.mono : fonts.body;
}

// As the recording writes it; empty for code that is no command, such as a metric's name.
std::string canonical_command_text(const std::string& text) {
  try {
    return world::command_text(world::parse_command(text));
  } catch (const world::BadCommand&) {
    return "";
  }
}

// One line of a command. A command that was run is green, and its last line has a check mark.
bool command_button(const TextRun& piece, ImVec2 at, const ImFont* font, int id, bool done) {
  const ImVec2 least{at.x, at.y - px(2)},
      greatest{at.x + piece.width, at.y + font->FontSize + px(2)};
  ImGui::SetCursorScreenPos(least);
  ImGui::PushID(id);  // It may span lines or appear twice.
  const bool pressed =
      invisible_button(piece.to.c_str(), {greatest.x - least.x, greatest.y - least.y});
  ImGui::PopID();
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const Color color = done ? theme().good : theme().accent;
  if (done) list.AddRectFilled(least, greatest, faded(color, 0.14f), px(4));
  list.AddRect(least, greatest, ImGui::IsItemHovered() ? color : faded(color, 0.6f), px(4));
  if (ImGui::IsItemHovered()) ImGui::SetMouseCursor(ImGuiMouseCursor_Hand);
  if (done && strings::trim(piece.to).ends_with(piece.words)) {
    const ImVec2 corner{greatest.x, least.y};
    list.AddCircleFilled(corner, px(5.5f), color);
    draw_icon(list, Icon::check, corner, px(8), theme().ground);
    add_test_probe("ran:" + piece.to, least, greatest);
  }
  add_test_probe("command:" + piece.to, least, greatest);
  tooltip(done ? "Done. Click to run it again" : "Click to run");
  return pressed;
}

}  // namespace

namespace {

std::string clicked_term;

// Each term is marked only at its first occurrence on the screen.
std::set<std::string>& terms_marked_this_frame() {
  static std::set<std::string> marked;
  static int frame = -1;
  if (std::exchange(frame, ImGui::GetFrameCount()) != ImGui::GetFrameCount()) marked.clear();
  return marked;
}

// A subtle dotted underline, since most readers know most terms.
void draw_glossary_term(ImDrawList& list, const TextRun& piece, ImVec2 at, const ImFont* font,
                        int id) {
  const std::string name = piece.to.substr(kTerm.size());
  const float line = at.y + font->FontSize + px(1);
  ImGui::SetCursorScreenPos(at);
  ImGui::PushID(name.c_str());
  ImGui::PushID(id);  // It may span several words.
  if (invisible_button("term", {piece.width, font->FontSize + px(2)})) clicked_term = name;
  ImGui::PopID();
  ImGui::PopID();
  const bool hovered = ImGui::IsItemHovered();
  if (hovered) ImGui::SetMouseCursor(ImGuiMouseCursor_Hand);
  const Color ink = hovered ? theme().accent : theme().faint;
  for (float x = at.x; x < at.x + piece.width - px(1); x += px(3))
    list.AddRectFilled({x, line}, {x + px(1.2f), line + px(1.2f)}, ink);
  add_test_probe("term:" + name, at, {at.x + piece.width, line});
  if (const guide::Term* const term = guide::find_term(catalog::glossary(), name))
    tooltip(term->name + "\n" + term->text);
}

// `line`: the height of a line. Returns the command that was clicked.
std::string draw_blocks(const std::vector<Block>& blocks, float line, Color color, bool commands,
                        const std::vector<std::string>& given) {
  std::string clicked;
  const Theme& t = theme();
  const Color base = color != 0 ? color : t.muted;
  const float chip = px(4);  // Padding around code, inside its background.
  TextMetrics measures;
  measures.width = [&](std::string_view text, Style style) {
    return text_size(text, font_of(style)).x + (style == Style::code ? 2 * chip : 0);
  };
  measures.line = std::floor(line);
  measures.paragraph = px(10);
  measures.indent = px(16);
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const TextLayout prose = lay_out(blocks, ImGui::GetContentRegionAvail().x, measures);
  ImDrawList& list = *ImGui::GetWindowDrawList();
  for (const TextRun& piece : prose.pieces) {
    ImFont* const font = font_of(piece.style);
    const ImVec2 place{at.x + piece.x,
                       at.y + piece.y + std::floor((measures.line - font->FontSize) / 2)};
    const bool code = piece.style == Style::code;
    if (code)
      list.AddRectFilled({place.x, place.y - px(2)},
                         {place.x + piece.width, place.y + font->FontSize + px(2)}, t.raised,
                         px(4));
    const Color ink = piece.style == Style::plain  ? base
                      : piece.style == Style::link ? t.accent
                                                   : t.text;
    draw_text(list, {place.x + (code ? chip : 0), place.y}, piece.words, ink, font);
    const int id = static_cast<int>(&piece - prose.pieces.data());
    if (const std::string command = code && commands ? canonical_command_text(piece.to) : "";
        !command.empty())
      if (command_button(piece, place, font, id, std::ranges::contains(given, command)))
        clicked = piece.to;
    if (!code && piece.to.starts_with(kTerm)) draw_glossary_term(list, piece, place, font, id);
    if (piece.style != Style::link) continue;
    list.AddLine({place.x, place.y + font->FontSize + 1},
                 {place.x + piece.width, place.y + font->FontSize + 1}, faded(ink, 0.5f));
    const ImVec2 end{place.x + piece.width, place.y + font->FontSize};
    add_test_probe("link:" + piece.to, place, end);
    ImGui::SetCursorScreenPos(place);
    ImGui::Dummy({end.x - place.x, end.y - place.y});
    tooltip(piece.to);
  }
  ImGui::SetCursorScreenPos(at);
  ImGui::Dummy({ImGui::GetContentRegionAvail().x, prose.height});
  return clicked;
}

}  // namespace

std::string take_clicked_term() { return std::exchange(clicked_term, {}); }

std::string draw_markdown(std::string_view text, Color color, bool commands,
                          const std::vector<std::string>& given) {
  auto blocks = guide::read_markdown(text);
  mark_glossary_terms(blocks, terms_marked_this_frame());
  return draw_blocks(blocks, ui().fonts.body->FontSize * 1.5f, color, commands, given);
}

void draw_bold_with_terms(std::string_view text) {
  // As a heading, the text is strong, and a leading `1.` or `-` does not begin a list.
  std::vector<Block> blocks = guide::read_markdown("# " + std::string(text));
  for (Block& block : blocks) {
    block.kind = Block::Kind::paragraph;
    for (Span& span : block.spans)
      if (span.style != Style::code) span.style = Style::strong;
  }
  std::set<std::string> marked;
  mark_glossary_terms(blocks, marked);
  ImGui::PushID(text.data(), text.data() + text.size());
  draw_blocks(blocks, ui().fonts.strong->FontSize + px(3), theme().text, false, {});
  ImGui::PopID();
}

}  // namespace window
