#include "mechanisms/consensus/store/ranges_invariants.h"

namespace consensus {

std::string RangeOverlapChecker::claim(RangeId range, const Shape& shape) {
  if (shape.version == 0) return "";
  auto& claims = by_version_[shape.version];
  if (const auto [existing, fresh] = claims.emplace(range, shape.span); !fresh) return "";
  for (const auto& [other, span] : claims)
    if (other != range && !partitioning::intersection(span, shape.span).empty())
      return "Every key is in one range: range " + std::to_string(other) + " and range " +
             std::to_string(range) + " overlap, at version " + std::to_string(shape.version);
  return "";
}

std::string check_zone_choice(const ZoneChoice& choice) {
  if (std::ranges::count(choice.occupied, choice.chosen) == 0) return "";
  for (const core::Location zone : choice.available)
    if (std::ranges::count(choice.occupied, zone) == 0)
      return "Copies are in different zones: range " + std::to_string(choice.range) +
             " gets a second one in " + location_text(choice.chosen) +
             ", and is left with none in " + location_text(zone);
  return "";
}

}  // namespace consensus
