// Checks guarantees 1 and 2 of editor.h.
#pragma once
#include <span>

#include "mechanisms/editing/editor/editor.h"

namespace editing {

class Invariants {
 public:
  std::string after(std::span<const Editor* const> all, std::size_t stepped);

 private:
  std::map<std::size_t, Version> checked_;  // Each editor's version at its last check.
};

}  // namespace editing
