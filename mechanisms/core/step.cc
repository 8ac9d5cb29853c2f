#include "mechanisms/core/step.h"

#include <algorithm>

#include "mechanisms/core/key_fact.h"

namespace core {
namespace {

std::string tail_of(std::string_view value) {
  constexpr std::size_t kMaxValue = 256;
  if (value.size() <= kMaxValue) return std::string(value);
  return "..." + std::string(value.substr(value.size() - kMaxValue));
}

}  // namespace

void Step::record_key_fact(bool proposed, std::string_view key, std::string_view value,
                           std::uint64_t index) {
  const std::size_t begin = bytes.size();
  if (key.size() < 0x80 && value.size() < 0x80) {
    // What encode() would write, without copying the strings first: every replica reports every
    // write.
    bytes.resize(begin + 3 + key.size() + value.size());
    std::uint8_t* out = bytes.data() + begin;
    *out++ = proposed;
    for (const std::string_view field : {key, value}) {
      *out++ = static_cast<std::uint8_t>(field.size());
      for (const char c : field) *out++ = static_cast<std::uint8_t>(c);
    }
  } else {
    encode(KeyFact{.proposed = proposed, .key = std::string(key), .value = tail_of(value)}, bytes);
  }
  facts.push_back({.part = part_,
                   .index = index,
                   .begin = static_cast<std::uint32_t>(begin),
                   .end = static_cast<std::uint32_t>(bytes.size())});
}

std::uint32_t Step::enter_part(std::string_view part) {
  if (part.empty()) return part_;
  std::string path(part_name(part_));
  if (!path.empty()) path += kInside;
  path += part;
  const std::uint32_t before = part_;
  const auto existing = std::find(parts.begin(), parts.end(), path);
  part_ = static_cast<std::uint32_t>(existing - parts.begin()) + 1;
  if (existing == parts.end()) parts.push_back(std::move(path));
  return before;
}

}  // namespace core
