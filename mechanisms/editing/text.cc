#include "mechanisms/editing/text.h"

namespace editing {
namespace {

// Makes a piece begin at this position, and returns its index.
std::size_t split_pieces(std::vector<Piece>& pieces, std::size_t position) {
  std::size_t i = 0;
  for (; i < pieces.size() && position >= pieces[i].text.size(); ++i)
    position -= pieces[i].text.size();
  if (i == pieces.size() || position == 0) return i;
  Piece tail{.id = pieces[i].id + position, .text = pieces[i].text.substr(position)};
  pieces[i].text.resize(position);
  pieces.insert(pieces.begin() + i + 1, std::move(tail));
  return i + 1;
}

}  // namespace

std::string Text::str() const {
  std::string all;
  for (const Piece& piece : pieces) all += piece.text;
  return all;
}

CharId Text::id_at(std::size_t position) const {
  for (const Piece& piece : pieces) {
    if (position < piece.text.size()) return piece.id + position;
    position -= piece.text.size();
  }
  return kNoChar;
}

std::optional<std::size_t> Text::position_of(CharId id) const {
  std::size_t start = 0;
  for (const Piece& piece : pieces) {
    if (piece.ids().contains(id)) return start + (id.counter - piece.id.counter);
    start += piece.text.size();
  }
  return std::nullopt;
}

void Text::apply(const Edit& edit) {
  const std::size_t first = split_pieces(pieces, edit.position);
  const std::size_t end = split_pieces(pieces, edit.position + edit.erased);
  pieces.erase(pieces.begin() + first, pieces.begin() + end);
  if (edit.inserted.text.empty()) return;
  Piece* const before = first > 0 ? &pieces[first - 1] : nullptr;
  if (before != nullptr && before->id + before->text.size() == edit.inserted.id)
    before->text += edit.inserted.text;
  else pieces.insert(pieces.begin() + first, edit.inserted);
}

}  // namespace editing
