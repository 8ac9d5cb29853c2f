// Turns keystrokes into edits. A caret sticks to the character before it, so that it keeps its place
// while others type.
#pragma once
#include <string_view>

#include "mechanisms/editing/text.h"

namespace editing {

// Its parts happen in this order. `move` and `erase` count whole UTF-8 sequences.
struct Keystroke {
  std::optional<std::size_t> go_to{};
  std::int64_t move{};
  std::uint32_t erase{};  // Backwards.
  std::string type{};

  bool changes_text() const { return erase > 0 || !type.empty(); }
};

// Reads one of the commands of a core::Document.
std::optional<Keystroke> parse_keystroke(std::string_view command);

class Caret {
 public:
  std::size_t position_in(const Text& text) const;
  // Moves to the end of the edit, which the caller must apply. New characters get ids from `id` on,
  // and are left out if the text would exceed `max_length`.
  Edit press(const Keystroke& key, const Text& text, CharId id, std::size_t max_length);

 private:
  CharId after_{};
  std::size_t fallback_ = std::string::npos;  // Its position if that character is gone.
};

}  // namespace editing
