// Guards one call of a reader. An input that crashes it, or takes more than a second of CPU time or
// 1 GiB, is saved to a file and reported before the process exits.
#pragma once
#include <string>

namespace hostile {

// Applies to this process from now on. Call once, before the first input.
void limit_memory();

class Try {
 public:
  // `name` is the name of the file saved in $TMPDIR. Both arguments must outlive the guard.
  Try(const std::string& name, const std::string& bytes);
  ~Try();
  Try(const Try&) = delete;
  Try& operator=(const Try&) = delete;

  // Writes the bytes to their file; returns its path.
  static std::string keep();
};

}  // namespace hostile
