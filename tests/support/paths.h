// Where tests find the project's files and its program.
#pragma once
#include <string>

// The absolute path of a file of the project, such as "assets/themes/dusk.toml".
std::string source_path(const std::string& relative = "");

// The absolute path of the `faultline` program that was built with the tests.
std::string faultline_path();

// The absolute path of the build folder, or of a file in it.
std::string build_path(const std::string& relative = "");
