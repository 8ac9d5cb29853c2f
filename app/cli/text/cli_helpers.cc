// Output and parsing helpers shared by all subcommands (cli.h).
#include <iostream>

#include "app/cli/cli.h"
#include "app/cli/text/terminal_escape.h"
#include "mechanisms/core/text.h"

namespace cli {

int report_error(int code, const std::string& why) {
  std::cerr << "faultline: " << escape_line(why) << std::endl;
  return code;
}

bool parse_seed_range(const std::string& text, std::uint64_t& first, std::uint64_t& last) {
  const auto dots = text.find("..");
  if (!core::parse(text.substr(0, dots), first)) return false;
  last = first;
  return (dots == std::string::npos || core::parse(text.substr(dots + 2), last)) && first <= last;
}

}  // namespace cli
