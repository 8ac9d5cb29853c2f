#include "app/library/atomic_file.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <vector>

namespace library {
namespace {

namespace fs = std::filesystem;

// Names, notes and progress for thousands of runs take a few megabytes; a larger file is not ours.
constexpr std::size_t kLargest = std::size_t{32} << 20;

[[noreturn]] void throw_file_error(const std::string& action, const std::string& path) {
  throw StorageError("cannot " + action + " " + path + ": " + std::strerror(errno));
}

}  // namespace

void make_folder(const std::string& path) {
  struct stat info {};
  if (::stat(path.c_str(), &info) == 0) {
    if (!S_ISDIR(info.st_mode)) throw StorageError(path + " is not a folder");
    return;
  }
  const fs::path above = fs::path(path).parent_path();
  if (!above.empty() && above != fs::path(path)) make_folder(above.string());
  if (::mkdir(path.c_str(), 0700) != 0 && errno != EEXIST)
    throw_file_error("create the folder", path);
}

std::optional<std::string> read_file(const std::string& path, std::size_t at_most) {
  const int file = ::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  if (file < 0) {
    if (errno == ENOENT) return {};
    throw_file_error("read", path);
  }
  std::string content;
  char part[65536];
  ssize_t got = 0;
  while ((got = ::read(file, part, sizeof part)) > 0 && content.size() <= at_most)
    content.append(part, static_cast<std::size_t>(got));
  const int why = errno;
  ::close(file);
  errno = why;
  if (got < 0) throw_file_error("read", path);
  if (content.size() > at_most) throw StorageError(path + " is too large");
  return content;
}

std::string save_numbered_lab(const std::string& folder, const std::string& name,
                              const std::string& text, const exports::OutputOptions& options) {
  std::error_code ignored;
  fs::create_directories(folder, ignored);
  for (int i = 1;; ++i) {
    const std::string path = folder + "/" + name + (i > 1 ? "-" + std::to_string(i) : "") + ".md";
    try {
      if (fs::file_size(path, ignored) != text.size() || read_file(path, text.size()) != text)
        exports::write_file(path, text, options);
      return path;
    } catch (const StorageError&) {
      // Another name helps only if this one is taken.
      if (!fs::exists(fs::symlink_status(path, ignored))) throw;
    }
  }
}

void copy_file(const std::string& from, const std::string& to,
               const std::function<bool(double part)>& tell) {
  struct Open {
    int file;
    ~Open() {
      if (file >= 0) ::close(file);
    }
  };
  const Open in{::open(from.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK)};
  struct stat info {};
  if (in.file < 0 || ::fstat(in.file, &info) != 0) throw_file_error("read", from);
  if (!S_ISREG(info.st_mode)) throw StorageError(from + " is not a regular file");
  exports::AtomicOutput out(to, {.is_private = true});
  std::vector<char> part(std::size_t{1} << 20);
  for (off_t done = 0;;) {
    const ssize_t got = ::read(in.file, part.data(), part.size());
    if (got < 0) throw_file_error("read", from);
    if (got == 0) break;
    out.write({part.data(), static_cast<std::size_t>(got)});
    done += got;
    if (!tell(info.st_size > 0 ? static_cast<double>(done) / static_cast<double>(info.st_size) : 1))
      throw StorageError("copying " + fs::path(from).filename().string() + " was cancelled");
  }
  out.finish();
}

FileLock::FileLock(const std::string& path, Mode how) {
  file_ = ::open(path.c_str(), (how == Mode::wait ? O_CREAT : 0) | O_RDWR | O_CLOEXEC | O_NOFOLLOW,
                 0600);
  if (file_ < 0) return;
  const int operation = how == Mode::wait         ? LOCK_EX
                        : how == Mode::shared_now ? LOCK_SH | LOCK_NB
                                                  : LOCK_EX | LOCK_NB;
  int result = 0;
  do result = ::flock(file_, operation);
  while (result != 0 && errno == EINTR);
  locked_ = result == 0;
}

FileLock::~FileLock() {
  if (file_ >= 0) ::close(file_);
}

void SharedJson::load() {
  if (path_.empty() || !trouble.empty()) return;
  std::string why;
  try {
    const auto content = read_file(path_, kLargest);
    if (!content) {
      last_ = nlohmann::json::object();
      return;
    }
    nlohmann::json found = nlohmann::json::parse(*content, nullptr, false);
    if (found.is_object()) {
      last_ = std::move(found);
      return;
    }
    why = path_ + " was damaged";
  } catch (const StorageError& refused) {
    why = refused.what();
  }
  // Use the next free name, to keep files that were moved aside earlier.
  for (int i = 1; i < 1000; ++i) {
    const std::string aside = path_ + ".damaged-" + std::to_string(i);
    std::error_code error;
    if (fs::exists(aside, error)) continue;
    fs::rename(path_, aside, error);
    said = why + (error ? "; it could not be moved aside" : "; it was moved to " + aside);
    break;
  }
  last_ = nlohmann::json::object();
}

const nlohmann::json& SharedJson::read() {
  load();
  return last_;
}

const nlohmann::json& SharedJson::update(const std::function<void(nlohmann::json&)>& change) {
  if (path_.empty() || !trouble.empty()) {
    change(last_);
    return last_;
  }
  const FileLock lock(path_ + ".lock", FileLock::Mode::wait);
  load();
  change(last_);
  try {
    exports::write_file(path_,
                        last_.dump(1, ' ', false, nlohmann::json::error_handler_t::replace) + "\n",
                        {.replace = true, .is_private = true});
  } catch (const StorageError& refused) {
    trouble = refused.what();
  }
  return last_;
}

}  // namespace library
