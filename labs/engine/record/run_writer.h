// Writes the tables of a run file, one transaction at a time. Commits go to SQLite's write-ahead
// log first, and into the file itself on checkpoint(). Until then, a copy of the file alone is
// incomplete.
#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "labs/engine/record/block_table.h"
#include "labs/engine/record/plain_tables.h"

namespace record {

class RunWriter {
 public:
  // Into an empty file.
  RunWriter(const std::string& path, const RunHeader& header, std::optional<WallTime> began);
  explicit RunWriter(const std::string& path);  // Continues a run file that it started earlier.
  RunWriter(const RunWriter&) = delete;
  RunWriter& operator=(const RunWriter&) = delete;

  // All of these throw StoreError if the disk is full or fails, and then change nothing.
  void run_in_transaction(const std::function<void()>& change);
  // Within a transaction:
  void put_names(const Recording& recording, std::size_t begin, std::size_t end);
  enum class RowSelection { all, kept_in_gaps };
  void put_rows(const Recording& recording, std::size_t begin, std::size_t end,
                RowSelection which = RowSelection::all);
  void put_tables(const std::vector<PlainRow>& rows, core::Time end);
  void limit_tables(std::uint64_t bytes) { limit_plain_tables(db_, bytes); }
  void put_meta(const char* key, const core::Bytes& value);
  void put_meta(const char* key, const std::string& value);
  void mark_finished();
  // Removes the whole chunks [begin, end), except the rows that gaps keep and, unless `hard`, each node's last
  // displayed state. Returns the count.
  std::uint64_t prune_rows(std::size_t begin, std::size_t end, bool hard);

  // The log has grown to its usual size.
  bool checkpoint_due() const { return log_pages_ >= max_log_pages_; }
  void checkpoint_passive();  // Skips what a reader is currently using.
  void checkpoint();          // Merges everything, emptying the log.

  std::size_t row_count();  // Up to the last one.
  std::size_t names();
  Event last_event_up_to(
      std::size_t row);             // Or the closest earlier one. Only its time and id are set.
  std::uint64_t file_size();        // The file's size once everything is merged,
  std::uint64_t reusable_bytes();   // and how much of that new rows will reuse first.
  std::uint64_t wal_bytes() const;  // Not yet merged.
  void set_wal_limit(std::uint64_t bytes);
  void run_sql(const char* sql) { db_.execute(sql); }

 private:
  void configure();
  std::uint64_t prune_chunk(std::size_t begin, bool hard);

  Database db_;
  BlockTable blocks_{db_};
  std::vector<StoredEvent> events_;  // Scratch space, kept to reuse its memory.
  int log_pages_ = 0, max_log_pages_;
};

}  // namespace record
