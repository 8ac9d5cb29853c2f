// Custom themes: a TOML file that overrides some colors of a built-in theme.
//
//   base = "dark"
//   accent = "#56b4e9"
//   series = ["#56b4e9", "#ffc727"]
#pragma once
#include <stdexcept>
#include <string>
#include <vector>

#include "app/window/widgets/theme.h"

namespace window {

// The message includes the file, line and key.
struct ThemeError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// `file` is used in error messages. Throws ThemeError.
Theme read_theme(std::string_view text, const std::string& file);
Theme load_theme(const std::string& path);
// True if this names a file rather than a built-in theme.
bool is_theme_path(std::string_view theme);
// Warnings about low-contrast colors, one per line. The theme is used regardless.
std::vector<std::string> contrast_warnings(const Theme& theme);

}  // namespace window
