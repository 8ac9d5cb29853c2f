#include "labs/output/exports/atomic_output.h"

#include <fcntl.h>
#include <fnmatch.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <random>

#include "labs/engine/record/run_file.h"

namespace exports {

namespace fs = std::filesystem;
using record::StoreError;

namespace {

[[noreturn]] void refuse_output(const std::string& target,
                                const std::string& reason = std::strerror(errno)) {
  throw StoreError("cannot write " + target + ": " + reason);
}

// With a slash at its end, the path of a link would name the link's destination.
std::string without_final_slashes(std::string path) {
  while (path.size() > 1 && path.ends_with('/')) path.pop_back();
  return path;
}

std::string parent_folder(const fs::path& path) {
  return path.has_parent_path() ? path.parent_path().string() : ".";
}

std::string hidden_path_beside(const std::string& target) {
  std::random_device random;
  return parent_folder(target) + "/.faultline-" + std::to_string(random()) +
         std::to_string(random());
}

// Compares device and inode. Files that do not exist yet are compared by folder and name.
bool is_same_file(const fs::path& a, const fs::path& b) {
  std::error_code ignored;
  return fs::equivalent(a, b, ignored) ||
         (a.filename() == b.filename() &&
          fs::equivalent(parent_folder(a), parent_folder(b), ignored));
}

void check_output(const std::string& target, const OutputOptions& options) {
  if (holds_input(target, options.inputs))
    refuse_output(target, "it would replace an input; choose another name");
  if (::access((parent_folder(target) + "/").c_str(), W_OK | X_OK) != 0) refuse_output(target);
  std::error_code ignored;
  const fs::file_status status = fs::symlink_status(target, ignored);
  if (!fs::exists(status)) return;
  // Root could otherwise replace /dev/stdout or /dev/null. A link among Faultline's own data is
  // replaced, since a refusal would lose the person's settings.
  if (fs::is_symlink(status)) {
    if (!options.is_private) refuse_output(target, "it is a symbolic link; choose another name");
  } else if (options.is_folder) {
    if (!fs::is_directory(status)) refuse_output(target, "it is not a folder");
  } else if (!fs::is_regular_file(status)) {
    refuse_output(target, "it is not a regular file");
  }
  if (!options.replace) throw StoreError(target + " already exists; use --force to overwrite it");
}

// Keeps a file that has appeared at `to` in the meantime. File systems support one method or the
// other.
bool rename_without_replacing(const std::string& from, const std::string& to) {
  if (::renameat2(AT_FDCWD, from.c_str(), AT_FDCWD, to.c_str(), RENAME_NOREPLACE) == 0) return true;
  return (errno == EINVAL || errno == ENOSYS) && ::link(from.c_str(), to.c_str()) == 0 &&
         ::unlink(from.c_str()) == 0;
}

// Swaps the two folders, in one step where the file system can. On others, such as NFS, the old
// folder is moved aside first, so the target is missing for a moment but never incomplete.
bool replace_folder(const std::string& target, const std::string& replacement) {
  if (struct stat old{}; ::lstat(target.c_str(), &old) == 0)
    ::chmod(replacement.c_str(), old.st_mode & 07777);
  if (::renameat2(AT_FDCWD, replacement.c_str(), AT_FDCWD, target.c_str(), RENAME_EXCHANGE) == 0)
    return true;
  const std::string aside = hidden_path_beside(target);
  if ((errno != EINVAL && errno != ENOSYS) || ::rename(target.c_str(), aside.c_str()) != 0)
    return false;
  const bool is_replaced = ::rename(replacement.c_str(), target.c_str()) == 0;
  const int error = errno;
  ::rename(aside.c_str(), (is_replaced ? replacement : target).c_str());
  errno = error;
  return is_replaced;
}

void sync_folder(const std::string& path) {
  const int folder = ::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (folder < 0) return;
  ::fsync(folder);  // Some file systems do not support this, and do not need it.
  ::close(folder);
}

}  // namespace

// An unfinished file. Its methods return false and set errno if they fail.
struct AtomicOutput::File {
  ~File() {
    if (stream != nullptr) std::fclose(stream);
    if (!hidden_path.empty()) ::unlink(hidden_path.c_str());
  }

  bool open_beside(const std::string& target, mode_t mode) {
    int descriptor = -1;
    // Only /proc can give a name to an unnamed file.
    if (::access("/proc/self/fd", X_OK) == 0)
      descriptor = ::open(parent_folder(target).c_str(), O_TMPFILE | O_WRONLY | O_CLOEXEC, mode);
    if (descriptor < 0) {
      std::string path = hidden_path_beside(target);
      descriptor = ::open(path.c_str(), O_CREAT | O_EXCL | O_WRONLY | O_CLOEXEC, mode);
      if (descriptor < 0) return false;
      hidden_path = std::move(path);
    }
    stream = ::fdopen(descriptor, "w");
    if (stream == nullptr) ::close(descriptor);
    return stream != nullptr;
  }

  // Fails if the path is taken.
  bool link_as(const std::string& path) {
    if (hidden_path.empty()) {
      const std::string self = "/proc/self/fd/" + std::to_string(::fileno(stream));
      return ::linkat(AT_FDCWD, self.c_str(), AT_FDCWD, path.c_str(), AT_SYMLINK_FOLLOW) == 0;
    }
    if (!rename_without_replacing(hidden_path, path)) return false;
    hidden_path.clear();
    return true;
  }

