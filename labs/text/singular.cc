#include "labs/text/singular.h"

namespace strings {

std::string singular(std::string noun) {
  if (noun.find_first_of(" /") != std::string::npos || noun.size() <= 3) return noun;
  if (noun.ends_with("ies")) return noun.substr(0, noun.size() - 3) + "y";
  if (noun.ends_with("tches") || noun.ends_with("rches")) return noun.substr(0, noun.size() - 2);
  if (noun.ends_with('s')) noun.pop_back();
  return noun;
}

}  // namespace strings
