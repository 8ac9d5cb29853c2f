#include "labs/output/exports/sqlite_export.h"

#include <algorithm>
#include <cmath>
#include <fstream>

#include "labs/analysis/sql/views.h"
#include "labs/engine/record/run_file.h"
#include "labs/output/exports/writers.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace exports {
namespace {

// SQLite cannot write to a file without a name, so this one is opened first and loses its name at once. Nothing
// is left behind, however the program ends.
class NamelessDatabase {
 public:
  NamelessDatabase() {
    const std::string folder = record::make_scratch_folder(), path = folder + "/export";
    db_ = std::make_unique<record::Database>(path, record::Database::Mode::create);
    db_->execute(
        "PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF; PRAGMA cache_size = -65536; PRAGMA "
        "user_version = 1");
    file_.open(path, std::ios::binary);
    remove_own_files(folder, [](const std::string&) { return true; });
    db_->execute("BEGIN");
  }

  record::Database& operator*() const { return *db_; }

  void copy_to(AtomicOutput& out) {
    db_->execute("COMMIT");
    std::string block(1 << 20, '\0');
    while (file_.read(block.data(), std::ssize(block)).gcount() > 0)
      out.write(std::string_view(block).substr(0, static_cast<std::size_t>(file_.gcount())));
    if (file_.bad()) throw record::StoreError("the temporary database cannot be read");
  }

 private:
  std::unique_ptr<record::Database> db_;
  std::ifstream file_;
};

void insert_row(record::Statement& insert, const std::vector<sql::Cell>& cells) {
  int column = 0;
  for (const sql::Cell& cell : cells)
    std::visit([&](const auto& value) { insert.bind(++column, value); }, cell);
  insert.step();
}

void put_meta_table(record::Database& db,
                    std::initializer_list<std::pair<const char*, std::string>> entries) {
  db.execute("CREATE TABLE meta(key TEXT PRIMARY KEY, value TEXT)");
  record::Statement insert(db, "INSERT INTO meta VALUES(?, ?)");
  for (const auto& [key, value] : entries) insert_row(insert, {key, value});
}

std::optional<int> column_named(const sql::View& view,
                                std::initializer_list<std::string_view> names) {
  for (const std::string_view name : names)
    if (const auto found = std::ranges::find(view.columns, name, &sql::Column::name);
        found != view.columns.end())
      return static_cast<int>(found - view.columns.begin());
  return std::nullopt;
}

// The first of these that a view has tells when its row began.
std::optional<int> time_column(const sql::View& view) {
  return column_named(view, {"t_ns", "sent_ns", "called_ns", "t"});
}

bool is_in_range(const sql::Cell& time, const Range& range) {
  const double* const seconds = std::get_if<double>(&time);
  const core::Time at(core::Duration(seconds != nullptr ? std::llround(*seconds * 1e9)
                                                        : std::get<std::int64_t>(time)));
  return range.from <= at && at <= range.to;
}

// Each column's description is a comment, which `.schema` shows.
void create_table(record::Database& db, const sql::View& view) {
  std::string sql = "CREATE TABLE " + std::string(view.name) + "(  -- " + view.says + "\n";
  for (const sql::Column& column : view.columns)
    sql += std::string("  ") + column.name + " " + column.type +
           (&column == &view.columns.back() ? "" : ",") + "  -- " + column.says + "\n";
  db.execute((sql + ")").c_str());
}

// By time, by what kind of thing a row is about, and by the ID that other rows refer to.
void create_indexes(record::Database& db, const sql::View& view) {
  const std::optional<int> time = time_column(view);
  for (const std::optional<int> column :
       {time, column_named(view, {"metric", "endpoint", "key", "role", "kind", "type"}),
        column_named(view, {"id"})}) {
    if (!column) continue;
    const std::string name = view.columns[static_cast<std::size_t>(*column)].name;
    db.execute(("CREATE INDEX " + std::string(view.name) + "_by_" + name + " ON " + view.name +
                "(" + name + ")")
                   .c_str());
  }
}

// `report` is called with the number of rows that have been read since its last call.
void copy_rows(record::Database& db, const sql::View& view, sql::RowSource& source,
               const Range& range, const std::function<void(std::size_t)>& report) {
  constexpr std::size_t kRowsPerReport = 4096;
  record::Statement insert(
      db, ("INSERT INTO " + std::string(view.name) + " VALUES(" +
           strings::join(std::vector<std::string>(view.columns.size(), "?"), ", ") + ")")
              .c_str());
  const std::optional<int> time = time_column(view);
  std::vector<sql::Cell> cells(view.columns.size());
  for (std::size_t row = 0, rows = source.count(); row < rows; ++row) {
    if ((row + 1) % kRowsPerReport == 0) report(kRowsPerReport);
    if (time && !is_in_range(source.cell(row, *time), range)) continue;
    for (std::size_t column = 0; column < cells.size(); ++column)
      cells[column] = source.cell(row, static_cast<int>(column));
    insert_row(insert, cells);
  }
}

}  // namespace

