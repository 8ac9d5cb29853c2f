#include "mechanisms/core/containers/sized_value.h"

#include <algorithm>
#include <charconv>

namespace core {
namespace {

constexpr char kOpen = '<';
constexpr std::string_view kClose = "B>";
// Anybody can send a value that looks like a mark, and must not get more for it than a real one.
constexpr std::uint64_t kMaxUnheld = 4'000'000'000;

// What the mark at the front stands for, or 0 if there is none.
std::uint64_t read_mark(std::string_view text) {
  std::uint64_t size = 0;
  const char* const last = text.data() + text.size();
  const auto [end, error] = std::from_chars(text.data() + 1, last, size);
  const bool is_mark = error == std::errc() && std::string_view(end, last).starts_with(kClose);
  return is_mark ? std::min(size, kMaxUnheld) : 0;
}

}  // namespace

std::string padded_value(std::string value, std::uint64_t size) {
  if (size <= kMaxHeldValue) {
    if (value.size() < size) value.resize(size, '-');
    return value;
  }
  const std::uint64_t held = value.size() + size_mark(size).size();
  if (size <= held) return value;
  value += size_mark(size - held);
  if (value.size() < held) value.insert(value.rfind(kOpen), "-");  // The number has a digit less.
  return value;
}

std::uint64_t unheld_size(std::string_view bytes) {
  std::uint64_t size = 0;
  for (std::size_t at = bytes.find(kOpen); at != bytes.npos; at = bytes.find(kOpen, at + 1))
    size += read_mark(bytes.substr(at));
  return size;
}

std::string size_mark(std::uint64_t unheld) {
  return unheld == 0 ? ""
                     : kOpen + std::to_string(std::min(unheld, kMaxUnheld)) + std::string(kClose);
}

std::string_view without_last_mark(std::string_view value) {
  const std::size_t at = value.rfind(kOpen);
  const bool has_mark =
      at != value.npos && value.substr(at) == size_mark(read_mark(value.substr(at)));
  return has_mark ? value.substr(0, at) : value;
}

}  // namespace core
