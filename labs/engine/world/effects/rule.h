// What a business needs, whichever protocol keeps its data. A store can be linearizable while the
// handlers above it sell a seat twice. labs/guide/requirements/rules.h reads rules from text.
#pragma once
#include <cstdint>
#include <string>

#include "mechanisms/core/time.h"

namespace world {

// Its names are in lower case.
struct Rule {
  enum class Type : std::uint8_t { at_most, at_least, constant_sum, exactly_once, max_lag };

  Type type{};
  std::string prefix{};      // Of the keys that it is about.
  std::int64_t amount = 0;   // The bound on each of them, or what one request adds.
  std::string endpoint{};    // Whose requests add that.
  bool is_per_key = false;   // Each adds to the prefix followed by its own key, and not to any.
  std::string subscriber{};  // No message may wait for this group longer than `lag`.
  core::Duration lag{};

  // It may not hold while work is under way, so only the final values can prove that it is kept.
  bool needs_final_values() const {
    return type == Type::constant_sum || type == Type::exactly_once;
  }
  std::string text() const;  // As a person would write it.
};

}  // namespace world
