// `faultline sql RUN 'select ..'`: queries a run file and prints the result as a table, CSV or
// JSON.
#include <algorithm>
#include <iostream>
#include <utility>

#include "app/cli/cli.h"
#include "app/cli/text/table.h"
#include "app/cli/text/terminal_escape.h"
#include "labs/analysis/sql/cells.h"
#include "labs/analysis/sql/query.h"
#include "labs/engine/catalog/open_run_with_kinds.h"
#include "labs/output/exports/value_format.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace cli {
namespace {

using sql::Cell;

constexpr std::size_t kMaxRows = 1000, kMaxBytes = 120;  // Per table, and per cell.

class TablePrinter : public sql::ResultSink {
 public:
  void on_columns(const std::vector<std::string>& names) override {
    rows_.emplace_back();
    for (const auto& name : names) rows_[0].push_back(escape_line(name));
  }
  bool on_row(const std::vector<Cell>& cells) override {
    more_ = rows_.size() > kMaxRows;
    if (more_) return false;
    auto& row = rows_.emplace_back();
    for (const Cell& cell : cells)
      row.push_back(strings::truncate(escape_line(sql::cell_text(cell)), kMaxBytes, " .."));
    return true;
  }
  void print() const {
    std::cout << format_table(rows_);
    if (more_)
      std::cout << "showing the first " << strings::format_integer(kMaxRows)
                << " rows; use --csv or --json for all\n";
    if (rows_.size() == 1) std::cout << "no rows\n";
  }

 private:
  std::vector<std::vector<std::string>> rows_;
  bool more_ = false;
};

class CsvPrinter : public sql::ResultSink {
 public:
  void on_columns(const std::vector<std::string>& names) override {
    on_row({names.begin(), names.end()});
  }
  bool on_row(const std::vector<Cell>& cells) override {
    line_.clear();
    for (std::size_t i = 0; i < cells.size(); ++i) {
      if (i > 0) line_ += ',';
      sql::put_csv_cell(line_, cells[i]);
    }
    std::cout << (line_ += '\n');
    return static_cast<bool>(std::cout);
  }

 private:
  std::string line_;
};

// One array, with one object per line.
class JsonPrinter : public sql::ResultSink {
 public:
  void on_columns(const std::vector<std::string>& names) override {
    for (const auto& name : names) exports::put_json_string(names_.emplace_back(), name);
    std::cout << "[";
  }
  bool on_row(const std::vector<Cell>& cells) override {
    line_ = std::exchange(any_, true) ? ",\n{" : "\n{";
    for (std::size_t i = 0; i < cells.size(); ++i) {
      line_ += (i > 0 ? "," : "") + names_[i] + ":";
      sql::put_json_cell(line_, cells[i]);
    }
    std::cout << (line_ += '}');
    return static_cast<bool>(std::cout);
  }
  void end() const { std::cout << (any_ ? "\n]\n" : "]\n"); }

 private:
  std::vector<std::string> names_;
  std::string line_;
  bool any_ = false;
};

void print_query_result(const record::Recording& recording, const SqlArguments& a) {
  sql::Limits limits;
  // A week and a half.
  limits.time = std::chrono::seconds(std::min<std::uint64_t>(a.seconds, 1'000'000));
  if (a.csv) {
    CsvPrinter csv;
    sql::run_query(recording, a.question, limits, csv);
  } else if (a.json) {
    JsonPrinter json;
    sql::run_query(recording, a.question, limits, json);
    json.end();
  } else {
    TablePrinter rows;
    sql::run_query(recording, a.question, limits, rows);
    rows.print();
  }
}

}  // namespace

std::string sql_help_text() {
  std::string out = "Views:\n";
  std::vector<std::vector<std::string>> columns;
  for (const auto& view : sql::views()) {
    columns.push_back({"  " + std::string(view.name), "", view.says});
    for (const auto& column : view.columns) columns.push_back({"", column.name, column.says});
  }
  out += format_headerless_table(columns) +
         "\nIn addition to SQLite's functions, there is an aggregate percentile(x, p): "
         "percentile(latency_ns, 99).\n\nSample "
         "queries:\n";
  for (const auto& example : sql::example_queries()) {
    out += "  " + std::string(example.asks) + "\n    ";
    for (const char* c = example.sql; *c != '\0'; ++c)
      out += *c == '\n' ? "\n    " : std::string(1, *c);
    out += "\n";
  }
  return out;
}

int run_sql(const SqlArguments& a) {
  if (a.csv && a.json) return report_error(kUsage, "--csv and --json cannot be combined");
  try {
    const auto recording = catalog::open_run(a.path);
    if (a.question.find_first_not_of(" \t\r\n;") == std::string::npos) std::cout << sql_help_text();
    else print_query_result(*recording, a);
    return kValid;
  } catch (const sql::BadQuery& bad) {
    return report_error(kUsage, bad.what());
  } catch (const record::BadRun& bad) {
    return report_error(kBadData, bad.what());
  }
}

}  // namespace cli
