#include "labs/engine/world/effects/rule.h"

#include "mechanisms/core/text.h"

namespace world {

std::string Rule::text() const {
  const std::string keys = prefix + (is_per_key ? "{key}" : "*"), number = std::to_string(amount);
  switch (type) {
    case Type::at_most:
      return keys + " is at most " + number;
    case Type::at_least:
      return keys + " is at least " + number;
    case Type::constant_sum:
      return "the sum of " + keys + " is constant";
    case Type::exactly_once:
      return "each " + endpoint + " adds " + number + " to " + keys;
    case Type::max_lag:
      break;
  }
  return subscriber + " is at most " + core::text(core::to_ms(lag) / 1000) + " s behind";
}

}  // namespace world
