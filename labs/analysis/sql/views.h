// A run as SQL sees it: a few views with the columns that queries need, each computed on demand
// from the recording. The run file itself is never exposed to SQL, so only validated events from an
// untrusted file get through.
#pragma once
#include <memory>
#include <string>
#include <variant>
#include <vector>

#include "labs/engine/record/recording.h"

namespace sql {

struct Column {
  const char* name;
  const char* type;  // INTEGER, REAL, TEXT, BLOB
  const char* says;
};

struct View {
  const char* name;
  const char* says;
  std::vector<Column> columns;
  bool is_plain_table = false;  // A run file has it under the same name, with the same columns.
};

// All views: those of the events, and then those that a run file has as plain tables.
const std::vector<View>& views();

// NULL, a number, text, bytes.
using Cell = std::variant<std::monostate, std::int64_t, double, std::string, core::Bytes>;

// The rows of one view of one recording, counted from 0.
class RowSource {
 public:
  virtual ~RowSource() = default;
  virtual std::size_t count() = 0;
  // `column` indexes the view's columns. Throws BadRun if the file is damaged there.
  virtual Cell cell(std::size_t row, int column) = 0;
  // Whether this column is a non-decreasing integer, so that rows can be found by binary search.
  virtual bool is_sorted_by(int column) const = 0;
};

// One for each of views(), in that order. Shared data is read once, on first use. The recording
// must outlive them.
std::vector<std::unique_ptr<RowSource>> make_row_sources(const record::Recording& recording);

}  // namespace sql
