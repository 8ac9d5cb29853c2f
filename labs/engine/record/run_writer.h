// Writes the tables of a run file, one transaction at a time. Commits go to SQLite's write-ahead log first, and into the file
// itself on merge(). Until then, a copy of the file alone is incomplete.
#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "labs/engine/record/run_file.h"

namespace record {

class RunWriter {
 public:
  RunWriter(const std::string& path, const RunHeader& header, std::optional<WallTime> began);  // Into an empty file.
  explicit RunWriter(const std::string& path);  // Continues a run file that it started earlier.
  RunWriter(const RunWriter&) = delete;
  RunWriter& operator=(const RunWriter&) = delete;

  // All of these throw StoreError if the disk is full or fails, and then change nothing.
  void transaction(const std::function<void()>& change);
  // Within a transaction:
  void put_names(const Recording& recording, std::size_t begin, std::size_t end);
  enum class Which { all, kept_in_gaps };
  void put_rows(const Recording& recording, std::size_t begin, std::size_t end, Which which = Which::all);
  void put_meta(const char* key, const core::Bytes& value);
  void put_meta(const char* key, const std::string& value);
  void mark_finished();
  // Removes rows [begin, end), except those that gaps keep and, unless `hard`, each node's last displayed state. Returns the
  // count.
  std::uint64_t thin_out(std::size_t begin, std::size_t end, bool hard);

  bool merge_is_due() const { return log_pages_ >= most_log_pages_; }  // The log has grown to its usual size.
  void merge_what_can_be();                                            // Skips what a reader is currently using.
  void merge();                                                        // Merges everything, emptying the log.

  std::size_t rows();  // Up to the last one.
  std::size_t names();
  Event event(std::size_t row);     // Or the closest earlier one. Only its time and id are set.
  std::uint64_t bytes();            // The file's size once everything is merged,
  std::uint64_t free_bytes();       // and how much of that new rows will reuse first.
  std::uint64_t log_bytes() const;  // Not yet merged.
  void keep_log_below(std::uint64_t bytes);
  void run(const char* sql) { db_.run(sql); }

 private:
  void prepare();

  Database db_;
  std::unique_ptr<Statement> insert_, insert_name_;
  int log_pages_ = 0, most_log_pages_;
};

}  // namespace record
