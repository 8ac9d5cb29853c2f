// A review sees that a request is answered, and not whether its work was done. An exercise therefore
// gives each request duties, which are checked along its calls:
//
//   store           it writes its key and value to a store
//   return REQUEST  it reads what that request has stored
//   reach GROUP     it calls that group, now or through a topic
//   fan-out         it makes a call for each item that one of the given groups has returned
//   work TIME       services work this long on it
#pragma once
#include "labs/analysis/advice/exercise.h"

namespace advice {

// A sentence about the first duty that is not done, or an empty string.
std::string neglected_duty(const Exercise& exercise, const world::System& system);

}  // namespace advice
