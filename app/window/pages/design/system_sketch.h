// The diagram of a design, on the page that reviews it.
#pragma once
#include "app/window/pages/canvas/draft.h"

namespace window {

class SystemSketch {
 public:
  // Across the region, above its price. It draws nothing if the system cannot be read.
  void draw(const std::string& design_text);

 private:
  std::string text_;
  Draft draft_;
  std::string bill_;
};

// For a month, with the companions that join it when it runs. Throws guide::BadLab.
double price_of_draft(const Draft& draft);
// A sentence with that price, which names the companions. Empty if the prices cannot be read.
std::string describe_bill(const Draft& draft);

}  // namespace window
