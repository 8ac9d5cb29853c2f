// A run file: SQLite with plain, documented tables, so that any tool can read it. This is the only
// code that talks to SQLite; run_store.h uses it to write, and open_run.h to open untrusted files.
#pragma once
#include <atomic>
#include <functional>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include "labs/engine/record/recording.h"

struct sqlite3;
struct sqlite3_stmt;

namespace record {

// A file that is not a run, is damaged, or has another format. The message is one line.
struct BadRun : std::runtime_error {
  using std::runtime_error::runtime_error;
};
// Writing failed: the disk is full, the file is gone.
struct StoreError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

inline constexpr std::int32_t kApplicationId = 0x466c746c;  // "Fltl"
inline constexpr std::int32_t kFormatVersion = 8;  // A file of any other format is refused.
// Keys in `meta`.
inline constexpr const char* kBeganKey = "began_ns";  // Nanoseconds since 1970, UTC.
// Present until the writer has stored the last event.
inline constexpr const char* kUnfinishedKey = "unfinished";
extern const char* const kSchema;  // Every CREATE statement.

// A connection. Closes itself.
class Database {
 public:
  // `foreign`: read-only and treated as immutable; side files are ignored.
  enum class Mode { create, write, read, foreign };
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
  bool is_real(int column) const;
  bool is_text(int column) const;
  bool is_blob(int column) const;
  bool is_null(int column) const;

 private:
  Database& db_;
  sqlite3_stmt* statement_ = nullptr;
};

// Reads chunks of the events table, and validates every row, since the file may be untrusted.
class RunFileChunks : public ChunkSource {
 public:
  RunFileChunks(std::unique_ptr<Database> db, std::size_t nodes);
  ~RunFileChunks() override;
  std::shared_ptr<const Chunk> load(std::size_t index) override;
  // Sets the number of rows and names; until then they are treated as unlimited. `ends`: for a file
  // with gaps, the table row number of each chunk's last row; otherwise empty, and rows are
  // contiguous.
  void set_bounds(std::size_t rows, std::size_t names, std::vector<std::int64_t> ends = {}) {
    rows_ = rows;
    names_ = names;
    ends_ = std::move(ends);
  }
  // From now on, the file may lack rows of the run being recorded. Each reads as an empty note, so
  // that the others keep their positions.
  void allow_missing_rows() { may_miss_ = true; }
  // Closes the file while `change` does something that needs exclusive access. Readers wait
  // meanwhile.
  void reopen(const std::string& path, const std::function<void()>& change);

 private:
  void open(std::unique_ptr<Database> db);
  void read_rows(Chunk& chunk);
  Event last_event_before(std::int64_t row);

  std::mutex mutex_;
  std::unique_ptr<Database> db_;
  std::unique_ptr<Statement> select_;  // Null when the file could not be opened again.
  std::size_t nodes_;
  std::size_t rows_ = ~std::size_t{0}, names_ = ~std::size_t{0};
  std::vector<std::int64_t> ends_;
  std::atomic<bool> may_miss_{false};
};

// Creates a private folder for large files in $TMPDIR, or else /var/tmp, since /tmp may be in
// memory. Throws StoreError.
std::string make_scratch_folder();

}  // namespace record
