#include "mechanisms/editing/editor/caret.h"

#include <algorithm>

#include "mechanisms/core/text.h"

namespace editing {
namespace {

bool is_inside_sequence(std::string_view text, std::size_t position) {
  return position > 0 && position < text.size() && (text[position] & 0xc0) == 0x80;
}

// Stops at both ends, and never inside a UTF-8 sequence.
std::size_t move_in(std::string_view text, std::size_t position, std::int64_t steps) {
  position = std::min(position, text.size());
  while (is_inside_sequence(text, position)) --position;
  while (steps < 0 && position > 0)
    if (!is_inside_sequence(text, --position)) ++steps;
  while (steps > 0 && position < text.size())
    if (!is_inside_sequence(text, ++position)) --steps;
  return position;
}

std::string unquote(std::string_view text) {
  if (text.size() < 2 || !text.starts_with('"') || !text.ends_with('"')) return std::string(text);
  std::string plain;
  for (std::size_t i = 1; i + 1 < text.size(); ++i) {
    const bool is_escaped = text[i] == '\\';
    if (is_escaped) ++i;
    plain += is_escaped && text[i] == 'n' ? '\n' : text[i];
  }
  return plain;
}

}  // namespace

std::optional<Keystroke> parse_keystroke(std::string_view command) {
  const std::size_t space = command.find(' ');
  if (space == std::string_view::npos) return std::nullopt;
  const std::string_view verb = command.substr(0, space), argument = command.substr(space + 1);
  std::uint32_t number = 0;
  if (verb == "type") return Keystroke{.type = unquote(argument)};
  if (verb == "erase" && core::parse(argument, number)) return Keystroke{.erase = number};
  if (verb != "cursor") return std::nullopt;
  if (argument == "left") return Keystroke{.move = -1};
  if (argument == "right") return Keystroke{.move = 1};
  if (argument == "end") return Keystroke{.go_to = std::string::npos};
  if (core::parse(argument, number)) return Keystroke{.go_to = number};
  return std::nullopt;
}

std::size_t Caret::position_in(const Text& text) const {
  const std::optional<std::size_t> before = text.position_of(after_);
  return before ? *before + 1 : move_in(text.str(), fallback_, 0);
}

Edit Caret::press(const Keystroke& key, const Text& text, CharId id, std::size_t max_length) {
  const std::string plain = text.str();
  const std::size_t end = move_in(plain, key.go_to.value_or(position_in(text)), key.move);
  const std::size_t begin = move_in(plain, end, -std::int64_t{key.erase});
  Edit edit{.position = begin, .erased = end - begin};
  after_ = begin == 0 ? kNoChar : text.id_at(begin - 1);
  if (!key.type.empty() && plain.size() - edit.erased + key.type.size() <= max_length) {
    edit.inserted = {.id = id, .text = key.type};
    after_ = id + (key.type.size() - 1);
  }
  fallback_ = begin + edit.inserted.text.size();
  return edit;
}

}  // namespace editing
