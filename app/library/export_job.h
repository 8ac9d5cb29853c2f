// Exports a run from the window. Opens the run if necessary.
#pragma once
#include <memory>
#include <string>

#include "app/library/background_task.h"
#include "labs/output/exports/exports.h"

namespace library {

struct ExportJobSpec {
  std::shared_ptr<const record::Recording> run;  // Null: open `from_path`.
  std::string from_path;                         // The export never replaces this file.
  const exports::Format* format = &exports::formats().front();
  exports::Range range;
  std::string metric;  // For plots: comma-separated metrics; empty: the main ones.
  std::string to_path;
  bool force = false;  // Overwrite an existing file.
};

struct ExportResult {
  std::size_t events = 0;
  std::string warning{};  // The file was written, but other tools may reject it.
  std::string error{};    // Why nothing was written; empty on success.
  bool exists = false;    // The target exists and `force` was not set.
};

inline constexpr const char* kExportCanceled = "Export cancelled. Nothing was written.";

// Its error is empty if the target may be written.
ExportResult check_export_target(const ExportJobSpec& job);
// Reports a failure or a cancellation in the result.
ExportResult run_export(const ExportJobSpec& job, Task& task);

// The user's documents folder.
std::string documents_folder();
// A portable, shell-safe file name for a run: `Split votes` -> `Split-votes.jsonl`.
std::string export_file_name(const std::string& run, const exports::Format& format);
// Expands `~/x` to the user's home folder.
std::string expand_home(const std::string& path);

}  // namespace library
