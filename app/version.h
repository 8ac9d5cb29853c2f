// The program's name, version and exact build, as run headers, failures and exports print it.
#pragma once
#include <string>

namespace app {

std::string program_version();

}  // namespace app
