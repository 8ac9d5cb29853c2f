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

}  // namespace cli
