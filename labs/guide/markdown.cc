#include "labs/guide/markdown.h"

#include <md4c.h>

#include <algorithm>
#include <functional>
#include <utility>

#include "labs/text/strings.h"

namespace guide {
namespace {

// For each `]`, md4c 0.4.8 may search through all lines of the paragraph.
constexpr std::size_t kMaxBracketsTimesLines = 500'000'000;
constexpr std::size_t kMaxLinePrefix = 200;  // Bytes of indentation, list marks and quote marks.

// Collects md4c's callbacks into blocks. md4c reports no positions, but the text that it passes
// points into the document.
class MarkdownReader {
 public:
  explicit MarkdownReader(std::string_view document)
      : document_(document), buffer_(document), link_budget_(8 * document.size()) {
    // md4c 0.4.8 may read one byte beyond a last line that has no line end.
    if (!buffer_.ends_with('\n')) buffer_ += '\n';
    for (std::size_t i = 0; i < buffer_.size(); ++i)
      if (buffer_[i] == '\n' || (buffer_[i] == '\r' && buffer_[i + 1] != '\n'))
        line_starts_.push_back(i + 1);
  }

  std::vector<Block> read() {
    MD_PARSER parser{};
    parser.flags = MD_FLAG_NOHTML | MD_FLAG_NOINDENTEDCODEBLOCKS;
    parser.enter_block = callback<&MarkdownReader::enter_block>;
    parser.leave_block = callback<&MarkdownReader::leave_block>;
    parser.enter_span = callback<&MarkdownReader::enter_span>;
    parser.leave_span = callback<&MarkdownReader::leave_span>;
    parser.text = [](MD_TEXTTYPE type, const MD_CHAR* text, MD_SIZE size, void* reader) {
      static_cast<MarkdownReader*>(reader)->add_text(type, {text, size});
      return 0;
    };
    md_parse(buffer_.data(), static_cast<MD_SIZE>(buffer_.size()), &parser, this);
    return std::move(blocks_);
  }

 private:
  using Kind = Block::Kind;
  using Style = Span::Style;

  // A negative result stops md4c.
  template <auto Method, class Type>
  static int callback(Type type, void* detail, void* reader) {
    auto& self = *static_cast<MarkdownReader*>(reader);
    (self.*Method)(type, detail);
    return self.link_bytes_ > self.link_budget_ ? -1 : 0;
  }

  void enter_block(MD_BLOCKTYPE type, const void* detail) {
    // The text of an item in a tight list is not in a paragraph, so any other block ends it.
    if (!block_.spans.empty()) finish_block();
    if (type == MD_BLOCK_UL) item_numbers_.emplace_back();
    if (type == MD_BLOCK_OL)
      item_numbers_.emplace_back(static_cast<const MD_BLOCK_OL_DETAIL*>(detail)->start);
    if (type == MD_BLOCK_H) block_.kind = Kind::heading;
    if (type == MD_BLOCK_LI) {
      std::optional<unsigned>& number = item_numbers_.back();
      block_.kind = Kind::item;
      block_.depth = static_cast<int>(item_numbers_.size()) - 1;
      block_.mark = number ? std::to_string((*number)++) + "." : "\u2022";
    }
    if (type == MD_BLOCK_CODE) {
      const auto& code = *static_cast<const MD_BLOCK_CODE_DETAIL*>(detail);
      block_.kind = Kind::code;
      block_.info = std::string_view(code.info.text, code.info.size);
      fence_.assign(3, code.fence_char);
    }
  }

  void leave_block(MD_BLOCKTYPE type, const void*) {
    if (type == MD_BLOCK_UL || type == MD_BLOCK_OL) item_numbers_.pop_back();
    if (type == MD_BLOCK_H || type == MD_BLOCK_CODE || !block_.spans.empty()) finish_block();
    block_ = {};
  }

  void enter_span(MD_SPANTYPE type, const void* detail) {
    if (type == MD_SPAN_A || type == MD_SPAN_IMG) {
      const auto* const link = static_cast<const MD_SPAN_A_DETAIL*>(detail);
      const auto* const image = static_cast<const MD_SPAN_IMG_DETAIL*>(detail);
      const MD_ATTRIBUTE& target = type == MD_SPAN_A ? link->href : image->src;
      link_bytes_ += target.size + (type == MD_SPAN_A ? link->title : image->title).size;
      target_ = std::string_view(target.text, target.size);
      styles_.push_back(Style::link);
    } else if (style() == Style::link) {
      styles_.push_back(Style::link);
    } else {
      styles_.push_back(type == MD_SPAN_CODE     ? Style::code
                        : type == MD_SPAN_STRONG ? Style::strong
                                                 : Style::emphasis);
    }
  }

  void leave_span(MD_SPANTYPE, const void*) {
    if (!styles_.empty()) styles_.pop_back();
    if (style() != Style::link) target_.clear();
  }

