// Quotes untrusted text in our own messages, keeping it short and on one line.
#pragma once
#include <algorithm>
#include <string>
#include <string_view>

namespace core {

// Truncates to about `most` bytes, with `..` in place of the rest.
inline std::string abbreviate(std::string_view text, std::size_t most = 60) {
  std::size_t end = std::min(text.size(), most);
  // Do not split a UTF-8 character.
  while (end < text.size() && end > 0 && (text[end] & 0xc0) == 0x80) --end;
  std::string out(text.substr(0, end));
  for (char& c : out)
    if (static_cast<unsigned char>(c) < ' ') c = ' ';
  return out + (end < text.size() ? ".." : "");
}

}  // namespace core