  // Only rename() replaces a file atomically, so the file has a hidden name for a moment.
  bool replace(const std::string& path) {
    if (hidden_path.empty()) {
      std::string hidden = hidden_path_beside(path);
      if (!link_as(hidden)) return false;
      hidden_path = std::move(hidden);
    }
    if (::rename(hidden_path.c_str(), path.c_str()) != 0) return false;
    hidden_path.clear();
    return true;
  }

  std::string name;         // Its name in the target folder.
  std::string hidden_path;  // It is empty while the file has no name.
  std::FILE* stream = nullptr;
};

AtomicOutput::AtomicOutput(std::string target, OutputOptions options)
    : target_(without_final_slashes(std::move(target))), options_(std::move(options)) {
  check_output(target_, options_);
  if (!options_.is_folder) begin_file("");
}

AtomicOutput::~AtomicOutput() = default;

std::size_t AtomicOutput::begin_file(const std::string& name, bool is_executable) {
  mode_t mode = is_executable ? 0777 : 0666;
  if (options_.is_private) mode &= 0700;
  auto file = std::make_unique<File>();
  file->name = name;
  if (!file->open_beside(target_, mode)) refuse_output(target_);
  files_.push_back(std::move(file));
  return files_.size() - 1;
}

void AtomicOutput::write(std::string_view text, std::size_t file) {
  if (std::fwrite(text.data(), 1, text.size(), files_[file]->stream) != text.size())
    refuse_output(target_);
}

void AtomicOutput::finish() {
  for (const auto& file : files_)
    if (std::fflush(file->stream) != 0 ||
        (options_.is_durable && ::fsync(::fileno(file->stream)) != 0))
      refuse_output(target_);
  check_output(target_, options_);  // The target may have changed during a long export.
  if (options_.is_folder) finish_folder();
  else finish_file();
  files_.clear();
  if (options_.is_durable) sync_folder(parent_folder(target_));
}

void AtomicOutput::finish_file() {
  File& file = *files_.front();
  if (file.link_as(target_)) return;
  // A file that its owner has made private stays so.
  if (struct stat old{}; !options_.is_private && ::lstat(target_.c_str(), &old) == 0)
    ::fchmod(::fileno(file.stream), old.st_mode & 0777);
  if (!options_.replace || !file.replace(target_)) refuse_output(target_);
}

void AtomicOutput::finish_folder() {
  if (options_.replace) check_target_folder();
  const std::string hidden = hidden_path_beside(target_);
  const auto remove_hidden = [&] {
    remove_own_files(hidden, [&](const std::string& name) { return has_file(name); });
  };
  if (::mkdir(hidden.c_str(), options_.is_private ? 0700 : 0777) != 0) refuse_output(target_);
  try {
    for (const auto& file : files_)
      if (!file->link_as(hidden + "/" + file->name)) refuse_output(target_);
    if (options_.is_durable) sync_folder(hidden);
    // rename() replaces only an empty folder, so no file is lost by it.
    if (::rename(hidden.c_str(), target_.c_str()) == 0) return;
    if (!options_.replace || !replace_folder(target_, hidden)) refuse_output(target_);
  } catch (...) {
    remove_hidden();
    throw;
  }
  remove_hidden();  // It is the old folder now.
}

bool AtomicOutput::has_file(const std::string& name) const {
  return std::ranges::any_of(files_, [&](const auto& file) { return file->name == name; });
}

// A folder with anything but the files of this output belongs to the person.
void AtomicOutput::check_target_folder() const {
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator(target_, ignored)) {
    const std::string name = entry.path().filename();
    if (!has_file(name) || !fs::is_regular_file(entry.symlink_status(ignored)))
      throw StoreError("cannot overwrite " + target_ + ": it also has " + name + " in it");
  }
}

void write_file(const std::string& target, std::string_view content, const OutputOptions& options) {
  AtomicOutput output(target, options);
  output.write(content);
  output.finish();
}

void check_outputs(const std::vector<std::string>& targets, const OutputOptions& options) {
  std::vector<std::string> checked;
  for (const std::string& given : targets) {
    if (given.empty()) continue;
    const std::string target = without_final_slashes(given);
    for (const std::string& other : checked)
      if (is_same_file(target, other))
        refuse_output(target, "two outputs have this path; give each its own");
    check_output(target, options);
    checked.push_back(target);
  }
}

bool holds_input(const std::string& target, const std::vector<std::string>& inputs) {
  for (const std::string& input : inputs) {
    std::error_code error;
    const fs::path resolved = fs::canonical(input, error);
    if (error) continue;
    for (const std::string& spelling : {input, resolved.string()})
      for (const std::string& file : record::run_file_paths(spelling))
        if (is_same_file(target, file)) return true;
    for (fs::path above = resolved; above.has_relative_path(); above = above.parent_path())
      if (fs::equivalent(target, above, error)) return true;
  }
  return false;
}

void remove_own_files(const std::string& folder,
                      const std::function<bool(const std::string& name)>& is_ours) {
  std::error_code error;
  if (!fs::is_directory(fs::symlink_status(without_final_slashes(folder), error))) return;
  for (fs::directory_iterator it(folder, error), end; !error && it != end; it.increment(error))
    if (fs::is_regular_file(it->symlink_status(error)) && is_ours(it->path().filename()))
      ::unlink(it->path().c_str());
  ::rmdir(folder.c_str());
}

bool name_matches(const std::string& name, const char* pattern) {
  return ::fnmatch(pattern, name.c_str(), FNM_EXTMATCH) == 0;
}

}  // namespace exports