  // The innermost one.
  Style style() const {
    if (!styles_.empty()) return styles_.back();
    return block_.kind == Kind::heading ? Style::strong : Style::plain;
  }

  void add_text(MD_TEXTTYPE type, std::string_view text) {
    std::vector<Span>& spans = block_.spans;
    if (block_.kind == Kind::code) {
      if (spans.empty() || spans.back().text.ends_with('\n'))
        spans.push_back({Style::code, "", ""});
      spans.back().text += text;
      return;
    }
    // Line breaks and replacement characters are not in the buffer.
    if (std::less_equal<>()(buffer_.data(), text.data()) &&
        std::less<>()(text.data(), buffer_.data() + buffer_.size())) {
      last_text_ = static_cast<std::size_t>(text.data() - buffer_.data());
      if (!first_text_) first_text_ = last_text_;
    }
    if (spans.empty() || spans.back().style != style() || spans.back().target != target_)
      spans.push_back({style(), "", target_});
    spans.back().text += type == MD_TEXT_SOFTBR || type == MD_TEXT_BR ? " " : text;
  }

  void finish_block() {
    const bool code = block_.kind == Kind::code;
    // A block without text is at the first occurrence of its mark after the previous block.
    const std::size_t previous_end = line_start(next_line_);
    const std::string_view mark = code                           ? std::string_view(fence_)
                                  : block_.kind == Kind::heading ? "#"
                                                                 : "";
    const std::size_t first = std::max(
        next_line_, line_at(first_text_ ? *first_text_ : buffer_.find(mark, previous_end)));
    next_line_ = std::max(first, first_text_ ? line_at(last_text_) : 0) + 1;
    if (code) {
      next_line_ += block_.spans.size();
      const std::string_view after = source_lines(next_line_, next_line_ + 1);
      block_.closed = after.find(fence_) != after.npos &&
                      after.find_first_not_of(fence_ + " \t>\r\n") == after.npos;
      if (block_.closed) ++next_line_;
    }
    block_.line = static_cast<int>(first) + 1;
    block_.offset = line_start(first);
    block_.source = source_lines(first, next_line_);
    blocks_.push_back(std::exchange(block_, {}));
    first_text_.reset();
  }

  // These count lines from 0. A line beyond the document is empty.
  std::size_t line_at(std::size_t offset) const {
    return static_cast<std::size_t>(std::ranges::upper_bound(line_starts_, offset) -
                                    line_starts_.begin()) -
           1;
  }
  std::size_t line_start(std::size_t line) const {
    return line < line_starts_.size() ? std::min(line_starts_[line], document_.size())
                                      : document_.size();
  }
  std::string_view source_lines(std::size_t begin, std::size_t end) const {
    return document_.substr(line_start(begin), line_start(end) - line_start(begin));
  }

  const std::string_view document_;
  std::string buffer_;  // The document, ending with a newline.
  std::vector<std::size_t> line_starts_{0};
  // Every use of a link reference repeats its target, which would let a hostile document take
  // quadratic time and memory.
  const std::size_t link_budget_;
  std::size_t link_bytes_ = 0;

  std::vector<Block> blocks_;
  std::size_t next_line_ = 0;  // The line after the last of blocks_.
  // The next number of each open list; none for bullets.
  std::vector<std::optional<unsigned>> item_numbers_;

  Block block_;                            // The block being read.
  std::optional<std::size_t> first_text_;  // The offsets of its first and last pieces of text.
  std::size_t last_text_ = 0;
  std::string fence_;
  std::vector<Style> styles_;  // Of the open spans.
  std::string target_;         // Of the open link.
};

}  // namespace

bool is_too_complex(std::string_view document) {
  std::size_t lines = 0;
  for (std::size_t begin = 0; begin < document.size(); ++lines) {
    const std::size_t end = std::min(document.find_first_of("\r\n", begin), document.size());
    const std::string_view line = document.substr(begin, end - begin);
    if (std::min(line.find_first_not_of(" \t>-+*0123456789.)"), line.size()) > kMaxLinePrefix)
      return true;
    begin = end + 1;
  }
  return static_cast<std::size_t>(std::ranges::count(document, ']')) * lines >
         kMaxBracketsTimesLines;
}

std::vector<Block> read_markdown(std::string_view document) {
  if (is_too_complex(document)) return {};
  return MarkdownReader(document).read();
}

std::string plain_text(const Block& block) {
  std::string text;
  for (const Span& span : block.spans) text += span.text;
  return text;
}

std::optional<std::string_view> heading_title(const Block& block, std::string_view prefix) {
  if (block.kind != Block::Kind::heading || !block.source.starts_with(prefix)) return std::nullopt;
  return strings::trim(std::string_view(block.source).substr(prefix.size()), " \t\r\n");
}

bool is_top_level_code(const Block& block) {
  return block.kind == Block::Kind::code && block.source.starts_with("```");
}

}  // namespace guide
