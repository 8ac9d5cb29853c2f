// Small starter systems for building your own: the files of labs/course/systems. Each runs as is.
#pragma once
#include <string_view>
#include <vector>

#include "labs/engine/world/system.h"

namespace catalog {

struct Template {
  std::string_view name;  // `faultline run` takes it like that of a lab.
  std::string_view title, help;
  std::string_view system;  // In lab file syntax.
};
// In the order of their file names. Generated at build time: see embed.cmake.
const std::vector<Template>& templates();
world::System system_from_template(const Template& item);
// A lab without steps, in which this system runs freely.
std::string free_play_text(std::string_view title, std::string_view help, std::string_view system);

}  // namespace catalog
