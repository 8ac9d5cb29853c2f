// Text tables for the terminal.
#pragma once
#include <string>
#include <vector>

namespace cli {

// Pads every column to its widest cell; the first row is the heading. Numeric columns are
// right-aligned.
std::string format_table(const std::vector<std::vector<std::string>>& rows);
// The same without a heading.
std::string format_headerless_table(const std::vector<std::vector<std::string>>& rows);

}  // namespace cli
