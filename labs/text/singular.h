// The singular of an English noun in the plural, such as a unit.
#pragma once
#include <string>

namespace strings {

// "server", "entry", "batch". Other words are unchanged.
std::string singular(std::string noun);

}  // namespace strings
