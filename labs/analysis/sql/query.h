// SQL queries over a run. Guarantees:
//   1. A query reads only the views in labs/analysis/sql/views.h: no files, settings or other
//      tables. It cannot write.
//   2. It finishes within its time and memory limits, or is aborted with an error.
//   3. An untrusted file's own tables, views and triggers play no part: the connection is an empty
//      in-memory database that exposes only events the recording has validated.
#pragma once
#include <atomic>
#include <stdexcept>
#include <string>
#include <vector>

#include "labs/analysis/sql/views.h"
#include "mechanisms/core/time.h"

namespace sql {

struct Limits {
  // SQLite's own work; time spent consuming the result is not counted.
  core::Duration time = std::chrono::seconds(30);
  // On top of what SQLite already uses in this process when the query starts.
  std::size_t memory = std::size_t{512} << 20;
  const std::atomic<bool>* cancelled = nullptr;  // Set it to cancel the query.
};

// A query that cannot be answered. The message includes the position of the error.
struct BadQuery : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// Receives the result, row by row.
class ResultSink {
 public:
  virtual ~ResultSink() = default;
  virtual void on_columns(const std::vector<std::string>& names) = 0;
  virtual bool on_row(const std::vector<Cell>& cells) = 0;  // Return false to stop.
};

// In addition to SQLite's functions there is the aggregate percentile(x, p): the x with p percent
// of the values below it, as in `faultline show`. Throws BadQuery, or BadRun if the recording's
// file is damaged.
void run_query(const record::Recording& recording, const std::string& question,
               const Limits& limits, ResultSink& answer);

// Example queries, each with its purpose.
struct ExampleQuery {
  const char* asks;
  const char* sql;
};
const std::vector<ExampleQuery>& example_queries();

}  // namespace sql
