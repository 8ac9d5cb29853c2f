// Text in which every character knows who typed it. All merge rules share these types.
//
// A character is a byte. Editors never put the cursor inside a UTF-8 sequence, so none is torn.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/ids.h"

namespace editing {

// Names one character for good, wherever it moves.
struct CharId {
  core::NodeId author{};
  std::uint32_t counter{};
  FIELDS(CharId, author, counter)

  CharId operator+(std::size_t offset) const {
    return {author, static_cast<std::uint32_t>(counter + offset)};
  }
  bool operator<(const CharId& other) const {
    return author != other.author ? author < other.author : counter < other.counter;
  }
};
inline constexpr CharId kNoChar{};

struct IdSpan {
  CharId first{};
  std::uint32_t length{};
  FIELDS(IdSpan, first, length)

  bool contains(CharId id) const {
    return id.author == first.author && id.counter - first.counter < length;
  }
};

// Characters with consecutive ids.
struct Piece {
  CharId id{};
  std::string text{};
  FIELDS(Piece, id, text)

  IdSpan ids() const { return {id, static_cast<std::uint32_t>(text.size())}; }
};

// Replaces `erased` characters, from `position` on.
struct Edit {
  std::size_t position{}, erased{};
  Piece inserted{};
};

struct Text {
  std::vector<Piece> pieces{};
  FIELDS(Text, pieces)

  std::string str() const;
  CharId id_at(std::size_t position) const;  // kNoChar beyond the end.
  std::optional<std::size_t> position_of(CharId id) const;
  void apply(const Edit& edit);  // A position beyond the end means the end.
};

}  // namespace editing
