// What stands above the settings and details of the selection.
#pragma once
#include <string>

#include "app/window/shell/view.h"

namespace window {

struct SelectionTitle {
  std::string name;         // `orders`
  std::string description;  // `Service · 3 nodes`
};
SelectionTitle title_of_selection(const RunView& view, const Selection& selection);

}  // namespace window
