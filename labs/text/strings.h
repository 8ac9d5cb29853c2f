// Case, trimming, splitting and joining. Only ASCII letters change case, whatever the locale.
#pragma once
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace strings {

constexpr char to_lower(char c) {
  return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
}
std::string to_lower(std::string_view text);
// Changes only the first letter.
std::string capitalize(std::string text);

// The result points into `text`.
std::string_view trim(std::string_view text, std::string_view blanks = " \t\r");
// If `text` is longer than `max_bytes`, cuts it there, or earlier to keep a UTF-8 character whole,
// and appends `suffix`.
std::string truncate(std::string_view text, std::size_t max_bytes,
                     std::string_view suffix = "\u2026");
// `from` must not be empty. Replacements are not searched again.
std::string replace_all(std::string text, std::string_view from, std::string_view to);

// n separators give n + 1 parts. The parts point into `text`; split<std::string> copies them.
template <class String = std::string_view>
std::vector<String> split(std::string_view text, char separator) {
  std::vector<String> parts;
  for (std::size_t end = text.find(separator); end != std::string_view::npos;
       end = text.find(separator)) {
    parts.emplace_back(text.substr(0, end));
    text.remove_prefix(end + 1);
  }
  parts.emplace_back(text);
  return parts;
}

// The same without the empty parts. For words that may be quoted, use core::split_words.
template <class String = std::string_view>
std::vector<String> split_nonempty(std::string_view text, char separator) {
  std::vector<String> parts = split<String>(text, separator);
  std::erase(parts, std::string_view());
  return parts;
}

template <class Range>
std::string join(const Range& parts, std::string_view separator) {
  std::string out;
  std::string_view before;
  for (const auto& part : parts) {
    out += before;
    out += part;
    before = separator;
  }
  return out;
}

// "a, b and c"
std::string join_list(const std::vector<std::string>& parts, std::string_view conjunction = "and");

}  // namespace strings
