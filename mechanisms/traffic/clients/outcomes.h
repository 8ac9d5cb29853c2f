// What every kind of client shows of itself: how many of its operations succeeded so far, and how
// many did not.
#pragma once
#include <cstdint>

#include "mechanisms/core/picture.h"

namespace clients {

// As core::Results that lead to no particular node.
inline core::Picture outcomes_picture(std::uint64_t succeeded, std::uint64_t others) {
  return {.results = {{.calls = static_cast<std::uint32_t>(succeeded + others),
                       .failed = static_cast<std::uint32_t>(others)}}};
}

}  // namespace clients
