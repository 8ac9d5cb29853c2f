#include "labs/analysis/compare/preferred_direction.h"

#include <cmath>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/catalog/metric_traits.h"
#include "labs/guide/figures.h"

namespace compare {

core::BetterDirection preferred_direction(const std::string& figure) {
  if (const core::Metric* const metric = catalog::find_metric(guide::metric_of(figure)))
    return metric->better;
  return guide::preferred_direction(figure);
}

int improvement_sign(core::BetterDirection better, double was, double is) {
  // A difference that displays as 0.0 % is negligible.
  if (better == core::BetterDirection::neither || std::abs(is - was) < 0.0005 * std::abs(was) ||
      was == is)
    return 0;
  return (is > was) == (better == core::BetterDirection::higher) ? 1 : -1;
}

}  // namespace compare
