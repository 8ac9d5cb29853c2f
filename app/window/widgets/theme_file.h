// Custom themes: a TOML file that overrides some colours of a built-in theme.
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
struct BadTheme : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// `file` is used in error messages. Throws BadTheme.
Theme read_theme(std::string_view text, const std::string& file);
Theme load_theme(const std::string& path);
// True if this names a file rather than a built-in theme.
bool names_theme_file(std::string_view theme);
// Warnings about low-contrast colours, one per line. The theme is used regardless.
std::vector<std::string> hard_to_see(const Theme& theme);

}  // namespace window
