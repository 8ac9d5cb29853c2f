// The Markdown reader of lab files, the glossary and the window: CommonMark without HTML and
// indented code, parsed by md4c. A document is a flat list of blocks, each with its place in the
// source.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace guide {

struct Span {
  enum class Style : std::uint8_t { plain, strong, emphasis, code, link } style{};
  std::string text;
  std::string target;  // For links.
};

struct Block {
  enum class Kind : std::uint8_t { paragraph, item, heading, code } kind{};
  std::vector<Span> spans;  // A heading's are strong. Code has one per line.
  int depth = 0;            // For list items: the number of enclosing items.
  std::string mark;         // For list items: a bullet, or `2.`
  std::string info;         // For code: the text after the opening fence.
  bool closed = true;       // For code: false if it has no closing fence.
  int line = 0;             // Its first line, counted from 1.
  std::size_t offset = 0;   // Where that line begins in the document.
  std::string source;       // Its lines as written, with fences and line ends.
};

// Whether it has tens of thousands of brackets and lines, or a hundred levels of nesting, for which
// md4c takes quadratic time.
bool is_too_complex(std::string_view document);

// Never fails: markup that is not closed is text. It returns nothing for a document that is too
// complex, and stops early if link references would inflate it.
std::vector<Block> read_markdown(std::string_view document);

// A block's text without markup. Each line of code ends with a newline.
std::string plain_text(const Block& block);

// The title as written, if the block is a heading that begins with `prefix`, such as "## ".
std::optional<std::string_view> heading_title(const Block& block, std::string_view prefix);

// Whether the block is code whose fence is made of backticks and is not indented. Only such blocks
// have a meaning in a lab file.
bool is_top_level_code(const Block& block);

}  // namespace guide
