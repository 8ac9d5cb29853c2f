// Opens a run file that may be malicious, following SQLite's advice (Defense Against The Dark Arts)
// and validating every number. Errors are one-line messages.
#pragma once
#include <atomic>
#include <memory>
#include <string>

#include "labs/engine/record/recording.h"
#include "labs/engine/record/run_file.h"

namespace record {

// Whether a file starts like a run file. Nothing else is checked.
bool is_run_file(const std::string& path);

// A file of another format is restored from its plain tables: see Recording::is_restored().
// Throws BadRun. The recording reads the file lazily, and may throw BadRun later if a row is
// damaged. Another thread can set `cancelled`, which soon causes a BadRun.
std::shared_ptr<const Recording> open_run(const std::string& path,
                                          const std::atomic<bool>* cancelled = nullptr);

// A summary for a list of runs, read in a millisecond regardless of file size. Deeper damage is
// found only by opening the run.
struct RunSummary {
  RunHeader header;
  std::size_t events = 0;         // 0 for a file of another format.
  core::Time end{};               // The time of the last event.
  std::optional<WallTime> began;  // See Recording::began.
  bool unfinished = false;        // It is still being recorded, or its recording was cut short.
};
// Throws BadRun.
RunSummary read_run_summary(const std::string& path);

}  // namespace record
