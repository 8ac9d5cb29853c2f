// Opens a file that the user named or dropped: a run, a lab, a theme or a sweep. Anything else is
// reported. Validating a large run takes a while, so it happens on a background thread and can be
// cancelled.
#pragma once
#include <atomic>
#include <memory>
#include <string>
#include <variant>

#include "app/library/background_task.h"
#include "labs/analysis/sweep/sweep_analysis.h"
#include "labs/engine/record/recording.h"

namespace window {

// A file's type, detected from its first bytes and its name.
// sweep: the folder or a file in it.
enum class FileKind : std::uint8_t { run, lab, theme, sweep, other, none };
FileKind kind_of_file(const std::string& path);

using RunFile = std::shared_ptr<const record::Recording>;
struct LabFile {};    // To be opened by OpenLab.
struct ThemeFile {};  // To be opened by SetTheme.
struct SweepFolder {
  std::shared_ptr<const sweep::SweepAnalysis> study;
  std::string folder;
};
struct OpenError {
  std::string message;
};
using FileContent = std::variant<RunFile, LabFile, ThemeFile, SweepFolder, OpenError>;

// Reports a failure or a cancellation in the result.
FileContent open_file(const std::string& path, const std::atomic<bool>& cancelled);

// After half a second, draws a progress bar with a Cancel button in a dialog. `elapsed` is in
// seconds.
void draw_open_progress(const std::string& path, library::Task& task, double elapsed);

}  // namespace window
