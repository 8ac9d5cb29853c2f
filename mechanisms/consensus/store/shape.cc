#include "mechanisms/consensus/store/shape.h"

#include <algorithm>

#include "mechanisms/partitioning/point.h"

namespace consensus {

bool Shape::serves_key(const std::string& key) const {
  if (frozen) return false;
  const bool everything = span.from.empty() && span.until.empty();
  return everything || span.contains(partitioning::point_of(order, key));
}

bool Shape::can_split(const std::string& at) const {
  return !frozen && span.from < at && span.contains(at);
}

bool Shape::can_absorb(RangeId right, const Shape& its) const {
  return !frozen && absorbed.count(right) == 0 && !span.until.empty() &&
         span.until == its.span.from;
}

Shape Shape::split(const std::string& at) {
  ++version;
  Shape right = *this;
  right.span.from = at;
  span.until = at;
  return right;
}

void Shape::absorb(RangeId right, const Shape& its) {
  version = std::max(version, its.version) + 1;
  span.until = its.span.until;
  absorbed.insert(right);
  absorbed.insert(its.absorbed.begin(), its.absorbed.end());
}

}  // namespace consensus
