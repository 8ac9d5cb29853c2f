// Inputs that once reached new code in a reader, or broke it. Every test run tries them, and they
// seed libFuzzer. They are stored in `kept/READER.txt`, one per line, with C escapes;
// tests/fuzz/run adds to them.
#pragma once
#include <string>
#include <string_view>
#include <vector>

namespace hostile {

// Empty if this reader has no stored inputs.
std::vector<std::string> kept(std::string_view reader);

std::string as_line(std::string_view bytes);  // Only printable ASCII.
std::string from_line(std::string_view line);

}  // namespace hostile
