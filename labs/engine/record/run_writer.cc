#include "labs/engine/record/run_writer.h"

#include <sqlite3.h>

#include <algorithm>
#include <array>

#include "mechanisms/core/codec.h"

namespace record {
namespace {

constexpr std::uint64_t kPage = 8192;
constexpr int kLogPages = 4000;  // 32 MB: merging costs two syncs, whatever its size.
constexpr int kEventColumns = 11;
// Starting and ending a statement costs SQLite about as much as inserting a row.
constexpr int kRowsPerInsert = 32;

std::string kinds_kept_in_gaps() {
  std::string kinds;
  for (std::size_t i = 0; i < names(EventKind{}).size(); ++i)
    if (is_kept_in_gaps(static_cast<EventKind>(i)))
      kinds += (kinds.empty() ? "" : ",") + std::to_string(i);
  return kinds;
}

// `INSERT INTO events VALUES(?, ..), (?, ..)`
std::string insert_events_sql(int rows) {
  std::string sql = "INSERT OR FAIL INTO events VALUES";
  for (int row = 0; row < rows; ++row)
    sql += row == 0 ? "(?,?,?,?,?,?,?,?,?,?,?)" : ",(?,?,?,?,?,?,?,?,?,?,?)";
  return sql;
}

// Fills the statement's row at `position`, counting from 0.
void bind_event(Statement& insert, int position, std::int64_t row, const Event& e,
                core::BytesView body) {
  const int first = position * kEventColumns;
  insert.bind(first + 1, row)
      .bind(first + 2, static_cast<std::int64_t>(e.id))
      .bind(first + 3, std::int64_t{e.at.time_since_epoch().count()})
      .bind(first + 4, static_cast<std::int64_t>(e.kind))
      .bind(first + 5, std::int64_t{e.node})
      .bind(first + 6, std::int64_t{e.peer})
      .bind(first + 7, std::int64_t{e.type})
      .bind(first + 8, static_cast<std::int64_t>(e.ref))
      .bind(first + 9, e.value)
      .bind(first + 10, body)
      .bind(first + 11, static_cast<std::int64_t>(e.stamp));
}

}  // namespace

RunWriter::RunWriter(const std::string& path, const RunHeader& header,
                     std::optional<WallTime> began)
    : db_(path, Database::Mode::write), max_log_pages_(kLogPages) {
  // Surviving a killed process needs no sync, and each sync would leave it without a file for a few
  // more milliseconds.
  db_.execute(("PRAGMA synchronous = OFF; PRAGMA page_size = " + std::to_string(kPage) +
               "; PRAGMA journal_mode = WAL; BEGIN")
                  .c_str());
  db_.execute(kSchema);
  db_.execute(("PRAGMA application_id = " + std::to_string(kApplicationId) +
               "; PRAGMA user_version = " + std::to_string(kFormatVersion))
                  .c_str());
  put_meta("header", core::encode(header));
  put_meta("program", header.program);
  put_meta("lab", header.lab);
  put_meta("lab_text", header.lab_text);
  put_meta("world", header.world);
  put_meta("seed", std::to_string(header.seed));
  put_meta("level", std::string(core::name_of(header.level)));
  std::string settings;
  for (const auto& setting : header.settings) settings += setting + "\n";
  put_meta("settings", settings);
  put_meta(kUnfinishedKey, "yes");
  if (began)
    Statement(db_, "INSERT INTO meta VALUES(?1, ?2)")
        .bind(1, std::string(kBeganKey))
        .bind(2, std::int64_t{began->time_since_epoch().count()})
        .step();
  Statement node(db_, "INSERT INTO nodes VALUES(?1, ?2, ?3, ?4)");
  for (const auto& info : header.nodes)
    node.bind(1, std::int64_t{info.id})
        .bind(2, info.name)
        .bind(3, info.kind)
        .bind(4, info.group)
        .step();
  Statement kind(db_, "INSERT INTO kinds VALUES(?1, ?2)");
  const auto kinds = record::names(EventKind{});
  for (std::size_t i = 0; i < kinds.size(); ++i)
    kind.bind(1, static_cast<std::int64_t>(i)).bind(2, std::string(kinds[i])).step();
  db_.execute("COMMIT");
  checkpoint();  // From now on it is a valid run file, whatever happens to the log.
  prepare_statements();
}

RunWriter::RunWriter(const std::string& path)
    : db_(path, Database::Mode::write), max_log_pages_(kLogPages) {
  prepare_statements();
}

void RunWriter::prepare_statements() {
  db_.execute(
      "PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL; PRAGMA cache_size = -8192; PRAGMA "
      "secure_delete = OFF");
  // Merge only on request: a truncated log must never get into the file.
  sqlite3_db_config(db_.get(), SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, nullptr);
  sqlite3_wal_hook(
      db_.get(),
      [](void* pages, sqlite3*, const char*, int now) {
        *static_cast<int*>(pages) = now;
        return SQLITE_OK;
      },
      &log_pages_);
  insert_ = std::make_unique<Statement>(db_, insert_events_sql(1).c_str());
  insert_batch_ = std::make_unique<Statement>(db_, insert_events_sql(kRowsPerInsert).c_str());
  insert_name_ = std::make_unique<Statement>(db_, "INSERT INTO names VALUES(?1, ?2)");
}

void RunWriter::run_in_transaction(const std::function<void()>& change) {
  db_.execute("BEGIN");
  try {
    change();
    db_.execute("COMMIT");
  } catch (...) {
    sqlite3_exec(db_.get(), "ROLLBACK", nullptr, nullptr, nullptr);
    throw;
  }
}

void RunWriter::put_names(const Recording& recording, std::size_t begin, std::size_t end) {
  for (; begin < end; ++begin)
    insert_name_->bind(1, static_cast<std::int64_t>(begin))
        .bind(2, recording.name(static_cast<NameId>(begin)))
        .step();
}

void RunWriter::put_rows(const Recording& recording, std::size_t begin, std::size_t end,
                         RowSelection which) {
  const std::size_t batched =
      which == RowSelection::all ? (end - begin) / kRowsPerInsert * kRowsPerInsert : 0;
  // A body is valid only during its visit, but must live until its batch is inserted.
  std::array<core::Bytes, kRowsPerInsert> bodies;
  std::size_t visited = 0;
  recording.visit(begin, end, [&](const Event& e, core::BytesView body) {
    const std::size_t index = visited++;
    const auto row = static_cast<std::int64_t>(begin + index);
    if (index < batched) {
      const int position = static_cast<int>(index % kRowsPerInsert);
      bodies[position].assign(body.begin(), body.end());
      bind_event(*insert_batch_, position, row, e, bodies[position]);
      if (position + 1 == kRowsPerInsert) insert_batch_->step();
    } else if (which == RowSelection::all || is_kept_in_gaps(e.kind)) {
      bind_event(*insert_, 0, row, e, body);
      insert_->step();
    }
  });
}

void RunWriter::put_meta(const char* key, const core::Bytes& value) {
  Statement(db_, "INSERT OR REPLACE INTO meta VALUES(?1, ?2)")
      .bind(1, std::string(key))
      .bind(2, core::BytesView(value))
      .step();
}

void RunWriter::put_meta(const char* key, const std::string& value) {
  Statement(db_, "INSERT OR REPLACE INTO meta VALUES(?1, ?2)")
      .bind(1, std::string(key))
      .bind(2, value)
      .step();
}

void RunWriter::mark_finished() {
  Statement(db_, "DELETE FROM meta WHERE key = ?1").bind(1, std::string(kUnfinishedKey)).step();
}

std::uint64_t RunWriter::prune_rows(std::size_t begin, std::size_t end, bool hard) {
  const std::string show = std::to_string(static_cast<int>(EventKind::show));
  const std::string keep_clause =
      hard ? ""
           : " AND row NOT IN (SELECT max(row) FROM events WHERE row >= ?1 "
             "AND row < ?2 AND kind = " +
                 show + " GROUP BY node)";
  const std::string sql = "DELETE FROM events WHERE row >= ?1 AND row < ?2 AND kind NOT IN (" +
                          kinds_kept_in_gaps() + ")" + keep_clause;
  Statement(db_, sql.c_str())
      .bind(1, static_cast<std::int64_t>(begin))
      .bind(2, static_cast<std::int64_t>(end))
      .step();
  return static_cast<std::uint64_t>(sqlite3_changes(db_.get()));
}

void RunWriter::checkpoint_passive() {
  const int result =
      sqlite3_wal_checkpoint_v2(db_.get(), "main", SQLITE_CHECKPOINT_PASSIVE, nullptr, nullptr);
  if (result != SQLITE_OK && result != SQLITE_BUSY && result != SQLITE_LOCKED)
    throw StoreError(db_.error());
}

void RunWriter::checkpoint() {
  db_.execute("PRAGMA wal_checkpoint(TRUNCATE)");
  log_pages_ = 0;
}

std::size_t RunWriter::row_count() {
  return static_cast<std::size_t>(db_.query_integer("SELECT ifnull(max(row) + 1, 0) FROM events"));
}
std::size_t RunWriter::names() {
  return static_cast<std::size_t>(db_.query_integer("SELECT ifnull(max(id), 0) + 1 FROM names"));
}

Event RunWriter::last_event_up_to(std::size_t row) {
  Event event;
  Statement select(db_, "SELECT id, t_ns FROM events WHERE row <= ?1 ORDER BY row DESC LIMIT 1");
  if (select.bind(1, static_cast<std::int64_t>(row)).step()) {
    event.id = static_cast<std::uint64_t>(select.integer(0));
    event.at = core::Time(core::Duration(select.integer(1)));
  }
  return event;
}

std::uint64_t RunWriter::file_size() {
  return static_cast<std::uint64_t>(db_.query_integer("PRAGMA page_count")) * kPage;
}
std::uint64_t RunWriter::reusable_bytes() {
  return static_cast<std::uint64_t>(db_.query_integer("PRAGMA freelist_count")) * kPage;
}
std::uint64_t RunWriter::wal_bytes() const {
  return static_cast<std::uint64_t>(log_pages_) * kPage;
}
void RunWriter::set_wal_limit(std::uint64_t bytes) {
  max_log_pages_ = std::clamp(static_cast<int>(std::min<std::uint64_t>(bytes / kPage, kLogPages)),
                              16, kLogPages);
}

}  // namespace record
