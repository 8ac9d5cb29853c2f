// The plain tables of a run file: what people ask about, readable with any SQLite client. Unlike the blocks of
// events, they are the same in every later format, which may only add further tables and views.
// assets/docs/run-files.md describes them.
#pragma once
#include <array>
#include <functional>
#include <memory>
#include <string>
#include <variant>
#include <vector>

#include "labs/engine/record/run_file.h"

namespace record {

// One row of `samples`, `outcomes` or `subscriptions` covers this much time.
inline constexpr core::Duration kTableInterval = std::chrono::seconds(1);
inline constexpr const char* kEndKey = "end_ns";  // In `meta`: how far the tables reach.

// In the order of the statements in kPlainSchema.
enum class PlainTable : std::uint8_t {
  commands,
  roles,
  violations,
  measures,
  samples,
  outcomes,
  subscriptions
};
constexpr auto names(PlainTable) {
  return std::array<std::string_view, 7>{"commands", "roles",    "violations",   "measures",
                                         "samples",  "outcomes", "subscriptions"};
}
extern const char* const kPlainSchema;

struct PlainRow {
  using Cell = std::variant<std::monostate, std::int64_t, double, std::string>;
  PlainTable table{};
  std::vector<Cell> cells;  // One for each column. The row replaces any with the same key.
};

// Turns the events of a recording into rows: labs/engine/outcome/table_builder.h.
class TableSource {
 public:
  enum class Extent : std::uint8_t {
    settled,  // Intervals that are over.
    recent,   // Also the last ones, as far as they have come.
    all,      // The run has ended.
  };
  using Factory = std::function<std::unique_ptr<TableSource>(const Recording&)>;

  virtual ~TableSource() = default;
  // Reads on, up to this row of the recording, and appends the rows that are new or have changed.
  virtual void add_rows(std::size_t until, Extent extent, std::vector<PlainRow>& rows) = 0;
};

// Within a transaction. Throws StoreError.
void put_plain_rows(Database& db, const std::vector<PlainRow>& rows);
// Deletes the oldest rows, but no command, so that the tables take about this much room at most.
void limit_plain_tables(Database& db, std::uint64_t bytes);

}  // namespace record
