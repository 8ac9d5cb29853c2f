#include "labs/analysis/sql/query.h"

#include <sqlite3.h>

#include <algorithm>
#include <chrono>
#include <memory>

#include "labs/analysis/sql/virtual_table.h"
#include "labs/engine/record/run_file.h"
#include "labs/engine/timeline/percentile.h"
#include "mechanisms/core/abbreviate.h"
#include "mechanisms/core/text.h"

namespace sql {
namespace {

using WallClock = std::chrono::steady_clock;

bool is_view(std::string_view name) {
  return std::any_of(views().begin(), views().end(),
                     [&](const View& view) { return name == view.name; });
}

// Allows SELECT over the views, with pure functions. A table with no column read is named without a
// database, and so is a WITH clause. Counting the rows of either reveals nothing, but even that is
// denied for SQLite's own tables.
int authorize(void*, int action, const char* first, const char* second, const char* database,
              const char*) {
  const std::string_view name = first != nullptr ? first : "";
  if (action == SQLITE_SELECT || action == SQLITE_RECURSIVE) return SQLITE_OK;
  if (action == SQLITE_FUNCTION) {
    const std::string_view function = second != nullptr ? second : "";
    return function == "load_extension" || function == "fts3_tokenizer" ? SQLITE_DENY : SQLITE_OK;
  }
  if (action != SQLITE_READ) return SQLITE_DENY;
  if (is_view(name)) return SQLITE_OK;
  const bool internal = sqlite3_strnicmp(name.data(), "sqlite_", 7) == 0 ||
                        sqlite3_strnicmp(name.data(), "pragma_", 7) == 0;
  return database == nullptr && !internal ? SQLITE_OK : SQLITE_DENY;
}

// Checked between SQLite's steps. SQLite's own memory limit is not used, because it would hit
// whichever caller allocates next, possibly the run that is being recorded.
struct QueryWatchdog {
  enum class StopReason : std::uint8_t { none, time, memory, cancelled };
  WallClock::time_point end{};
  const std::atomic<bool>* cancelled = nullptr;
  sqlite3_int64 most = 0;   // The most that SQLite may hold,
  std::size_t samples = 0;  // including what percentile() keeps.
  StopReason why = StopReason::none;

