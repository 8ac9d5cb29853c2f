// Which types of messages a step has asked for (labs/guide/direction.h).
#pragma once
#include <algorithm>
#include <string_view>
#include <vector>

#include "labs/guide/direction.h"

namespace window {

struct MessageFilter {
  std::vector<guide::Direction::Item> types;  // Empty: all.

  // `name` may begin with a part: `range 7 / AppendEntries`.
  bool shows(std::string_view name) const {
    return types.empty() || std::ranges::count(types, name.substr(name.rfind(' ') + 1),
                                               &guide::Direction::Item::what) > 0;
  }
};

}  // namespace window
