#include "mechanisms/core/step.h"

#include <algorithm>

#include "mechanisms/core/key_fact.h"

namespace core {

void Step::report(bool proposed, std::string_view key, std::string_view value, std::uint64_t index) {
  constexpr std::size_t kMaxValue = 256;
  KeyFact fact{.proposed = proposed,
               .key = std::string(key),
               .value = std::string(value.substr(value.size() - std::min(value.size(), kMaxValue)))};
  if (value.size() > kMaxValue) fact.value.insert(0, "...");
  const auto begin = static_cast<std::uint32_t>(bytes.size());
  encode(fact, bytes);
  facts.push_back({.part = part_, .index = index, .begin = begin, .end = static_cast<std::uint32_t>(bytes.size())});
}

std::uint32_t Step::enter(std::string_view part) {
  if (part.empty()) return part_;
  std::string path(part_name(part_));
  if (!path.empty()) path += kInside;
  path += part;
  const std::uint32_t before = part_;
  const auto known = std::find(parts.begin(), parts.end(), path);
  part_ = static_cast<std::uint32_t>(known - parts.begin()) + 1;
  if (known == parts.end()) parts.push_back(std::move(path));
  return before;
}

}  // namespace core
