#include "kept.h"

#include <charconv>
#include <fstream>

#include "tests/support/paths.h"

namespace hostile {

std::string as_line(std::string_view bytes) {
  constexpr std::string_view kHex = "0123456789abcdef";
  std::string line;
  for (const char c : bytes) {
    const auto byte = static_cast<unsigned char>(c);
    if (c == '\n') line += "\\n";
    else if (c == '\r') line += "\\r";
    else if (c == '\\') line += "\\\\";
    else if (byte >= 0x20 && byte < 0x7f) line += c;
    else ((line += "\\x") += kHex[byte >> 4]) += kHex[byte & 15];
  }
  return line;
}

std::string from_line(std::string_view line) {
  std::string bytes;
  for (std::size_t i = 0; i < line.size(); ++i) {
    if (line[i] != '\\' || i + 1 == line.size()) {
      bytes += line[i];
      continue;
    }
    const char what = line[++i];
    unsigned byte = 0;
    if (what == 'x' && i + 2 < line.size() &&
        std::from_chars(line.data() + i + 1, line.data() + i + 3, byte, 16).ec == std::errc{}) {
      bytes += static_cast<char>(byte);
      i += 2;
    } else bytes += what == 'n' ? '\n' : what == 'r' ? '\r' : what;
  }
  return bytes;
}

std::vector<std::string> kept(std::string_view reader) {
  std::ifstream in(source_path("tests/hostile/kept/") + std::string(reader) + ".txt");
  std::vector<std::string> all;
  for (std::string line; std::getline(in, line);) all.push_back(from_line(line));
  return all;
}

}  // namespace hostile
