// Persistent state in the user's data folder: recorded runs with their names, notes and tags; lab
// progress; preferences. Files are replaced by atomic rename, so a crash leaves the old or the new
// version. Several windows may be open at once; each writes only its own changes.
#pragma once
#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "mechanisms/core/time.h"

namespace library {

struct RunEntry {
  std::string path;
  std::string name;        // Set by the user; defaults to plain_name.
  std::string plain_name;  // Lab title and start time; for an imported run, its file name.
  std::string lab, world;
  std::string lab_title;  // From the lab's text; empty if it has none or was not read yet.
  std::uint64_t seed = 0;
  std::int64_t when = 0;   // Unix time of the file's last write.
  std::int64_t began = 0;  // Unix time of the run's start; 0: not recorded.
  std::uint64_t bytes = 0;
  std::uint64_t events = 0;
  core::Duration length{};  // In the run's own time.
  std::string note;
  std::vector<std::string> tags;
  bool recording = false;  // A live window is writing it.
  bool cut_off = false;    // The window writing it crashed before closing it.
  std::string trouble;     // Why it cannot be read; empty if it can.
  bool kept = false;       // It has bookmarks or was imported.
};
// True for a complete run without a name, note, tag or bookmark.
bool is_unlabeled_run(const RunEntry& run);
std::uint64_t bytes_of_unnamed(const std::vector<RunEntry>& runs);

// The results of a challenge so far.
struct ChallengeProgress {
  std::size_t tries = 0;  // Attempts that were won or lost.
  bool won = false;
  double best = 0;    // The best winning score.
  std::string score;  // What the score measures: `fewest commands`.
  bool operator==(const ChallengeProgress&) const = default;
};

// The result of asking a wrong prediction again.
struct ReviewResult {
  std::int64_t when = 0;
  bool right = false;
  bool operator==(const ReviewResult&) const = default;
};

struct LabProgress {
  std::size_t steps_done = 0, steps = 0;
  std::size_t hints = 0;  // Steps whose hint was opened.
  // (step, question) -> choice, on the first try.
  std::map<std::pair<std::size_t, std::size_t>, std::size_t> answers;
  // Confidence: 0: a guess, 1: fairly, 2: certain.
  std::map<std::pair<std::size_t, std::size_t>, std::size_t> sure;
  std::map<std::pair<std::size_t, std::size_t>, ReviewResult> reviews;  // For wrong answers.
  std::map<std::string, ChallengeProgress> challenges;                  // By title.
  std::size_t right_answers = 0;
  std::int64_t when = 0;  // Time of the last change.
  // Steps that were predicted and not yet done. Nothing may tell whether their answers are right.
  std::set<std::size_t> pending_steps{};
  bool operator==(const LabProgress&) const = default;
};

// What was on screen when the window closed. The next start offers to continue from there.
struct LastView {
  std::string run, title;    // The run file (empty: none) and its lab's title.
  core::Time at{};           // The moment.
  std::string node, filter;  // The selected node's name and the event filter.
  bool operator==(const LastView&) const = default;
};

struct Preferences {
  float scale = 0;             // 0: use the screen's scale.
  std::string theme = "dark";  // A name, or the path of a theme file.
  int width = 1600, height = 1000;
  bool maximized = false;
  // Panel sizes, as fractions of the window.
  float left = 0.206f, right = 0.325f, bottom = 0.34f, details = 0.25f;
  float lesson_plots = 0.28f;  // Below the stage: a step's one or two plots,
  float plot_strip = 0.2f;     // and any others.
  // The share of a step's last one, two or three plots in the room that they have with the one before.
  std::array<float, 3> step_plots{0.5f, 0.667f, 0.75f};
  bool all_panels = false;  // Whichever of them the step names.
  std::vector<std::string> hidden_panels;
  std::string enlarged_panel;  // It fills the workbench. Empty: none does.
  bool stop_at_violation = true;
  bool slow_down = true;                        // Automatically, at decisive moments.
  std::uint64_t run_limit = 0;                  // Maximum bytes per run file; 0: unlimited.
  std::uint64_t unnamed_limit = 2'000'000'000;  // Maximum bytes for all unnamed runs; 0: unlimited.
  // Which plots a lab shows: see panels/plots/plots.h.
  std::map<std::string, std::vector<std::string>> plots;
  LastView last;
  std::string report_seen;  // The newest dismissed crash report: see crash_report.h.
  bool operator==(const Preferences&) const = default;
};

// A recently opened item.
struct RecentItem {
  std::string path;  // A run's path, or a lab's name or file.
  bool is_run = false;
  std::string name;  // For people.
  bool operator==(const RecentItem&) const = default;
};

struct Folders {
  std::string data, config;  // Empty: nothing is saved.
};
// Follows the XDG Base Directory Specification: $XDG_DATA_HOME/faultline and
// $XDG_CONFIG_HOME/faultline.
Folders standard_folders();

class Library {
 public:
  // Never throws: if nothing can be saved, it works in memory and reports why in storage_error().
  // `clock` returns Unix time.
  explicit Library(Folders folders, std::function<std::int64_t()> clock = {});
  ~Library();  // Releases all runs it created paths for.
  Library(const Library&) = delete;
  Library& operator=(const Library&) = delete;
  // Called on the library's thread when poll() has something new.
  void on_change(std::function<void()> call);

