#include "labs/engine/record/file_guard.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

namespace record {
namespace {

// Whether the file that was opened still has this name.
bool is_still_at_path(int file, const std::string& path) {
  struct stat opened {
  }, named{};
  return ::fstat(file, &opened) == 0 && ::stat(path.c_str(), &named) == 0 &&
         opened.st_dev == named.st_dev && opened.st_ino == named.st_ino;
}

}  // namespace

// O_PATH, because closing any other descriptor of the file would drop SQLite's locks on it: see
// "record locks" in fcntl(2). SQLite has none on the log.
FileGuard::FileGuard(const std::string& path)
    : file_(::open(path.c_str(), O_PATH | O_CLOEXEC)),
      log_(::open((path + "-wal").c_str(), O_RDONLY | O_CLOEXEC)),
      path_(path) {}

FileGuard::~FileGuard() {
  if (file_ >= 0) ::close(file_);
  if (log_ >= 0) ::close(log_);
}

FileGuard::State FileGuard::check_state() {
  struct stat info {};
  if (file_ >= 0 && !is_still_at_path(file_, path_))
    return ::fstat(file_, &info) == 0 && info.st_nlink > 0 ? State::moved : State::removed;
  if (log_ < 0 || ::fstat(log_, &info) != 0) return State::whole;
  // SQLite writes the log from the start and never shortens it. A log that was truncated and then
  // written to has a hole.
  const std::int64_t hole = ::lseek(log_, 0, SEEK_HOLE);
  if (hole >= 0 && info.st_size > 0 && hole < std::max<std::int64_t>(log_bytes_, info.st_size))
    return State::log_cut;
  if (info.st_size < log_bytes_) return State::log_cut;
  log_bytes_ = info.st_size;
  return is_still_at_path(log_, path_ + "-wal") ? State::whole : State::log_removed;
}

std::string FileGuard::path() const {
  std::error_code error;
  const auto now = std::filesystem::read_symlink("/proc/self/fd/" + std::to_string(file_), error);
  return error ? path_ : now.string();
}

}  // namespace record
