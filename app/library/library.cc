#include "app/library/library.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <ctime>
#include <filesystem>
#include <limits>
#include <mutex>

#include "app/library/atomic_file.h"
#include "app/library/job_queue.h"
#include "app/library/json_codec.h"
#include "app/library/recent_items.h"
#include "app/library/run_folder.h"
#include "app/library/run_labels.h"
#include "app/library/trash.h"
#include "app/library/unnamed_runs.h"
#include "labs/engine/record/open_run.h"
#include "labs/engine/session/session.h"

namespace library {
namespace {

namespace fs = std::filesystem;
using nlohmann::json;

std::string xdg_folder(const char* name, const char* below_home) {
  // The specification says to ignore relative paths.
  const char* const given = std::getenv(name);
  if (given != nullptr && given[0] == '/') return std::string(given) + "/faultline";
  const char* const home = std::getenv("HOME");
  if (home == nullptr || home[0] != '/') return "";
  return std::string(home) + below_home + "/faultline";
}

}  // namespace

Folders standard_folders() {
  return {xdg_folder("XDG_DATA_HOME", "/.local/share"), xdg_folder("XDG_CONFIG_HOME", "/.config")};
}

struct Library::Impl {
  Folders folders;
  std::function<std::int64_t()> clock;
  std::string trouble;
  std::vector<std::string> said;

  SharedJson marks{""}, progress{""}, preferences{""}, recent{""};
  std::string cache_path;
  // As last loaded or saved; differences are local changes.
  json kept_preferences = json::object();
  std::map<std::string, LabProgress> labs;
  std::vector<RunEntry> runs;
  std::map<std::string, int> open;  // Runs this window is recording, with their locked markers.

  std::mutex mutex;  // Guards the three results below, which the jobs write.
  bool fresh = false;
  std::vector<RunEntry> found;
  std::vector<std::string> found_said;
  JobQueue jobs{[this](const std::string& error) {
    const std::lock_guard lock(mutex);
    found_said.push_back(error);
    fresh = true;
  }};

