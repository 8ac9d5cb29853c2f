#include "labs/engine/record/run_writer.h"

#include <sqlite3.h>

#include <algorithm>
#include <map>

#include "mechanisms/core/codec.h"

namespace record {
namespace {

constexpr std::uint64_t kPage = 8192;
constexpr int kLogPages = 4000;  // 32 MB: merging costs two syncs, whatever its size.

}  // namespace

RunWriter::RunWriter(const std::string& path, const RunHeader& header,
                     std::optional<WallTime> began)
    : db_(path, Database::Mode::write), max_log_pages_(kLogPages) {
  // Surviving a killed process needs no sync, and each sync would leave it without a file for a few
  // more milliseconds.
  db_.execute(("PRAGMA synchronous = OFF; PRAGMA page_size = " + std::to_string(kPage) +
               "; PRAGMA journal_mode = WAL; BEGIN")
                  .c_str());
  for (const char* const schema : {kHeaderSchema, kPlainSchema, kBlockSchema}) db_.execute(schema);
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
  Statement node(db_, "INSERT INTO nodes VALUES(?1, ?2, ?3, ?4, ?5)");
  for (const auto& info : header.nodes)
    node.bind(1, std::int64_t{info.id})
        .bind(2, info.name)
        .bind(3, info.kind)
        .bind(4, info.group)
        .bind(5,
              info.location.region == core::Region::none ? "" : core::location_text(info.location))
        .step();
  db_.execute("COMMIT");
  checkpoint();  // From now on it is a valid run file, whatever happens to the log.
  configure();
}

RunWriter::RunWriter(const std::string& path)
    : db_(path, Database::Mode::write), max_log_pages_(kLogPages) {
  configure();
}

void RunWriter::configure() {
  db_.execute(
      "PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL; PRAGMA cache_size = -512; PRAGMA "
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
  if (begin == end) return;
  Statement insert(db_, "INSERT INTO names VALUES(?1, ?2)");
  for (; begin < end; ++begin)
    insert.bind(1, static_cast<std::int64_t>(begin))
        .bind(2, recording.name(static_cast<NameId>(begin)))
        .step();
}

void RunWriter::put_rows(const Recording& recording, std::size_t begin, std::size_t end,
                         RowSelection which) {
  while (begin < end) {
    const auto chunk = recording.chunk_of(begin);
    const std::size_t first = chunk->first_row, stop = std::min(end, first + kChunkRows);
    // A slow run stores a chunk in many small blocks, which compress much better as one.
    if (which == RowSelection::all && begin > first && stop == first + kChunkRows &&
        chunk->arena.bytes() < BlockTable::kBodyBytes) {
      blocks_.erase(first, begin);
      begin = first;
    }
    events_.clear();
    for (; begin < stop; ++begin)
      if (const std::size_t i = begin - first;
          which == RowSelection::all || is_kept_in_gaps(chunk->kind[i]))
        events_.push_back({static_cast<std::int64_t>(begin), chunk->event(i), chunk->body_of(i)});
    blocks_.insert(events_);
  }
}

void RunWriter::put_tables(const std::vector<PlainRow>& rows, core::Time end) {
  put_plain_rows(db_, rows);
  Statement(db_, "INSERT OR REPLACE INTO meta VALUES(?1, ?2)")
      .bind(1, std::string(kEndKey))
      .bind(2, std::int64_t{end.time_since_epoch().count()})
      .step();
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
  std::uint64_t removed = 0;
  for (; begin < end; begin += kChunkRows) removed += prune_chunk(begin, hard);
  return removed;
}

std::uint64_t RunWriter::prune_chunk(std::size_t begin, bool hard) {
  Arena bodies;
  std::map<core::NodeId, std::int64_t> last_shown;
  events_.clear();
  blocks_.read(begin, begin + kChunkRows, [&](BlockTable::Events events) {
    for (const auto& [row, event, body] : events) {
      events_.push_back({row, event, {bodies.store_copy(body), body.size()}});
      if (event.kind == EventKind::show) last_shown[event.node] = row;
    }
  });
  const std::size_t removed = std::erase_if(events_, [&](const StoredEvent& stored) {
    if (stored.event.kind != EventKind::show) return !is_kept_in_gaps(stored.event.kind);
    return hard || stored.row != last_shown[stored.event.node];
  });
  if (removed == 0) return 0;
  blocks_.erase(begin, begin + kChunkRows);
  blocks_.insert(events_);
  return removed;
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
  return static_cast<std::size_t>(blocks_.last_position().row + 1);
}
std::size_t RunWriter::names() {
  return static_cast<std::size_t>(db_.query_integer("SELECT ifnull(max(id), 0) + 1 FROM names"));
}

Event RunWriter::last_event_up_to(std::size_t row) {
  const Position found = blocks_.position_at_or_before(row);
  return {.at = found.time(), .id = static_cast<std::uint64_t>(found.id)};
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
