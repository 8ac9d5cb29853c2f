#include "app/library/run_folder.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <ctime>
#include <filesystem>

#include "app/library/atomic_file.h"
#include "labs/engine/record/open_run.h"

namespace library {
namespace {

namespace fs = std::filesystem;
using nlohmann::json;

constexpr const char* kBeside[] = {"-wal", "-shm", "-journal"};  // SQLite's sidecar files.
constexpr std::size_t kShownEach = 64;  // Runs per update when a folder is first scanned.

struct RunFileStat {
  std::string path;
  std::int64_t when = 0, changed = 0;  // Seconds; nanoseconds.
  std::uint64_t bytes = 0;
};

std::vector<RunFileStat> list_run_files(const std::string& folder) {
  std::vector<RunFileStat> files;
  std::error_code error;
  for (fs::directory_iterator it(folder, fs::directory_options::skip_permission_denied, error), end;
       !error && it != end; it.increment(error)) {
    if (it->path().extension() != ".run") continue;
    struct stat info {};
    if (::stat(it->path().c_str(), &info) != 0 || !S_ISREG(info.st_mode)) continue;
    struct stat log {};
    const bool has_log = ::stat((it->path().string() + "-wal").c_str(), &log) == 0;
    // The latest writes may be only in the WAL.
    const bool later =
        has_log &&
        (log.st_mtim.tv_sec > info.st_mtim.tv_sec ||
         (log.st_mtim.tv_sec == info.st_mtim.tv_sec && log.st_mtim.tv_nsec > info.st_mtim.tv_nsec));
    const auto& last = later ? log.st_mtim : info.st_mtim;
    files.push_back({it->path().string(), last.tv_sec, last.tv_sec * 1'000'000'000 + last.tv_nsec,
                     static_cast<std::uint64_t>(info.st_size + log.st_size)});
  }
  std::sort(files.begin(), files.end(), [](const RunFileStat& a, const RunFileStat& b) {
    return a.changed != b.changed ? a.changed > b.changed : a.path < b.path;
  });
  return files;
}

// The first line of a lab file.
std::string parse_lab_title(const std::string& lab_text) {
  if (!lab_text.starts_with("# ")) return "";
  return lab_text.substr(2, std::min<std::size_t>(lab_text.find('\n'), 120) - 2);
}

json read_run_summary(const RunFileStat& file) {
  json read = {{"changed", file.changed}, {"bytes", file.bytes}, {"bookmarked", true}};
  try {
    const record::RunSummary brief = record::read_run_summary(file.path);
    read["title"] = parse_lab_title(brief.header.lab_text);
    read["lab"] = brief.header.lab;
    read["world"] = brief.header.world;
    read["seed"] = brief.header.seed;
    if (brief.began)
      read["began"] =
          std::chrono::floor<std::chrono::seconds>(*brief.began).time_since_epoch().count();
    read["events"] = brief.events;
    read["length"] = brief.end.time_since_epoch().count();
    read["bookmarked"] = has_bookmarks(file.path);
  } catch (const std::exception& bad) {
    // The list row already names the file.
    std::string why = bad.what();
    if (const auto at = why.find(" cannot be opened: "); at != std::string::npos)
      why = why.substr(at + 19);
    read["trouble"] = why;
  }
  return read;
}

RunEntry make_run_entry(const RunFileStat& file, const json& read) {
  RunEntry entry;
  entry.path = file.path;
  entry.when = file.when;
  entry.bytes = file.bytes;
  const std::string stem = fs::path(file.path).stem().string();
  entry.name = entry.plain_name =
      default_run_name(stem, json_member_or<std::string>(read, "title", ""));
  entry.lab_title = json_member_or<std::string>(read, "title", "");
  entry.began = json_member_or<std::int64_t>(read, "began", 0);
  entry.lab = json_member_or<std::string>(read, "lab", lab_of_stem(stem));
  entry.world = json_member_or<std::string>(read, "world", "");
  entry.seed = json_member_or<std::uint64_t>(read, "seed", 0);
  entry.events = json_member_or<std::uint64_t>(read, "events", 0);
  entry.length = core::Duration(json_member_or<std::int64_t>(read, "length", 0));
  entry.trouble = json_member_or<std::string>(read, "trouble", "");
  entry.kept = json_member_or<bool>(read, "bookmarked", true);
  return entry;
}

}  // namespace

std::string recording_marker_path(const std::string& run) { return run + ".open"; }

RecordingMarkerState recording_marker_state(const std::string& run) {
  struct stat info {};
  if (::lstat(recording_marker_path(run).c_str(), &info) != 0) return RecordingMarkerState::none;
  // Use a shared lock, so that two windows checking at once do not mistake each other for the
  // writer.
  const FileLock lock(recording_marker_path(run), FileLock::Mode::shared_now);
  return lock.held() ? RecordingMarkerState::left : RecordingMarkerState::held;
}

int create_recording_marker(const std::string& run) {
  std::error_code error;
  if (fs::exists(run, error)) return -1;
  const std::string path = recording_marker_path(run);
  const int file = ::open(path.c_str(), O_CREAT | O_EXCL | O_RDWR | O_CLOEXEC | O_NOFOLLOW, 0600);
  if (file < 0 && errno == EEXIST) return -1;
  if (file < 0) throw StorageError("cannot write " + path + ": " + std::strerror(errno));
  ::flock(file, LOCK_EX);
  const std::string contents = std::to_string(::getpid()) + "\n";
  if (::write(file, contents.data(), contents.size()) < 0) {
    const int why = errno;
    ::close(file);
    ::unlink(path.c_str());
    throw StorageError("cannot write " + path + ": " + std::strerror(why));
  }
  return file;
}

std::string make_run_file_stem(const std::string& lab, std::int64_t when) {
  std::string plain;
  for (const char c : fs::path(lab).stem().string())
    plain += std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '-' || c == '_' ? c : '-';
  if (plain.empty()) plain = "run";
  char moment[32] = "";
  const std::time_t seconds = when;
  std::tm parts{};
  ::localtime_r(&seconds, &parts);
  std::strftime(moment, sizeof moment, "-%Y%m%d-%H%M%S", &parts);
  return plain.substr(0, 80) + moment;
}

std::string lab_of_stem(const std::string& stem) {
  // lab-YYYYMMDD-HHMMSS[-n]
  const auto digits = [&](std::size_t at, std::size_t count) {
    return at + count <= stem.size() &&
           std::all_of(stem.begin() + static_cast<std::ptrdiff_t>(at),
                       stem.begin() + static_cast<std::ptrdiff_t>(at + count),
                       [](unsigned char c) { return std::isdigit(c) != 0; });
  };
  for (std::size_t at = 0; (at = stem.find('-', at)) != std::string::npos; ++at)
    if (digits(at + 1, 8) && at + 9 < stem.size() && stem[at + 9] == '-' && digits(at + 10, 6))
      return stem.substr(0, at);
  return "";
}

std::string default_run_name(const std::string& stem, const std::string& lab_title) {
  const std::string lab = lab_of_stem(stem);
  if (lab_title.empty() || lab.empty()) return stem;
  const std::string digits = stem.substr(lab.size() + 10, 6), more = stem.substr(lab.size() + 16);
  return lab_title + ", " + digits.substr(0, 2) + ":" + digits.substr(2, 2) + ":" +
         digits.substr(4) + (more.empty() ? "" : " (" + more.substr(1) + ")");
}

void move_run(const std::string& from, const std::string& to) {
  if (::rename(from.c_str(), to.c_str()) != 0)
    throw StorageError("cannot move " + from + ": " + std::strerror(errno));
  for (const char* ending : kBeside) ::rename((from + ending).c_str(), (to + ending).c_str());
}

bool has_bookmarks(const std::string& path) {
  struct stat log {};
  // They may be only in the WAL.
  if (::stat((path + "-wal").c_str(), &log) == 0 && log.st_size > 0) return true;
  try {
    record::Database db(path, record::Database::Mode::foreign);
    record::Statement select(db, "SELECT length(value) FROM meta WHERE key = ?1");
    const auto none = static_cast<std::int64_t>(record::encode_bookmarks({}).size());
    return select.bind(1, std::string(record::kBookmarksKey)).step() && select.integer(0) > none;
  } catch (const std::exception&) {
    return true;
  }
}

void merge_run_sidecars(const std::string& run) {
  std::error_code error;
  if (!fs::exists(run, error)) return;
  record::Database db(run, record::Database::Mode::write);
  db.execute("PRAGMA wal_checkpoint(TRUNCATE)");
  db.execute("PRAGMA journal_mode = DELETE");
}

std::string unused_path(const std::string& folder, const std::string& name,
                        const std::string& ending) {
  std::error_code error;
  for (int i = 1;; ++i) {
    const std::string path = folder + "/" + name + (i > 1 ? "-" + std::to_string(i) : "") + ending;
    if (!fs::exists(fs::symlink_status(path, error)) &&
        !fs::exists(fs::symlink_status(recording_marker_path(path), error)))
      return path;
  }
}

std::vector<RunEntry> scan_run_folder(const std::string& folder, json& cache,
                                      const ScanCallback& progress) {
  std::vector<RunEntry> entries;
  json now = json::object();
  const std::vector<RunFileStat> files = list_run_files(folder);
  std::size_t read_afresh = 0;
  for (std::size_t i = 0; i < files.size(); ++i) {
    const RunFileStat& file = files[i];
    const std::string key = fs::path(file.path).filename().string();
    const RecordingMarkerState mark = recording_marker_state(file.path);
    const auto cached = cache.find(key);
    const bool fresh = cached != cache.end() &&
                       json_member_or<std::int64_t>(*cached, "changed", -1) == file.changed &&
                       json_member_or<std::uint64_t>(*cached, "bytes", 0) == file.bytes &&
                       cached->contains("bookmarked");
    // A file being written keeps changing, so use only its name until it is finished.
    json read = fresh                                ? *cached
                : mark == RecordingMarkerState::held ? json::object()
                                                     : read_run_summary(file);
    RunEntry entry = make_run_entry(file, read);
    entry.recording = mark == RecordingMarkerState::held;
    entry.cut_off = mark == RecordingMarkerState::left;
    entries.push_back(std::move(entry));
    if (!read.empty()) now[key] = std::move(read);
    if (!fresh && ++read_afresh % kShownEach == 0 &&
        !progress(static_cast<double>(i + 1) / static_cast<double>(files.size()), entries))
      return entries;
  }
  cache = std::move(now);
  return entries;
}

}  // namespace library
