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

}  // namespace consensus
