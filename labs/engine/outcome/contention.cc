#include "labs/engine/outcome/contention.h"

#include <algorithm>

#include "labs/text/format.h"

namespace outcome {

// An attempt may wait for several rows.
double Contention::share() const {
  const std::uint64_t affected = std::max(waits, conflicts);
  return affected == 0
             ? 0
             : static_cast<double>(affected) / static_cast<double>(std::max(affected, attempts));
}

std::string Contention::clause() const {
  return (is_queue() ? "transactions queue for a row lock in `"
                     : "transactions that change the same keys conflict in `") +
         store + '`';
}

std::string Contention::figure() const {
  return strings::format_percent(share(), 0) + " of the attempts in `" + store +
         (is_queue() ? "` waiting for a row lock" : "` aborted by conflicts");
}

}  // namespace outcome
