#include "mechanisms/core/parts.h"

#include <charconv>

namespace core {

std::string part_name(std::string_view word, std::uint64_t number) {
  std::string name(word);
  if (number == 0) return name;
  std::array<char, 21> suffix{' '};
  const char* const end =
      std::to_chars(suffix.data() + 1, suffix.data() + suffix.size(), number).ptr;
  name.append(suffix.data(), static_cast<std::size_t>(end - suffix.data()));
  return name;
}

PartPath split_part_path(std::string_view word, std::string_view path) {
  PartPath at;
  at.inside = path;
  if (word.empty()) return at;
  const std::size_t end = path.find(kInside);
  const std::string_view name = path.substr(0, end);
  at.inside = end == path.npos ? std::string_view() : path.substr(end + kInside.size());
  const std::size_t space = name.rfind(' ');
  at.word = name.substr(0, space);
  if (space == name.npos || at.word != word) return at;
  const std::string_view number = name.substr(space + 1);
  const auto [rest, error] =
      std::from_chars(number.data(), number.data() + number.size(), at.number);
  if (error != std::errc() || rest != number.data() + number.size())
    throw Malformed("invalid part name");
  return at;
}

}  // namespace core
