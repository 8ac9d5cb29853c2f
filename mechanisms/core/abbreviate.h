// Quotes untrusted text in our own messages, keeping it short and on one line.
#pragma once
#include <algorithm>
#include <string>
#include <string_view>

namespace core {

// Truncates to about `most` bytes, with `..` in place of the rest.
inline std::string abbreviate(std::string_view words, std::size_t most = 60) {
  std::size_t end = std::min(words.size(), most);
  // Do not split a UTF-8 character.
  while (end < words.size() && end > 0 && (words[end] & 0xc0) == 0x80) --end;
  std::string out(words.substr(0, end));
  for (char& c : out)
    if (static_cast<unsigned char>(c) < ' ') c = ' ';
  return out + (end < words.size() ? ".." : "");
}

}  // namespace core
