// The folder of run files: lists them, reads their headers, and detects which are being written.
// Headers are cached by modification time and size, so listing a thousand runs is instant.
//
// A run being recorded has a marker `<run>.open` next to it, locked by its window. The marker
// outlives the process but the lock does not, so an unlocked marker means that the window exited
// without closing the run.
#pragma once
#include <atomic>
#include <functional>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "app/library/library.h"

namespace library {

enum class RecordingMarkerState : std::uint8_t { none, held, left };
RecordingMarkerState recording_marker_state(const std::string& run);
std::string recording_marker_path(const std::string& run);
// Creates and locks a marker. Returns its descriptor, or -1 if the run or the marker already
// exists. Throws Refused.
int create_recording_marker(const std::string& run);

// A portable, shell-safe file name made from a lab name and a time.
std::string make_run_file_stem(const std::string& lab, std::int64_t when);
// The lab name in such a stem; empty if the stem has another form.
std::string lab_of_stem(const std::string& stem);
// The display name for a run with such a stem: "Losing the leader, 14:22:34".
std::string default_run_name(const std::string& stem, const std::string& lab_title);
// Moves a run and its sidecar files. Throws Refused, in which case nothing was moved.
void move_run(const std::string& from, const std::string& to);
// For a file that read_brief() accepts. Also true when in doubt, because this check guards
// deletion.
bool has_bookmarks(const std::string& path);
// Merges the sidecar files of one of our interrupted runs into the run file. Throws
// record::StoreError.
void merge_run_sidecars(const std::string& run);
// The first of `name`, `name-2`, ... that does not exist. `ending` follows the number.
std::string unused_path(const std::string& folder, const std::string& name,
                        const std::string& ending);

// Lists all runs in the folder, without names, notes and tags. `cache` holds earlier results and is
// updated. `progress` receives the fraction done and the runs found so far, and returns false to
// stop.
using ScanCallback = std::function<bool(double part, const std::vector<RunEntry>& so_far)>;
std::vector<RunEntry> scan_run_folder(const std::string& folder, nlohmann::json& cache,
                                      const ScanCallback& progress);

}  // namespace library