  std::string runs_folder() const { return folders.data + "/runs"; }
  std::string trash_folder() const { return folders.data + "/trash"; }
  Trash trash() { return Trash(trash_folder(), marks); }
  void collect_notices(SharedJson& file) {
    if (!file.said.empty()) said.push_back(std::exchange(file.said, ""));
    if (!file.trouble.empty() && trouble.empty())
      trouble = file.trouble + "; further changes will be lost when this window closes";
  }
  std::string run_labels_key(const std::string& path) const {
    return fs::path(path).parent_path() == fs::path(runs_folder())
               ? fs::path(path).filename().string()
               : path;
  }
  void create_folders();
  void update_labels(const std::string& path, const std::function<void(json&)>& change);
  void load_labels(RunEntry& entry) const;
  std::int64_t labels_lost_at() const;
  void move_to_trash(const std::string& path);
  void scan_runs(bool keeps);  // `keeps`: cache the results for the next scan.
  void import_run(const std::string& path, double part, double share);
};

Library::Library(Folders folders, std::function<std::int64_t()> clock) : impl_(new Impl) {
  Impl& in = *impl_;
  in.folders = std::move(folders);
  in.clock =
      clock ? std::move(clock) : [] { return static_cast<std::int64_t>(std::time(nullptr)); };
  in.create_folders();
  for (const auto& [lab, progress] : in.progress.read().items())
    in.labs[lab] = progress_from_json(progress);
  in.marks.read();
  in.collect_notices(in.marks);
  in.collect_notices(in.progress);
  if (in.trouble.empty()) in.trash().purge_expired(in.clock());
}

Library::~Library() {
  Impl& in = *impl_;
  in.jobs.stop();
  // Close runs only now, when nothing else checks whether they are being recorded.
  while (!in.open.empty()) close_run(std::string(in.open.begin()->first));
}

void Library::Impl::create_folders() {
  try {
    if (folders.data.empty() || folders.config.empty()) throw StorageError("no home folder found");
    make_folder(runs_folder());
    make_folder(trash_folder());
    make_folder(folders.config);
    for (const auto& folder : {runs_folder(), trash_folder(), folders.config})
      if (::access(folder.c_str(), W_OK | X_OK) != 0)
        throw StorageError("cannot write to " + folder + ": " + std::strerror(errno));
  } catch (const StorageError& refused) {
    trouble = std::string(refused.what()) +
              "; runs, progress and preferences will be lost when this window closes";
  }
  // Read whatever is readable, even if nothing can be written.
  if (!folders.data.empty()) {
    marks = SharedJson(folders.data + "/runs.json");
    progress = SharedJson(folders.data + "/progress.json");
    recent = SharedJson(folders.data + "/recent.json");
    cache_path = folders.data + "/runs-read.json";
  }
  if (!folders.config.empty()) preferences = SharedJson(folders.config + "/preferences.json");
  if (trouble.empty()) return;
  for (SharedJson* file : {&marks, &progress, &recent, &preferences}) {
    try {
      file->read();
    } catch (const std::exception&) {
      // Leave it empty; the problem has already been reported.
    }
    file->trouble = trouble;
    file->said.clear();
  }
}

void Library::on_change(std::function<void()> call) { impl_->jobs.on_change(std::move(call)); }
std::string Library::storage_error() const { return impl_->trouble; }
std::vector<std::string> Library::take_notices() { return std::exchange(impl_->said, {}); }

// --- The list of runs.

void Library::Impl::scan_runs(bool keeps) {
  json cache = json::object();
  try {
    if (const auto text = read_file(cache_path, std::size_t{64} << 20))
      cache = json::parse(*text, nullptr, false);
  } catch (const StorageError&) {
    // It is only a cache, so the files are read again.
  }
  if (!cache.is_object()) cache = json::object();
  const json before = cache;
  const auto publish = [&](const std::vector<RunEntry>& entries) {
    const std::lock_guard lock(mutex);
    found = entries;
    fresh = true;
  };
  publish(scan_run_folder(runs_folder(), cache, [&](double part, const auto& so_far) {
    publish(so_far);
    return jobs.report_progress("Reading the runs", part);
  }));
  if (cache == before || jobs.cancelled() || !keeps) return;
  try {
    exports::write_file(cache_path, cache.dump(-1, ' ', false, json::error_handler_t::replace),
                        {.replace = true, .is_private = true});
  } catch (const StorageError&) {
    // This only makes the next scan slower.
  }
}

void Library::rescan_runs() {
  if (impl_->folders.data.empty()) return;
  if (impl_->jobs.has_pending()) return;  // Every job ends with a scan.
  impl_->jobs.post([in = impl_.get(), keeps = impl_->trouble.empty()] { in->scan_runs(keeps); });
}

bool Library::poll() {
  Impl& in = *impl_;
  {
    const std::lock_guard lock(in.mutex);
    if (!in.fresh) return false;
    in.fresh = false;
    in.runs = in.found;
    for (auto& notice : in.found_said) in.said.push_back(std::move(notice));
    in.found_said.clear();
  }
  in.marks.read();  // Another window may have renamed runs.
  const std::int64_t lost = in.labels_lost_at();
  in.collect_notices(in.marks);
  // Drop runs that were deleted during the scan.
  std::erase_if(in.runs,
                [](const RunEntry& entry) { return ::access(entry.path.c_str(), F_OK) != 0; });
  for (RunEntry& entry : in.runs) {
    in.load_labels(entry);
    entry.kept = entry.kept || entry.when <= lost;
  }
  return true;
}

// The Unix time when the names file was last found damaged. It is no longer known which older runs
// had names.
std::int64_t Library::Impl::labels_lost_at() const {
  if (!marks.said.empty()) return std::numeric_limits<std::int64_t>::max();
  std::int64_t when = 0;
  struct stat info {};
  for (int i = 1;
       ::stat((folders.data + "/runs.json.damaged-" + std::to_string(i)).c_str(), &info) == 0; ++i)
    when = std::max<std::int64_t>(when, info.st_ctime);
  return when;
}

std::size_t Library::prune_unnamed_runs(std::uint64_t limit, const std::vector<std::string>& open) {
  if (limit == 0 || !impl_->trouble.empty()) return 0;
  return delete_unnamed(impl_->runs, limit, open);
}

const std::vector<RunEntry>& Library::runs() const { return impl_->runs; }
const RunEntry* Library::find(const std::string& path) const {
  const auto& runs = impl_->runs;
  const auto it = std::find_if(runs.begin(), runs.end(),
                               [&](const RunEntry& entry) { return entry.path == path; });
  return it == runs.end() ? nullptr : &*it;
}

std::string Library::display_name(const std::string& path) const {
  const RunEntry* const entry = find(path);
  return entry != nullptr ? entry->name : fs::path(path).stem().string();
}

std::optional<Library::JobStatus> Library::job_status() const {
  return impl_->jobs.current_job_status();
}
void Library::cancel() { impl_->jobs.cancel(); }
void Library::wait() { impl_->jobs.wait(); }

// --- Runs.

std::string Library::new_run_path(const std::string& lab) {
  Impl& in = *impl_;
  if (!in.trouble.empty()) return "";
  try {
    for (int attempt = 0; attempt < 100; ++attempt) {
      const std::string path =
          unused_path(in.runs_folder(), make_run_file_stem(lab, in.clock()), ".run");
      const int file = create_recording_marker(path);
      if (file < 0) continue;  // Another window took this name first.
      in.open[path] = file;
      return path;
    }
  } catch (const StorageError& refused) {
    in.said.push_back(std::string(refused.what()) + "; this run is kept in memory");
  }
  return "";
}

void Library::close_run(const std::string& path) {
  Impl& in = *impl_;
  const auto open_run = in.open.find(path);
  if (open_run == in.open.end()) return;
  try {
    // The lab was opened and closed without anything happening, so the run is not worth keeping.
    const record::RunSummary brief = record::read_run_summary(path);
    if (brief.end - core::kStart < std::chrono::seconds(1) &&
        session::commands_of(*record::open_run(path)).empty())
      record::remove_run_file(path);
  } catch (const std::exception&) {
    // It will be listed with its error.
  }
  ::unlink(recording_marker_path(path).c_str());
  ::close(open_run->second);
  in.open.erase(open_run);
}

void Library::Impl::load_labels(RunEntry& entry) const {
  const json& document = marks.cached_json();
  if (!document.contains("runs") || !document["runs"].is_object()) return;
  const auto mark = document["runs"].find(run_labels_key(entry.path));
  if (mark != document["runs"].end()) copy_labels_to_entry(*mark, entry);
}

void Library::Impl::update_labels(const std::string& path,
                                  const std::function<void(json&)>& change) {
  const std::string key = run_labels_key(path);
  marks.update([&](json& document) {
    json& mark = ensure_object(document, "runs")[key];
    if (!mark.is_object()) mark = json::object();
    change(mark);
    if (mark.empty()) document["runs"].erase(key);
  });
  collect_notices(marks);
  for (RunEntry& entry : runs)
    if (entry.path == path) {
      entry.name = entry.plain_name;
      entry.note.clear();
      entry.tags.clear();
      load_labels(entry);
    }
}

void Library::rename(const std::string& path, const std::string& name) {
  const RunEntry* const entry = find(path);
  const bool is_default = entry != nullptr && name == entry->plain_name;
  impl_->update_labels(path, [&](json& labels) { set_run_name(labels, is_default ? "" : name); });
}

void Library::set_note(const std::string& path, const std::string& note) {
  impl_->update_labels(path, [&](json& labels) { set_run_note(labels, note); });
}

void Library::set_tags(const std::string& path, const std::vector<std::string>& tags) {
  impl_->update_labels(path, [&](json& labels) { set_run_tags(labels, tags); });
}

void Library::Impl::move_to_trash(const std::string& path) {
  // Record the deletion before moving the file: an unrecorded file would stay in the trash forever.
  const std::string to = trash().add_entry(path, clock());
  collect_notices(marks);
  move_run(path, to);
}

void Library::remove_lab(const std::string& path) {
  Impl& in = *impl_;
  if (!in.trouble.empty()) throw StorageError("cannot delete: " + in.trouble);
  if (fs::path(path).parent_path() != fs::path(in.folders.data + "/labs") ||
      fs::path(path).extension() != ".md")
    throw StorageError(path + " is not one of your own labs");
  in.move_to_trash(path);
}

void Library::remove(const std::string& path) {
  Impl& in = *impl_;
  if (!in.trouble.empty()) throw StorageError("cannot delete: " + in.trouble);
  if (recording_marker_state(path) == RecordingMarkerState::held)
    throw StorageError(fs::path(path).filename().string() +
                       " is being recorded: close its window first");
  if (fs::path(path).parent_path() != fs::path(in.runs_folder()))
    throw StorageError(path + " is not one of the library's runs");
  in.move_to_trash(path);
  ::unlink(recording_marker_path(path).c_str());
  std::erase_if(in.runs, [&](const RunEntry& entry) { return entry.path == path; });
}

void Library::restore(const std::string& path) {
  Impl& in = *impl_;
  in.trash().restore(path);
  in.collect_notices(in.marks);
  rescan_runs();
}

void Library::recover_run(const std::string& path) {
  const FileLock lock(recording_marker_path(path), FileLock::Mode::alone_now);
  if (!lock.held()) {
    if (recording_marker_state(path) == RecordingMarkerState::none) return;
    throw StorageError(fs::path(path).filename().string() + " is being recorded by another window");
  }
  try {
    merge_run_sidecars(path);
  } catch (const std::exception& why) {
    throw StorageError(path + " cannot be finalized: " + why.what());
  }
  ::unlink(recording_marker_path(path).c_str());
  for (RunEntry& entry : impl_->runs)
    if (entry.path == path) entry.cut_off = false;
  rescan_runs();
}

void Library::import(const std::vector<std::string>& paths) {
  Impl& in = *impl_;
  if (!in.trouble.empty()) throw StorageError("cannot import: " + in.trouble);
  in.jobs.post([&in, paths] {
    for (std::size_t i = 0; i < paths.size() && !in.jobs.cancelled(); ++i) {
      try {
        in.import_run(paths[i], static_cast<double>(i) / static_cast<double>(paths.size()),
                      1.0 / static_cast<double>(paths.size()));
      } catch (const std::exception& why) {
        const std::lock_guard lock(in.mutex);
        in.found_said.push_back(why.what());
      }
    }
    in.scan_runs(true);
  });
}

void Library::Impl::import_run(const std::string& path, double part, double share) {
  if (fs::path(path).parent_path() == fs::path(runs_folder())) return;  // Already in the library.
  record::read_run_summary(path);  // Throws if it is not a run.
  const std::string to = unused_path(runs_folder(), fs::path(path).stem().string(), ".run");
  std::vector<std::string> made;
  try {
    for (const char* ending : {"-wal", ""}) {
      std::error_code error;
      const std::string from = path + ending;
      if (!fs::exists(from, error)) continue;
      copy_file(from, to + ending, [&](double done) {
        return jobs.report_progress("Copying " + fs::path(path).filename().string(),
                                    part + share * done);
      });
      made.push_back(to + ending);
    }
    SharedJson names(folders.data + "/runs.json");  // `marks` belongs to the UI thread.
    names.update([&](json& document) {
      ensure_object(ensure_object(document, "runs"), run_labels_key(to).c_str())["kept"] = true;
    });
  } catch (...) {
    for (const auto& file : made) ::unlink(file.c_str());
    throw;
  }
}

// --- Labs, preferences, recent.

const std::map<std::string, LabProgress>& Library::progress() const { return impl_->labs; }

void Library::save_progress(const std::string& lab, const LabProgress& progress) {
  Impl& in = *impl_;
  if (const auto existing = in.labs.find(lab);
      existing != in.labs.end() && existing->second == progress)
    return;
  LabProgress saved = progress;
  // Reviewing old questions does not count as working on the lab.
  if (in.labs[lab].reviews == saved.reviews) saved.when = in.clock();
  in.labs[lab] = saved;
  in.progress.update([&](json& document) { document[lab] = encode_json(saved); });
  in.collect_notices(in.progress);
}

Preferences Library::load_preferences() {
  Impl& in = *impl_;
  const Preferences loaded = preferences_from_json(in.preferences.read());
  in.collect_notices(in.preferences);
  in.kept_preferences = encode_json(loaded);
  return loaded;
}

void Library::save_preferences(const Preferences& preferences) {
  Impl& in = *impl_;
  const json now = encode_json(preferences);
  if (now == in.kept_preferences) return;
  // Keep other windows' changes, unless the same preference was changed here.
  in.preferences.update([&](json& document) {
    for (const auto& [name, value] : now.items())
      if (!in.kept_preferences.contains(name) || in.kept_preferences[name] != value)
        document[name] = value;
  });
  in.collect_notices(in.preferences);
  in.kept_preferences = now;
}

std::vector<RecentItem> Library::recent_items() { return read_recent_items(impl_->recent.read()); }

void Library::add_recent(const RecentItem& item) {
  impl_->recent.update([&](json& document) { add_recent_item(document, item); });
}

}  // namespace library
