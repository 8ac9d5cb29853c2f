#include "labs/engine/catalog/templates.h"

#include "labs/engine/catalog/labs.h"

namespace catalog {

world::System system_from_template(const Template& item) {
  return guide::parse_system_toml(item.system, kind_resolver());
}

std::string free_play_text(std::string_view title, std::string_view help, std::string_view system) {
  return "# " + std::string(title) + "\n\n" + std::string(help) + "\n\n```system\n" +
         std::string(system) + "\n```\n";
}

}  // namespace catalog
