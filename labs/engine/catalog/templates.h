// Small starter systems for building your own: the files of labs/course/systems. Each runs as is.
#pragma once
#include <string_view>
#include <vector>

#include "labs/engine/world/system.h"

namespace catalog {

struct Template {
  std::string_view title, help;
  std::string_view system;  // In lab file syntax.
};
const std::vector<Template>& templates();  // In the order of their file names. Generated at build time: see embed.cmake.
world::System system_of(const Template& one);

}  // namespace catalog
