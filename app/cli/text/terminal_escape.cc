#include "app/cli/text/terminal_escape.h"

#include <cstdint>

#include "labs/text/format.h"

namespace cli {
namespace {

struct CodePoint {
  std::uint32_t code = 0;
  std::size_t bytes = 0;  // 0: the text does not start with valid UTF-8.
};

CodePoint decode_utf8(std::string_view text) {
  const auto byte = [&](std::size_t i) {
    return static_cast<std::uint32_t>(static_cast<unsigned char>(text[i]));
  };
  const std::uint32_t lead = byte(0);
  const std::size_t bytes = lead < 0x80                   ? 1
                            : lead >= 0xc2 && lead < 0xe0 ? 2
                            : lead >= 0xe0 && lead < 0xf0 ? 3
                            : lead >= 0xf0 && lead < 0xf5 ? 4
                                                          : 0;
  if (bytes == 0 || bytes > text.size()) return {};
  std::uint32_t code = bytes == 1 ? lead : lead & (0x7fu >> bytes);
  for (std::size_t i = 1; i < bytes; ++i) {
    if ((byte(i) & 0xc0) != 0x80) return {};
    code = code << 6 | (byte(i) & 0x3f);
  }
  constexpr std::uint32_t kSmallest[] = {0, 0, 0x80, 0x800, 0x10000};
  const bool surrogate = code >= 0xd800 && code < 0xe000;
  if (code < kSmallest[bytes] || code > 0x10ffff || surrogate) return {};
  return {code, bytes};
}

// Characters that a terminal would interpret rather than show: escapes, and marks that change how a
// line reads.
bool is_terminal_control(std::uint32_t code) {
  const bool control =
      (code < 0x20 && code != '\n' && code != '\t') || (code >= 0x7f && code < 0xa0);
  const bool direction = code == 0x61c || code == 0x200e || code == 0x200f ||
                         (code >= 0x2028 && code <= 0x202e) || (code >= 0x2066 && code <= 0x2069);
  return control || direction;
}

}  // namespace

std::string escape_text(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const CodePoint letter = decode_utf8(text);
    const std::size_t bytes = letter.bytes == 0 ? 1 : letter.bytes;
    if (letter.bytes == 0 || is_terminal_control(letter.code)) {
      const unsigned code = letter.bytes == 0 ? static_cast<unsigned char>(text[0]) : letter.code;
      out += code < 0x100 ? "\\x" + strings::format_hex(code, 2)
                          : "\\u" + strings::format_hex(code, 4);
    } else {
      out += text.substr(0, bytes);
    }
    text.remove_prefix(bytes);
  }
  return out;
}

std::string escape_line(std::string_view text) {
  std::string out = escape_text(text);
  for (char& c : out)
    if (c == '\n' || c == '\t') c = ' ';
  return out;
}

}  // namespace cli