  std::string storage_error() const;  // Why nothing is saved; empty if all is well.
  // Notices for the user, such as a damaged file being moved aside.
  std::vector<std::string> take_notices();

  // --- Runs. A run being recorded has a marker file next to it, locked by its window.
  // For a single run; empty if no file can be written.
  std::string new_run_path(const std::string& lab);
  // Ends the recording. Removes a run in which nothing was done.
  void close_run(const std::string& path);
  // Rescans the folder in the background. poll() applies the results and returns true if there were
  // any.
  void rescan_runs();
  bool poll();
  // Permanently deletes unnamed runs, oldest first, until the rest fit in `limit` bytes (0: no
  // limit), and returns how many. Keeps the newest one and those in `open`. Call right after poll()
  // returned true, while its data is current.
  std::size_t prune_unnamed_runs(std::uint64_t limit, const std::vector<std::string>& open);
  const std::vector<RunEntry>& runs() const;  // Newest first.
  const RunEntry* find(const std::string& path) const;
  std::string display_name(const std::string& path) const;  // The run's name, or else its file's.
  // The description and progress of a background task. Empty when idle.
  struct JobStatus {
    std::string words;
    double part = 0;
  };
  std::optional<JobStatus> job_status() const;
  void cancel();  // Stops the copy or scan, leaving everything as it was.
  void wait();    // Blocks until idle. For the command line and tests.

  // These throw Refused (atomic_file.h) with a message for the user.
  void rename(const std::string& path, const std::string& name);
  void set_note(const std::string& path, const std::string& note);
  void set_tags(const std::string& path, const std::vector<std::string>& tags);
  void remove(const std::string& path);       // Moves it to the trash for 30 days.
  void restore(const std::string& path);      // Moves it back from the trash.
  void recover_run(const std::string& path);  // Finalizes an interrupted run.
  // Copies external files into the library, on the library's thread. Failures are reported as
  // notices.
  void import(const std::vector<std::string>& paths);

  // --- Labs. The user's own labs are files under `labs/` in the data folder.
  void remove_lab(const std::string& path);  // Trashed and restored like runs. Throws Refused.
  const std::map<std::string, LabProgress>& progress() const;
  void save_progress(const std::string& lab, const LabProgress& progress);
  // --- Preferences
  Preferences load_preferences();
  // Writes only what changed since the last load or save.
  void save_preferences(const Preferences& preferences);
  // --- Recent items: newest first, at most 12.
  std::vector<RecentItem> recent_items();
  void add_recent(const RecentItem& item);

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace library
