// The parsers of untrusted files and text, each with valid seed inputs. Used by the mutation tests
// (hostile_test.cc) and by libFuzzer (tests/fuzz).
#pragma once
#include <iosfwd>
#include <string>
#include <string_view>
#include <vector>

namespace hostile {

struct Reader {
  std::string_view name;
  std::vector<std::string> (*corpus)();
  // Parses the input and exercises the result. Returns an empty string on success, or the reader's
  // documented error. Any other exception is a bug.
  std::string (*read)(const std::string& bytes);
};

std::ostream& operator<<(std::ostream& out, const Reader& reader);

const std::vector<Reader>& readers();
// Null when there is none of that name.
const Reader* find_reader(std::string_view name);

}  // namespace hostile
