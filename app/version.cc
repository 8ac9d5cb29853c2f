#include "app/version.h"

#include "labs/engine/catalog/build_name.h"

namespace app {

std::string program_version() {
  return "faultline " FAULTLINE_VERSION " (" + std::string(catalog::build_name()) + ")";
}

}  // namespace app
