// Writes a growing recording to a run file, on its own thread. Events reach the disk within 200 ms,
// so a killed process loses no more than that.
//
// When the disk is nearly full or fails, storing pauses: the run continues in memory, status()
// reports what is not on disk, and storing resumes automatically once there is space. Only events
// that did not fit in memory meanwhile are lost, and the file lists them as a gap (gaps.h).
#pragma once
#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include "labs/engine/record/plain_tables.h"

namespace record {

class FileGuard;
class LiveFileChunks;
class RunWriter;

struct DiskSpace {
  std::uint64_t free = 0, size = 0;  // In bytes.
};
DiskSpace disk_space(const std::string& path);

// The status of a growing run file, for display.
struct StoreStatus {
  std::string path;  // Empty: a temporary file.
  std::uint64_t bytes = 0;
  double bytes_per_second = 0;  // Of late.
  // How long the free space will last at this rate. Nullopt if nothing is being written, or a size
  // limit frees space.
  std::optional<std::chrono::seconds> lasts;
  std::uint64_t limit = 0;    // 0: none.
  std::string trouble;        // Why nothing is stored at the moment; empty: all is well.
  bool removed = false;       // The file is gone, for good.
  core::Time stored_until{};  // In run time: later events are only in memory,
  std::uint64_t unsaved = 0;  // and this is their number. Both are set while there is trouble.
  std::uint64_t lost = 0;     // Events that neither the file nor memory has.
};

class RunStore {
 public:
  struct Options {
    // The file is unlinked once created, so it disappears with the process, however that ends.
    // Unstored events are not flushed at the end.
    bool temporary = false;
    std::uint64_t limit = 0;  // See set_size_limit().
    std::function<DiskSpace(const std::string&)> space = disk_space;
    // Nobody reads the run while it grows, so what is safe in the file leaves the memory at once.
    bool write_only = false;
    TableSource::Factory tables{};  // Without it, the plain tables stay empty.
  };
  static constexpr std::uint64_t kMinLimit = 4u << 20;

  // Throws StoreError if the file exists or cannot be created.
  RunStore(Recording& recording, std::string path, Options options);
  RunStore(Recording& recording, std::string path)
      : RunStore(recording, std::move(path), Options{}) {}
  // Stores the remaining events, and leaves a single file that any SQLite can read. The whole
  // recording stays readable.
  ~RunStore();
  void finish();

  // The size limit for the file and its log, at least kMinLimit; 0: unlimited. Beyond it, the
  // oldest events are removed to make space, those near bookmarks last.
  void set_size_limit(std::uint64_t bytes) { limit_ = bytes; }

  StoreStatus status() const;
  // Empty while all is well; else what is not in the file, and why.
  std::string error_message() const;
  // Describes a problem with the file that was repaired. Each is returned once.
  std::string take_repair_notice();
  std::size_t stored_rows() const { return stored_.load(); }
  std::string path() const;  // May change if the file is moved.

  // For tests: what to do to the connection's file, such as `PRAGMA max_page_count = 50`.
  void inject_sql_for_test(const char* sql);

 private:
  using Clock = std::chrono::steady_clock;

  void writer_loop();
  void store_new_rows();
  std::size_t rows_in_full_chunks() const;
  void store_rows_until(std::size_t until, TableSource::Extent extent);
  void complete_tables(TableSource::Extent extent);
  void store_meta();
  void run_injected_sql();
  void handle_file_changes();
  void checkpoint();
  void checkpoint_if_due();
  void on_file_removed();
  void reopen_file(const std::string& path, bool log_is_whole);
  void check_space();
  void enforce_size_limit();
  bool prune_next_chunk();
  bool is_near_bookmark(std::size_t begin, std::size_t end);
  void pause_writing(const std::string& why);
  void resume_writing();
  void store_essential_rows();
  void close_file();
  // The file disappears with the process.
  bool is_unlinked() const { return !guard_; }
  void publish_status();

  Recording& recording_;
  const Options options_;
  std::unique_ptr<RunWriter> writer_;
  std::unique_ptr<FileGuard> guard_;  // Null: the file has no name.
  std::shared_ptr<LiveFileChunks> source_;
  std::unique_ptr<TableSource> tables_;
  std::vector<PlainRow> table_rows_;      // Until they are committed.
  bool are_tables_behind_ = false;        // They lack a part of the last interval,
  Clock::time_point tables_completed_{};  // and did not at this time.
  std::atomic<std::size_t> stored_{0};
  std::size_t stored_names_ = 1;
  // The recording's bookmarks as stored in the file,
  std::shared_ptr<const Bookmarks> stored_bookmarks_;
  Gaps stored_gaps_;         // and its gaps.
  std::size_t backlog_;      // See Recording::limit_backlog.
  std::size_t thinned_ = 0;  // Rows before this have already been thinned where possible.
  // The last event of the previous chunk if it was thinned; otherwise 0.
  std::uint64_t thinned_id_ = 0;
  core::Time stored_until_{};
  std::size_t merged_ = 0;  // These rows, up to this time, are no longer only in the log.
  core::Time merged_until_{};
  bool paused_ = false, nearly_full_ = false;
  std::string why_;            // It is paused.
  Clock::time_point retry_{};  // When to retry.
  std::uint64_t free_ = 0;     // Disk space still available to the run.
  Clock::time_point measured_{};
  std::uint64_t measured_bytes_ = 0;
  std::atomic<std::uint64_t> limit_;
  std::atomic<bool> stop_{false};
  mutable std::mutex mutex_;  // Of:
  std::string path_;          // Changed only by the store's thread.
  StoreStatus status_;
  std::string injected_, notice_;
  std::thread thread_;
};

// "recording to /tmp/a.run is paused, the disk is full: 1200 events since 12.3s are only in memory"
std::string format_store_error(const StoreStatus& status);

}  // namespace record
