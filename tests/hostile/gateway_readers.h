// The gateway protocols (labs/gateways) as readers of untrusted socket input, which arrives in
// pieces of any length.
#pragma once
#include <vector>

#include "readers.h"

namespace hostile {

std::vector<Reader> gateway_readers();

}  // namespace hostile