void write_sqlite(ExportContext& e) {
  NamelessDatabase db;
  const record::RunHeader& header = e.run.header();
  put_meta_table(*db, {{"program", header.program},
                       {"lab", header.lab},
                       {"lab_text", header.lab_text},
                       {"world", header.world},
                       {"seed", std::to_string(header.seed)},
                       {"settings", strings::join(header.settings, "\n")}});
  const auto sources = sql::make_row_sources(e.run);
  double all_rows = 1, done = 0;
  for (const auto& source : sources) all_rows += static_cast<double>(source->count());
  const auto report = [&](std::size_t rows) {
    done += static_cast<double>(rows);
    if (e.request.progress && !e.request.progress(0.95 * done / all_rows)) throw ExportCanceled{};
  };
  for (std::size_t i = 0; i < sources.size(); ++i) {
    create_table(*db, sql::views()[i]);
    copy_rows(*db, sql::views()[i], *sources[i], e.request.range, report);
    create_indexes(*db, sql::views()[i]);
  }
  db.copy_to(e.out);
  if (e.request.progress) e.request.progress(1);
}

void write_sweep_database(const sweep::SweepResults& results, AtomicOutput& out) {
  const sweep::Grid& grid = results.grid;
  const auto number = [](std::uint64_t value) { return static_cast<std::int64_t>(value); };
  NamelessDatabase db;
  put_meta_table(*db, {{"program", grid.program}, {"lab", grid.lab}, {"lab_text", grid.lab_text}});
  (*db).execute(
      "CREATE TABLE settings(cell INTEGER, setting TEXT, value TEXT, PRIMARY KEY(cell, setting));"
      "CREATE TABLE runs(run INTEGER PRIMARY KEY, cell INTEGER, seed INTEGER, passed INTEGER, "
      "violated INTEGER, why TEXT, length_s REAL, digest TEXT);"
      "CREATE TABLE figures(run INTEGER, figure TEXT, value REAL, PRIMARY KEY(run, figure));"
      "CREATE INDEX runs_by_cell ON runs(cell, seed); CREATE INDEX figures_by_figure ON "
      "figures(figure)");
  {
    record::Statement settings(*db, "INSERT OR REPLACE INTO settings VALUES(?, ?, ?)"),
        runs(*db, "INSERT INTO runs VALUES(?, ?, ?, ?, ?, ?, ?, ?)"),
        figures(*db, "INSERT OR REPLACE INTO figures VALUES(?, ?, ?)");
    for (std::uint64_t cell = 0; cell < grid.cell_count(); ++cell)
      for (const std::string& setting : grid.settings_of(cell))
        insert_row(settings, {number(cell + 1), setting.substr(0, setting.find('=')),
                              setting.substr(setting.find('=') + 1)});
    for (const auto& [run, line] : results.lines) {
      const sweep::RunOutcome outcome = sweep::parse_result_line(grid, line);
      insert_row(runs,
                 {number(run + 1), number(grid.cell_of(run) + 1), number(grid.seed_of(run)),
                  number(outcome.passed()), number(outcome.violated), outcome.why_not,
                  core::to_ms(outcome.length) / 1000, strings::format_hex(outcome.digest, 16)});
      for (const guide::Figure& figure : outcome.figures)
        insert_row(figures, {number(run + 1), figure.name, figure.value});
    }
  }
  db.copy_to(out);
}

}  // namespace exports