  bool exceeds_memory() const {
    return sqlite3_memory_used() + static_cast<sqlite3_int64>(samples) > most;
  }
  bool should_stop() {
    if (cancelled != nullptr && *cancelled) why = StopReason::cancelled;
    else if (exceeds_memory()) why = StopReason::memory;
    else if (WallClock::now() > end) why = StopReason::time;
    return why != StopReason::none;
  }
};

int progress_handler(void* watch) {
  return static_cast<QueryWatchdog*>(watch)->should_stop() ? 1 : 0;
}

// The aggregate percentile(x, p). SQLite keeps this state between rows, initially zeroed.
struct PercentileState {
  std::vector<double>* all;
  double percent;
};

void percentile_step(sqlite3_context* context, int, sqlite3_value** values) {
  auto* samples =
      static_cast<PercentileState*>(sqlite3_aggregate_context(context, sizeof(PercentileState)));
  if (samples == nullptr) return sqlite3_result_error_nomem(context);
  if (sqlite3_value_type(values[0]) == SQLITE_NULL) return;
  samples->percent = sqlite3_value_double(values[1]);
  try {
    if (samples->all == nullptr) samples->all = new std::vector<double>;
    auto& watch = *static_cast<QueryWatchdog*>(sqlite3_user_data(context));
    const std::size_t had = samples->all->capacity();
    samples->all->push_back(sqlite3_value_double(values[0]));
    watch.samples += (samples->all->capacity() - had) * sizeof(double);
  } catch (const std::bad_alloc&) {
    sqlite3_result_error_nomem(context);
  }
}

void percentile_final(sqlite3_context* context) {
  auto* samples = static_cast<PercentileState*>(sqlite3_aggregate_context(context, 0));
  if (samples == nullptr || samples->all == nullptr) return sqlite3_result_null(context);
  const std::unique_ptr<std::vector<double>> values(samples->all);
  static_cast<QueryWatchdog*>(sqlite3_user_data(context))->samples -=
      values->capacity() * sizeof(double);
  if (!(samples->percent >= 0 && samples->percent <= 100))
    return sqlite3_result_error(context, "percentile takes a percentage from 0 to 100", -1);
  sqlite3_result_double(context, timeline::percentile(*values, samples->percent / 100));
}

void set_limits(sqlite3* db) {
  const std::pair<int, int> limits[] = {{SQLITE_LIMIT_LENGTH, 1 << 20},
                                        {SQLITE_LIMIT_SQL_LENGTH, 100'000},
                                        {SQLITE_LIMIT_COLUMN, 200},
                                        {SQLITE_LIMIT_EXPR_DEPTH, 100},
                                        {SQLITE_LIMIT_COMPOUND_SELECT, 20},
                                        {SQLITE_LIMIT_VDBE_OP, 100'000},
                                        {SQLITE_LIMIT_FUNCTION_ARG, 16},
                                        {SQLITE_LIMIT_ATTACHED, 0},
                                        {SQLITE_LIMIT_LIKE_PATTERN_LENGTH, 200},
                                        {SQLITE_LIMIT_TRIGGER_DEPTH, 1},
                                        {SQLITE_LIMIT_WORKER_THREADS, 0}};
  for (const auto& [limit, value] : limits) sqlite3_limit(db, limit, value);
}

struct CloseDb {
  void operator()(sqlite3* db) const { sqlite3_close_v2(db); }
};
struct FinalizeStatement {
  void operator()(sqlite3_stmt* statement) const { sqlite3_finalize(statement); }
};
using StatementPtr = std::unique_ptr<sqlite3_stmt, FinalizeStatement>;

// A connection that exposes only the views of a recording.
class QueryConnection {
 public:
  QueryConnection(const record::Recording& recording, const Limits& limits)
      : limits_(limits), rows_(make_row_sources(recording)), sources_(rows_.size()) {
    sqlite3* raw = nullptr;
    const int code = sqlite3_open_v2(
        "", &raw, SQLITE_OPEN_READWRITE | SQLITE_OPEN_MEMORY | SQLITE_OPEN_NOMUTEX, nullptr);
    db_.reset(raw);
    if (code != SQLITE_OK) throw BadQuery("out of memory");
    set_limits(raw);
    bool succeeded =
        sqlite3_exec(raw, "PRAGMA temp_store = MEMORY", nullptr, nullptr, nullptr) == SQLITE_OK;
    // Touch each view once before installing the authorizer, because SQLite learns its columns
    // through a CREATE TABLE.
    for (std::size_t i = 0; i < sources_.size(); ++i) {
      sources_[i].view = &views()[i];
      sources_[i].rows = rows_[i].get();
      succeeded =
          succeeded && register_virtual_table(raw, sources_[i]) &&
          StatementPtr(try_prepare("SELECT 1 FROM " + std::string(views()[i].name))) != nullptr;
    }
    succeeded = succeeded && sqlite3_create_function_v2(
                                 raw, "percentile", 2, SQLITE_UTF8 | SQLITE_DETERMINISTIC, &watch_,
                                 nullptr, percentile_step, percentile_final, nullptr) == SQLITE_OK;
    if (!succeeded) throw BadQuery("out of memory");
    sqlite3_set_authorizer(raw, authorize, nullptr);
    watch_.end = WallClock::now() + limits.time;
    watch_.cancelled = limits.cancelled;
    watch_.most = sqlite3_memory_used() + static_cast<sqlite3_int64>(limits.memory);
    sqlite3_progress_handler(raw, 1000, progress_handler, &watch_);
  }

  void execute(const std::string& question, ResultSink& answer) {
    const StatementPtr statement = prepare(question);
    std::vector<std::string> names;
    const int columns = sqlite3_column_count(statement.get());
    for (int i = 0; i < columns; ++i) names.emplace_back(sqlite3_column_name(statement.get(), i));
    answer.on_columns(names);
    std::vector<Cell> cells(static_cast<std::size_t>(columns));
    for (;;) {
      const int code = sqlite3_step(statement.get());
      if (code == SQLITE_DONE) return;
      if (code != SQLITE_ROW) throw_query_error(question);
      for (int i = 0; i < columns; ++i)
        cells[static_cast<std::size_t>(i)] = read_cell(statement.get(), i);
      const auto before = WallClock::now();
      if (!answer.on_row(cells)) return;
      watch_.end += WallClock::now() - before;
    }
  }

 private:
  // Null if the statement is invalid. `rest`: what follows the first statement.
  sqlite3_stmt* try_prepare(const std::string& sql, const char** rest = nullptr) {
    sqlite3_stmt* raw = nullptr;
    failed_ = sqlite3_prepare_v2(db_.get(), sql.c_str(), -1, &raw, rest) != SQLITE_OK;
    return raw;
  }

  StatementPtr prepare(const std::string& question) {
    const char* rest = nullptr;
    StatementPtr statement(try_prepare(question, &rest));
    if (failed_) throw_query_error(question);
    if (!statement) throw BadQuery("the query is empty");
    if (sqlite3_column_count(statement.get()) == 0) throw BadQuery(select_only_message());
    if (std::string_view(rest).find_first_not_of(" \t\r\n;") != std::string_view::npos)
      throw BadQuery(format_error_position(question, static_cast<int>(rest - question.c_str())) +
                     "only one statement is allowed");
    if (sqlite3_bind_parameter_count(statement.get()) > 0)
      throw BadQuery("parameters (? and :names) are not supported");
    return statement;
  }

  static Cell read_cell(sqlite3_stmt* statement, int i) {
    const auto size = static_cast<std::size_t>(sqlite3_column_bytes(statement, i));
    switch (sqlite3_column_type(statement, i)) {
      case SQLITE_INTEGER:
        return static_cast<std::int64_t>(sqlite3_column_int64(statement, i));
      case SQLITE_FLOAT:
        return sqlite3_column_double(statement, i);
      case SQLITE_TEXT:
        return std::string(reinterpret_cast<const char*>(sqlite3_column_text(statement, i)), size);
      case SQLITE_BLOB: {
        const auto* bytes = static_cast<const std::uint8_t*>(sqlite3_column_blob(statement, i));
        return bytes != nullptr ? core::Bytes(bytes, bytes + size) : core::Bytes();
      }
      default:
        return std::monostate();
    }
  }

  // `at character 8, before "frm events": `; counts characters from 1, not bytes.
  static std::string format_error_position(const std::string& question, int offset) {
    if (offset < 0 || static_cast<std::size_t>(offset) > question.size()) return "";
    const auto byte = static_cast<std::size_t>(offset);
    const auto letters = std::count_if(question.begin(), question.begin() + offset,
                                       [](char c) { return (c & 0xc0) != 0x80; });
    const std::string from = core::abbreviate(std::string_view(question).substr(byte), 20);
    return "at character " + std::to_string(letters + 1) +
           (from.empty() ? "" : ", before `" + from + "`") + ": ";
  }

  [[noreturn]] void throw_query_error(const std::string& question) {
    const std::string why = core::abbreviate(sqlite3_errmsg(db_.get()), 300);
    for (const TableSource& shown : sources_)
      if (shown.damaged) throw record::BadRun(why);
    switch (sqlite3_extended_errcode(db_.get()) & 0xff) {
      case SQLITE_INTERRUPT:
        if (watch_.why == QueryWatchdog::StopReason::cancelled) throw BadQuery("it was cancelled");
        if (watch_.why == QueryWatchdog::StopReason::memory) throw BadQuery(memory_limit_message());
        throw BadQuery("the query took longer than " + core::text(limits_.time) +
                       ": narrow it, or raise the time limit");
      case SQLITE_NOMEM:
        throw BadQuery(memory_limit_message());
      case SQLITE_TOOBIG:
        throw BadQuery("a string or row is larger than 1 MiB, or the query is too long");
      case SQLITE_AUTH:
        throw BadQuery(select_only_message());
      default:
        // SQLite's errors for a forbidden function, an internal table, and a write to a view.
        if (why.starts_with("not authorized") || why.starts_with("vtable constructor failed") ||
            why.ends_with("may not be modified"))
          throw BadQuery(select_only_message());
        throw BadQuery(format_error_position(question, sqlite3_error_offset(db_.get())) +
                       explain_error(why));
    }
  }

  std::string memory_limit_message() const {
    return "the query needs more than " + std::to_string(limits_.memory >> 20) +
           " MiB of memory: narrow it";
  }
  static std::string select_only_message() {
    return "only SELECT is allowed, and only on the views " + view_names();
  }
  static std::string view_names() {
    std::string text;
    for (const View& view : views()) text += (text.empty() ? "" : ", ") + std::string(view.name);
    return text;
  }

  // SQLite's error, with a suggestion for a misspelled name.
  static std::string explain_error(const std::string& why) {
    const auto colon = why.rfind(": ");
    std::vector<std::string> valid_names;
    for (const View& view : views()) {
      if (why.starts_with("no such table")) valid_names.emplace_back(view.name);
      if (why.starts_with("no such column"))
        for (const Column& column : view.columns) valid_names.emplace_back(column.name);
    }
    if (valid_names.empty() || colon == std::string::npos) return why;
    std::string word = why.substr(colon + 2);
    if (const auto dot = word.rfind('.'); dot != std::string::npos) word.erase(0, dot + 1);
    const std::string near = core::closest_match(word, valid_names);
    if (near == word && why.starts_with("no such column"))
      return why + "; only other tables have it";
    if (!near.empty()) return why + ", did you mean `" + near + "`?";
    return why.starts_with("no such table") ? why + "; there are " + view_names() : why;
  }

  Limits limits_;
  std::vector<std::unique_ptr<RowSource>> rows_;
  std::vector<TableSource> sources_;
  QueryWatchdog watch_;
  bool failed_ = false;                   // The last statement could not be prepared.
  std::unique_ptr<sqlite3, CloseDb> db_;  // Declared last, so destroyed first.
};

}  // namespace

void run_query(const record::Recording& recording, const std::string& question,
               const Limits& limits, ResultSink& answer) {
  QueryConnection(recording, limits).execute(question, answer);
}

const std::vector<ExampleQuery>& example_queries() {
  static const std::vector<ExampleQuery> examples{
      {"What share of the messages was lost, by type?",
       "select type, count(*) as sent,\n"
       "  round(100.0 * sum(fate = 'lost') / count(*), 2) as lost_percent\n"
       "from messages group by type order by lost_percent desc, type"},
      {"How long did clients wait, second by second?",
       "select called_ns / 1000000000 as second, count(*) as operations,\n"
       "  percentile(latency_ns, 99) / 1e6 as p99_ms\n"
       "from operations where outcome = 'ok' group by second order by second"},
      {"Who was leader when?",
       "with states as (select node, kind, type, value, t_ns,\n"
       "    lead(t_ns, 1, (select max(t_ns) from events))\n"
       "      over (partition by node order by row) as until_ns\n"
       "  from events where kind in ('show', 'crash', 'restart'))\n"
       "select node, value as term,\n"
       "  min(t_ns) / 1e9 as from_s, max(until_ns) / 1e9 as to_s\n"
       "from states where kind = 'show' and type = 'leader'\n"
       "group by node, value order by from_s"},
  };
  return examples;
}

}  // namespace sql
