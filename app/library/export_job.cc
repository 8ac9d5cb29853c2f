#include "app/library/export_job.h"

#include <cctype>
#include <cstdlib>
#include <filesystem>

#include "labs/engine/catalog/open_run_with_kinds.h"
#include "labs/output/exports/atomic_output.h"
#include "mechanisms/core/codec.h"

namespace library {

namespace fs = std::filesystem;

ExportResult check_export_target(const ExportJobSpec& job) {
  std::error_code ignored;
  const fs::path folder = fs::path(job.to_path).parent_path();
  if (!fs::is_directory(folder, ignored))
    return {.error = "No such folder: " + folder.string() + "."};
  if (exports::holds_input(job.to_path, {job.from_path}))
    return {.error = "The export would replace the run's own file. Choose another name."};
  if (!job.force && fs::exists(fs::symlink_status(job.to_path, ignored)))
    return {.error = job.to_path + " already exists.", .exists = true};
  return {};
}

ExportResult run_export(const ExportJobSpec& job, Task& task) {
  if (ExportResult refused = check_export_target(job); !refused.error.empty()) return refused;
  exports::ExportRequest request{job.format, job.to_path, job.force, job.range};
  request.inputs = {job.from_path};
  request.metric = job.metric;
  request.progress = [&](double part) {
    task.set_progress(part);
    return !task.cancelled();
  };
  try {
    const auto run = job.run ? job.run : catalog::open_run(job.from_path, &task.cancelled());
    const auto written = exports::export_recording(*run, request);
    return {.events = written.events, .warning = written.warning};
  } catch (const exports::ExportCanceled&) {
    return {.error = kExportCanceled};
  } catch (const std::exception& why) {
    return {.error = why.what()};
  }
}

std::string documents_folder() {
  const char* const home = std::getenv("HOME");
  if (home == nullptr || home[0] != '/') return "/tmp";
  std::error_code error;
  const std::string documents = std::string(home) + "/Documents";
  return fs::is_directory(documents, error) ? documents : home;
}

std::string export_file_name(const std::string& run, const exports::Format& format) {
  std::string name;
  for (const char c : run) {
    const bool plain =
        std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || (c == '.' && !name.empty());
    if (plain) name += c;
    else if (!name.empty() && name.back() != '-') name += '-';
  }
  while (!name.empty() && (name.back() == '-' || name.back() == '.')) name.pop_back();
  if (name.empty()) name = "run";
  return name.substr(0, 120) + std::string(format.ending);
}

std::string expand_home(const std::string& path) {
  const char* const home = std::getenv("HOME");
  if (home == nullptr || (path != "~" && !path.starts_with("~/"))) return path;
  return home + path.substr(1);
}

}  // namespace library
