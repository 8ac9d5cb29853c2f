#include "app/cli/text/table.h"

#include <algorithm>

namespace cli {
namespace {

using Rows = std::vector<std::vector<std::string>>;

// In characters, not bytes.
std::size_t display_width(const std::string& cell) {
  return static_cast<std::size_t>(
      std::count_if(cell.begin(), cell.end(), [](char c) { return (c & 0xc0) != 0x80; }));
}

bool is_number(const std::string& cell) {
  return cell.empty() || cell == "-" || (cell[0] >= '0' && cell[0] <= '9') ||
         ((cell[0] == '-' || cell[0] == '+') && cell[1] >= '0' && cell[1] <= '9');
}

std::string format_columns(const Rows& rows, std::size_t heading) {
  std::vector<std::size_t> widths;
  std::vector<bool> numbers;
  for (std::size_t r = 0; r < rows.size(); ++r)
    for (std::size_t i = 0; i < rows[r].size(); ++i) {
      if (widths.size() <= i) {
        widths.push_back(0);
        numbers.push_back(true);
      }
      widths[i] = std::max(widths[i], display_width(rows[r][i]));
      if (r >= heading && !is_number(rows[r][i])) numbers[i] = false;
    }
  std::string out;
  for (const auto& row : rows) {
    std::string line;
    for (std::size_t i = 0; i < row.size(); ++i) {
      const std::string pad(widths[i] - display_width(row[i]), ' ');
      line += (numbers[i] ? pad + row[i] : row[i] + pad) + "  ";
    }
    line.erase(line.find_last_not_of(' ') + 1);
    out += line + "\n";
  }
  return out;
}

}  // namespace

std::string format_table(const Rows& rows) { return format_columns(rows, 1); }

std::string format_headerless_table(const Rows& rows) { return format_columns(rows, 0); }

}  // namespace cli
