// Path completion in the palette: completes folder by folder to labs and runs.
#pragma once
#include <string>
#include <vector>

#include "app/window/panels/command_palette.h"

namespace window {

// True if the text starts with /, ~ or a dot.
bool looks_like_path(std::string_view typed);
// Matching files that can be opened, and folders; at most 200.
std::vector<PaletteEntry> find_files(const std::string& typed);

}  // namespace window
