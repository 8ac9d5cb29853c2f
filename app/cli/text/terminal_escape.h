// Escapes untrusted text (from a run file, a lab name, a path) for display in a terminal.
#pragma once
#include <string>
#include <string_view>

namespace cli {

// Control characters, C1 controls and bidi controls become `\x1b` or `\u202e`; invalid UTF-8 bytes
// become `\xff`. Everything else is unchanged, including `\n` and `\t`.
std::string escape_text(std::string_view text);
// The same on one line: line breaks become spaces.
std::string escape_line(std::string_view text);

}  // namespace cli
