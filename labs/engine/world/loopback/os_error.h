// Operating system failures in a loopback world.
#pragma once
#include <stdexcept>

namespace world {

// For example, no socket, no file or no disk space.
class OsError : public std::runtime_error {
  using std::runtime_error::runtime_error;
};

}  // namespace world
