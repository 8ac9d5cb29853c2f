// How a handler makes one value of the siblings that concurrent writes have left in a key. The store
// cannot know, so this is left to the application (Dynamo, section 4.4).
#pragma once
#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace handlers {

struct Merge {
  enum class Rule : std::uint8_t {
    unite,  // Values are lists. It keeps each item of each sibling, once, so that no write is lost.
    newest,  // The last write wins.
    max,     // The greatest. Whole numbers are compared as such, and come after other values.
    min,
  };
  friend constexpr auto names(Rule) {
    return std::array<std::string_view, 4>{"union", "newest", "max", "min"};
  }

  Rule rule = Rule::unite;
  char separator = ' ';  // Between the items of a list.

  std::string apply(const std::string& newest, const std::vector<std::string>& older) const;
  friend bool operator==(const Merge&, const Merge&) = default;
};

}  // namespace handlers
