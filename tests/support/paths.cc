#include "tests/support/paths.h"

std::string source_path(const std::string& relative) {
  return relative.empty() ? SOURCE_DIR : SOURCE_DIR "/" + relative;
}

std::string faultline_path() { return BUILD_DIR "/faultline"; }

std::string build_path(const std::string& relative) {
  return relative.empty() ? BUILD_DIR : BUILD_DIR "/" + relative;
}
