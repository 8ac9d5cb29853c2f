#include "labs/analysis/sql/plain_views.h"

#include <optional>

#include "labs/engine/outcome/table_builder.h"

namespace sql {
namespace {

// The tables of a recording in a database of their own, made on first use.
class ScratchTables {
 public:
  explicit ScratchTables(const record::Recording& recording) : recording_(recording) {}

  record::Database& get() {
    using Extent = record::TableSource::Extent;
    if (db_) return *db_;
    auto db = std::make_unique<record::Database>("", record::Database::Mode::scratch);
    db->execute(record::kPlainSchema);
    db->execute("BEGIN");
    const auto builder = outcome::make_table_builder(recording_);
    const std::size_t end = recording_.size();
    for (std::size_t row = 0; row < end;) {
      row = std::min(end, row + record::kChunkRows);
      std::vector<record::PlainRow> rows;
      builder->add_rows(row, row == end ? Extent::all : Extent::settled, rows);
      record::put_plain_rows(*db, rows);
    }
    db->execute("COMMIT");
    return *(db_ = std::move(db));
  }

 private:
  const record::Recording& recording_;
  std::unique_ptr<record::Database> db_;
};

class PlainRows : public RowSource {
 public:
  PlainRows(const View& view, std::shared_ptr<ScratchTables> tables)
      : view_(view), tables_(std::move(tables)) {}

  // Its rows are copied once, so that they can be found by their numbers.
  std::size_t count() override {
    if (select_) return count_;
    record::Database& db = tables_->get();
    const std::string name = view_.name, copy = "numbered_" + name;
    db.execute(("CREATE TABLE " + copy + " AS SELECT * FROM " + name + " ORDER BY 1").c_str());
    count_ = static_cast<std::size_t>(db.query_integer(("SELECT count(*) FROM " + copy).c_str()));
    select_.emplace(db, ("SELECT * FROM " + copy + " WHERE rowid = ?1").c_str());
    return count_;
  }
  bool is_sorted_by(int) const override { return false; }
  Cell cell(std::size_t row, int column) override {
    count();
    if (std::exchange(selected_, row) != row) {
      select_->reset();
      select_->bind(1, static_cast<std::int64_t>(row + 1)).step();
    }
    if (select_->is_null(column)) return {};
    if (select_->is_text(column)) return select_->text(column);
    return select_->is_integer(column) ? Cell(select_->integer(column))
                                       : Cell(select_->real(column));
  }

 private:
  const View& view_;
  std::shared_ptr<ScratchTables> tables_;
  std::optional<record::Statement> select_;
  std::size_t count_ = 0;
  std::optional<std::size_t> selected_;
};

std::vector<Column> series_columns(bool of_parts) {
  std::vector<Column> columns{
      {"t", "REAL", "the second that begins then; for a state, when it changed"},
      {"node", "TEXT", "who"},
      {"metric", "TEXT", "its name"},
      {"unit", "TEXT", "of the value"},
      {"value", "REAL", "a gauge's last value, a counter's increase, a timing's median"},
      {"count", "INTEGER", "samples in that second"},
      {"low", "REAL", "the least of them"},
      {"high", "REAL", "the greatest"},
      {"p99", "REAL", "of a timing"},
      {"state", "TEXT", "of a gauge of states: closed, open, .."}};
  if (of_parts)
    columns.insert(columns.begin() + 2, {"part", "TEXT", "a shard or a connection of the node"});
  return columns;
}

}  // namespace

std::vector<View> with_plain_views(std::vector<View> views) {
  const Column second{"t", "REAL", "the second that begins then"};
  const std::size_t first = views.size();
  views.push_back({"roles",
                   "each change of a role or an epoch, each start and stop",
                   {{"row", "INTEGER", "row in events"},
                    {"t", "REAL", "when, in seconds"},
                    {"node", "TEXT", "who"},
                    {"part", "TEXT", "range 7; NULL: the whole node"},
                    {"change", "TEXT", "role, start, crash, pause, resume"},
                    {"role", "TEXT", "leader, follower, primary, .."},
                    {"epoch", "REAL", "Raft: the term"}}});
  views.push_back({"series", "each metric of each node, second by second", series_columns(false)});
  views.push_back({"part_series", "the same for the parts of nodes", series_columns(true)});
  views.push_back({"outcomes",
                   "the users' requests, by the second in which they were made",
                   {second,
                    {"endpoint", "TEXT", "for a store: reads or writes"},
                    {"users", "TEXT", "their group"},
                    {"region", "TEXT", "where they have started; empty without regions"},
                    {"served", "INTEGER", "how many"},
                    {"declined", "INTEGER", "the application has said no, which is not an error"},
                    {"failed", "INTEGER", "errors and timeouts"},
                    {"unanswered", "INTEGER", "those of the failed that may have taken effect"},
                    {"open", "INTEGER", "not ended when the run did"},
                    {"p50_ms", "REAL", "the median latency of the answers"},
                    {"p90_ms", "REAL", "90 % took no longer"},
                    {"p99_ms", "REAL", "99 % took no longer"},
                    {"max_ms", "REAL", "the slowest"},
                    {"reason", "TEXT", "the most common one for a failure"}}});
  views.push_back({"subscriptions",
                   "what subscribers did with their messages, second by second",
                   {second,
                    {"broker", "TEXT", "a group"},
                    {"topic", "TEXT", "its name"},
                    {"subscriber", "TEXT", "a group"},
                    {"published", "INTEGER", "messages"},
                    {"processed", "INTEGER", "messages"},
                    {"failed", "INTEGER", "attempts"},
                    {"doubled", "INTEGER", "processed once more"},
                    {"lost", "INTEGER", "passed over for good; negative if one arrives after all"},
                    {"waiting", "INTEGER", "at the end of the second"},
                    {"oldest_ms", "REAL", "how long the oldest of them has waited"}}});
  for (View& view : std::span(views).subspan(first)) view.is_plain_table = true;
  return views;
}

void add_plain_row_sources(const record::Recording& recording,
                           std::vector<std::unique_ptr<RowSource>>& sources) {
  const auto tables = std::make_shared<ScratchTables>(recording);
  for (const View& view : views())
    if (view.is_plain_table) sources.push_back(std::make_unique<PlainRows>(view, tables));
}

}  // namespace sql
