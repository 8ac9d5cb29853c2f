// What a mechanism declares: in its descriptor, its contract and its settings.
#pragma once
#include "labs/analysis/reference/page.h"

namespace reference {

struct Fact {
  Section section{};
  std::string label, text;  // The text has names in backticks.
};

// Loads the families of the page's system. Throws guide::BadLab.
std::vector<Fact> declared_facts(const Page& page);

}  // namespace reference
