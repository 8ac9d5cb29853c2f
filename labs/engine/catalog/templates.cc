#include "labs/engine/catalog/templates.h"

#include "labs/engine/catalog/labs.h"

namespace catalog {

world::System system_of(const Template& one) { return guide::read_system(one.system, all_kinds()); }

}  // namespace catalog
