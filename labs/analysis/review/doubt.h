// A reason why a requirement may be missed, although its own trial has met it.
#pragma once
#include "labs/analysis/review/evidence.h"

namespace review {

struct Doubt {
  std::string sentence{};  // It ends with what to do.
  Evidence run{};          // That has raised it. Empty if it follows from the design alone.

  bool empty() const { return sentence.empty(); }
};

}  // namespace review
