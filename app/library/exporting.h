// Runs a cancellable export on a background thread. Opens the run if necessary, and writes to a temporary file next to the
// target.
#pragma once
#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include "labs/output/exports/exports.h"

namespace library {

struct ExportJob {
  std::shared_ptr<const record::Recording> run;  // Null: open `from_path`.
  std::string from_path;
  const exports::Format* format = &exports::formats().front();
  exports::Range range;
  std::string metric;  // For plots: comma-separated metrics; empty: the main ones.
  std::string to_path;
  bool force = false;  // Overwrite an existing file.
};

class Exporting {
 public:
  struct Done {
    std::size_t events = 0;
    std::string warning;  // The file was written, but other tools may reject it.
    std::string trouble;  // Why nothing was written; empty on success.
    bool exists = false;  // The target exists and `force` was not set.
    bool cancelled = false;
  };
  Exporting(ExportJob job, std::function<void()> on_change);
  ~Exporting();  // Cancels.
  Exporting(const Exporting&) = delete;
  Exporting& operator=(const Exporting&) = delete;

  double part() const { return part_.load(); }
  void cancel() { cancelled_ = true; }
  std::optional<Done> done() const;  // Empty while still running.
  const ExportJob& job() const { return job_; }

 private:
  Done write();

  const ExportJob job_;
  std::function<void()> on_change_;
  std::atomic<bool> cancelled_{false};
  std::atomic<double> part_{0};
  mutable std::mutex mutex_;
  std::optional<Done> done_;
  std::thread thread_;
};

// The user's documents folder.
std::string documents_folder();
// A portable, shell-safe file name for a run: `Split votes` -> `Split-votes.jsonl`.
std::string export_name(const std::string& run, const exports::Format& format);
// Expands `~/x` to the user's home folder.
std::string expanded(const std::string& path);

}  // namespace library
