#include "mechanisms/partitioning/point.h"

#include "mechanisms/core/check.h"

namespace partitioning {
namespace {

constexpr std::size_t kSlotLetters = 4, kPositionLetters = 16;

std::string encode_prefix(std::uint64_t number, std::size_t letters, std::string_view key = {}) {
  std::string text(letters + key.size(), '0');
  key.copy(text.data() + letters, key.size());
  for (std::size_t i = letters; i > 0; --i, number >>= 4)
    text[i - 1] = "0123456789abcdef"[number & 15];
  return text;
}

std::size_t prefix_length(KeyOrder order) {
  switch (order) {
    case KeyOrder::key:
      return 0;
    case KeyOrder::slot:
      return kSlotLetters;
    case KeyOrder::hash:
      return kPositionLetters;
  }
  return 0;
}

}  // namespace

std::string first_point(Slot slot) { return encode_prefix(slot, kSlotLetters); }
std::string first_point(Position position) { return encode_prefix(position, kPositionLetters); }

std::string point_of(KeyOrder order, std::string_view key) {
  switch (order) {
    case KeyOrder::key:
      break;
    case KeyOrder::slot:
      return encode_prefix(slot_of(key), kSlotLetters, key);
    case KeyOrder::hash:
      return encode_prefix(position_of(key), kPositionLetters, key);
  }
  return std::string(key);
}

std::string_view key_of(KeyOrder order, std::string_view point) {
  const std::size_t letters = prefix_length(order);
  return point.substr(point.size() < letters ? point.size() : letters);
}

std::string align_split_point(KeyOrder order, std::string_view point) {
  return std::string(order == KeyOrder::slot ? point.substr(0, kSlotLetters) : point);
}

std::size_t modulo_bucket(Position position, std::size_t n) {
  CHECK(n > 0);
  return static_cast<std::size_t>(position % n);
}

}  // namespace partitioning
