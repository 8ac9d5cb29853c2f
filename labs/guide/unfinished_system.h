// A `system` block that need not run yet, for an editor.
#pragma once
#include "labs/guide/system_toml.h"

namespace guide {

// As parse_system_toml(), but it accepts connections that are missing or wrong.
world::System parse_unfinished_system_toml(std::string_view toml, const KindResolver& kinds);

}  // namespace guide
