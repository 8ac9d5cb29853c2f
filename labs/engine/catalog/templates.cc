#include "labs/engine/catalog/templates.h"

#include "labs/engine/catalog/labs.h"

namespace catalog {

world::System system_of(const Template& item) {
  return guide::parse_system_toml(item.system, kind_resolver());
}

}  // namespace catalog
