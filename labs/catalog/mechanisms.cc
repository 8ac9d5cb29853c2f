#include "labs/catalog/mechanisms.h"

#include <algorithm>

#include "labs/catalog/kinds.h"

namespace catalog {
namespace {

void fill_in(std::string& text, std::string_view place, std::size_t number) {
  if (const auto at = text.find(place); at != std::string::npos) text.replace(at, place.size(), std::to_string(number));
}

}  // namespace

const std::vector<const world::Kind*>& kinds_by_purpose() {
  static const auto all = [] {
    std::vector<const world::Kind*> list = kinds();
    std::ranges::stable_sort(
        list, {}, [](const world::Kind* kind) { return std::pair(kind->descriptor.purpose, !kind->descriptor.common); });
    return list;
  }();
  return all;
}

std::vector<std::string> guarantees_of(const world::Kind& kind, std::size_t nodes) {
  std::vector<std::string> all;
  for (const std::string_view guarantee : kind.descriptor.guarantees) {
    if (guarantee.empty()) continue;
    std::string& text = all.emplace_back(guarantee);
    fill_in(text, "{majority}", nodes / 2 + 1);
    fill_in(text, "{all}", nodes);
  }
  return all;
}

}  // namespace catalog
