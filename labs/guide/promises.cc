#include "labs/guide/promises.h"

#include <algorithm>

namespace guide {

std::vector<check::Promise> mentioned_promises(const Lab& lab) {
  std::vector<check::Promise> promises;
  for (const auto& step : lab.steps)
    for (const auto& condition : step.until)
      if (condition.kind == Condition::Kind::promise &&
          !std::ranges::contains(promises, condition.promise))
        promises.push_back(condition.promise);
  return promises;
}

}  // namespace guide
