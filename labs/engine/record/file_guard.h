// Detects external changes to a run file and its log during writing. SQLite does not recheck their
// names, and does not notice a truncated log.
#pragma once
#include <cstdint>
#include <string>

namespace record {

class FileGuard {
 public:
  enum class State : std::uint8_t {
    whole,
    removed,      // The file was unlinked, and will be gone when the program exits.
    moved,        // The file was renamed.
    log_removed,  // Unmerged data would be lost when the program exits.
    log_cut,      // The log was truncated: some data is already lost.
  };

  explicit FileGuard(const std::string& path);  // While SQLite has both open.
  ~FileGuard();
  FileGuard(const FileGuard&) = delete;
  FileGuard& operator=(const FileGuard&) = delete;

  State check_state();
  std::string path() const;                // Where it is now.
  void on_wal_reset() { log_bytes_ = 0; }  // Called by the writer.

 private:
  int file_, log_;
  std::string path_;
  std::int64_t log_bytes_ = 0;  // The largest log size seen.
};

}  // namespace record
