// A run file: SQLite, with plain tables for people (plain_tables.h), and every event in compressed blocks
// (block_table.h). run_store.h writes one, and open_run.h opens untrusted ones.
#pragma once
#include <atomic>
#include <functional>
#include <memory>
#include <stdexcept>
#include <string>
#include <variant>
#include <vector>

#include "labs/engine/record/recording.h"

struct sqlite3;
struct sqlite3_stmt;

namespace record {

// A file that is not a run, is damaged, or has another format. The message is one line.
struct BadRun : std::runtime_error {
  using std::runtime_error::runtime_error;
};
// A file from before there were plain tables. All that can be read of it is what was run; there are no nodes.
struct RunWithoutTables : BadRun {
  RunWithoutTables(const std::string& what, RunHeader of) : BadRun(what), header(std::move(of)) {}
  RunHeader header;
};
// Writing failed: the disk is full, the file is gone.
struct StoreError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

inline constexpr std::int32_t kApplicationId = 0x466c746c;  // "Fltl"
// Raise it when the blocks or the schema change. Of a file in any other format, only the plain tables are read.
inline constexpr std::int32_t kFormatVersion = 14;
inline constexpr std::int32_t kFirstFormatWithTables = 12;
// Keys in `meta`.
inline constexpr const char* kBeganKey = "began_ns";  // Nanoseconds since 1970, UTC.
// Present until the writer has stored the last event.
inline constexpr const char* kUnfinishedKey = "unfinished";
// The CREATE statements besides those of kPlainSchema: what was run, which no format may change either, and the events.
extern const char* const kHeaderSchema;
extern const char* const kBlockSchema;

// A run file and the files that SQLite keeps beside it. An empty path has none.
std::vector<std::string> run_file_paths(const std::string& path);
void remove_run_file(const std::string& path);  // Deletes all of those files.

// A connection. Closes itself.
class Database {
 public:
  // `foreign`: read-only and treated as immutable; side files are ignored. `scratch`: it has no path, and is gone with the connection.
  enum class Mode { create, write, read, foreign, scratch };
  Database(const std::string& path, Mode mode);
  ~Database();
  Database(const Database&) = delete;
  Database& operator=(const Database&) = delete;

  void execute(const char* sql);  // Throws StoreError.
  std::int64_t query_integer(
      const char* sql);  // Runs a query that returns one number; throws StoreError.
  sqlite3* get() const { return db_; }
  std::string error() const;

 private:
  sqlite3* db_ = nullptr;
};

class Statement {
 public:
  Statement(Database& db, const char* sql);
  ~Statement();
  Statement(const Statement&) = delete;
  Statement& operator=(const Statement&) = delete;

  Statement& bind(int at, std::monostate);
  Statement& bind(int at, std::int64_t v);
  Statement& bind(int at, double v);
  Statement& bind(int at, const std::string& v);
  Statement& bind(int at, core::BytesView v);  // NULL when it is empty. Must live until the step.
  bool step();  // True: there is a row. Resets itself at the end. Throws StoreError.
  void reset();
  std::int64_t integer(int column) const;
  double real(int column) const;
  std::string text(int column) const;
  core::BytesView blob(int column) const;  // Valid until the next step.
  bool is_integer(int column) const;
  bool is_text(int column) const;
  bool is_null(int column) const;

 private:
  Database& db_;
  sqlite3_stmt* statement_ = nullptr;
};

// Creates a private folder for large files in $TMPDIR, or else /var/tmp, since /tmp may be in
// memory. Throws StoreError.
std::string make_scratch_folder();

}  // namespace record
