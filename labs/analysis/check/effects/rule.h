// What a business needs of its stored values, whichever protocol keeps them. A store can be
// linearizable while the handlers above it sell a seat twice.
#pragma once
#include <cstdint>
#include <string>

namespace check {

struct Rule {
  enum class Type : std::uint8_t { at_most, at_least, constant_sum, exactly_once };

  Type type{};
  std::string prefix{};     // Of the keys that it is about. Like `endpoint`, it is in lower case.
  std::int64_t amount = 0;  // The bound on each of them, or what one request adds.
  std::string endpoint{};   // Whose requests add that.
  bool is_per_key = false;  // Each adds to the prefix followed by its own key, and not to any.
};

}  // namespace check
