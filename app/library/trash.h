// Deleted runs and labs stay in a trash folder for 30 days. An index records where each came from,
// and when.
#pragma once
#include <cstdint>
#include <string>
#include <utility>

#include "app/library/atomic_file.h"

namespace library {

class Trash {
 public:
  // The entries are kept under "trash" in `index`.
  Trash(std::string folder, SharedJson& index) : folder_(std::move(folder)), index_(index) {}

  // Records the deletion of `path`, and returns where to move the file. Times are Unix times.
  std::string add_entry(const std::string& path, std::int64_t now);
  // Moves back the file that was last deleted from `path`. Throws Refused.
  void restore(const std::string& path);
  void purge_expired(std::int64_t now);

 private:
  const std::string folder_;
  SharedJson& index_;
};

}  // namespace library
