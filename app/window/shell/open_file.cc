#include "app/window/shell/open_file.h"

#include <cmath>
#include <filesystem>

#include "app/window/widgets/card.h"
#include "app/window/widgets/widgets.h"
#include "labs/engine/catalog/open_run_with_kinds.h"
#include "labs/text/format.h"

namespace window {
namespace {

namespace fs = std::filesystem;

constexpr double kProgressDelay = 0.5;  // Seconds before progress is shown.

std::string file_name(const std::string& path) { return fs::path(path).filename().string(); }

// The folder of the sweep that this path belongs to; empty if none.
std::string sweep_folder(const std::string& path) {
  std::error_code error;
  const std::string name = file_name(path);
  const fs::path folder = fs::is_directory(path, error) ? fs::path(path)
                          : name == "sweep.json" || name == "results.jsonl"
                              ? fs::absolute(path, error).parent_path()
                              : fs::path();
  return !folder.empty() && fs::is_regular_file(folder / "sweep.json", error) ? folder.string()
                                                                              : "";
}

}  // namespace

FileKind kind_of_file(const std::string& path) {
  std::error_code error;
  if (!sweep_folder(path).empty()) return FileKind::sweep;
  if (!fs::is_regular_file(path, error)) return FileKind::none;
  if (record::is_run_file(path)) return FileKind::run;
  const std::string ending = fs::path(path).extension().string();
  // A run that was interrupted at its very start should still be reported as a run.
  if (ending == ".run") return FileKind::run;
  return ending == ".md" ? FileKind::lab : ending == ".toml" ? FileKind::theme : FileKind::other;
}

FileContent open_file(const std::string& path, const std::atomic<bool>& cancelled) {
  try {
    switch (kind_of_file(path)) {
      case FileKind::run:
        return catalog::open_run(path, &cancelled);
      case FileKind::lab:
        return LabFile{};
      case FileKind::theme:
        return ThemeFile{};
      case FileKind::sweep: {
        const std::string folder = sweep_folder(path);
        return SweepFolder{
            std::make_shared<const sweep::SweepAnalysis>(sweep::read_sweep_results(folder)),
            folder};
      }
      case FileKind::other:
        return OpenError{file_name(path) +
                         " is not a run (.run), lab (.md), theme (.toml) or sweep."};
      case FileKind::none:
        break;
    }
    std::error_code error;
    return OpenError{fs::is_directory(path, error)
                         ? file_name(path) + " is a folder: drop the files inside it instead."
                         : "No such file: " + path + "."};
  } catch (const std::exception& why) {
    return OpenError{cancelled ? file_name(path) + " was not opened: cancelled." : why.what()};
  }
}

void draw_open_progress(const std::string& path, library::Task& task, double elapsed) {
  if (elapsed < kProgressDelay) return;
  const Dialog dialog("opening", {.in_front = false});
  fitted_text("Checking " + file_name(path), ImGui::GetContentRegionAvail().x);
  std::error_code error;
  const auto bytes = fs::file_size(path, error);
  muted_text((error ? std::string("a file") : strings::format_bytes(static_cast<double>(bytes))) +
             " \u00b7 for " + std::to_string(static_cast<int>(elapsed)) + " s");
  gap(10);
  // SQLite does not report its check's progress, so the bar is indeterminate.
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const float wide = ImGui::GetContentRegionAvail().x, part = wide / 4;
  progress_bar(0, wide);
  const auto phase = static_cast<float>(0.5 - 0.5 * std::cos(elapsed * 2));
  ImGui::GetWindowDrawList()->AddRectFilled({at.x + (wide - part) * phase, at.y},
                                            {at.x + (wide - part) * phase + part, at.y + px(4)},
                                            theme().accent, px(2));
  gap(14);
  if (button("Cancel")) task.cancel();
}

}  // namespace window
