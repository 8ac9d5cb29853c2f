#include "labs/engine/record/run_file.h"

#include <sqlite3.h>
#include <stdlib.h>
#include <unistd.h>

#include <cctype>
#include <cstdlib>
#include <filesystem>

namespace record {
namespace {

std::string uri_of(const std::string& path) {
  std::string escaped;
  for (const char c : path) {
    constexpr char kHex[] = "0123456789ABCDEF";
    const auto byte = static_cast<unsigned char>(c);
    const bool plain = std::isalnum(byte) != 0 || c == '/' || c == '.' || c == '-' || c == '_';
    if (plain) escaped += c;
    else escaped += {'%', kHex[byte >> 4], kHex[byte & 15]};
  }
  return "file:" + escaped + "?immutable=1";
}

// Translates SQLite's errors for users. SQLite's own message is used only for bugs of ours.
std::string describe_sqlite_error(sqlite3& db) {
  switch (sqlite3_extended_errcode(&db) & 0xff) {
    case SQLITE_NOTADB:
      return "it is not a run file, or its header is damaged";
    case SQLITE_CORRUPT:
      return "it is damaged";
    case SQLITE_TOOBIG:
      return "it contains a value that is too large for a run file";
    case SQLITE_AUTH:
      return "it uses a database feature that run files do not allow";
    case SQLITE_INTERRUPT:
      return "it takes too long to read for a run of its size";
    case SQLITE_FULL:
      return "the disk is full";
    case SQLITE_IOERR:
      return "the disk cannot be read or written";
    case SQLITE_CANTOPEN:
      return "it is missing or not readable";
    case SQLITE_READONLY:
    case SQLITE_PERM:
      return "it is not writable";
    case SQLITE_BUSY:
    case SQLITE_LOCKED:
      return "it is locked by another program";
    case SQLITE_NOMEM:
      return "out of memory";
    default:
      return sqlite3_errmsg(&db);
  }
}

}  // namespace

const char* const kHeaderSchema = R"sql(
CREATE TABLE meta(key TEXT PRIMARY KEY, value) WITHOUT ROWID;
CREATE TABLE nodes(id INTEGER PRIMARY KEY, name TEXT, kind TEXT, family TEXT, location TEXT);
)sql";
const char* const kBlockSchema = R"sql(
CREATE TABLE names(id INTEGER PRIMARY KEY, name TEXT);
CREATE TABLE blocks(first_row INTEGER PRIMARY KEY, first_id INTEGER, first_ns INTEGER, last_row INTEGER, last_id INTEGER, last_ns INTEGER, events INTEGER, data BLOB);
)sql";

std::vector<std::string> run_file_paths(const std::string& path) {
  if (path.empty()) return {};
  return {path, path + "-wal", path + "-shm", path + "-journal"};
}

void remove_run_file(const std::string& path) {
  for (const std::string& file : run_file_paths(path)) ::unlink(file.c_str());
}

Database::Database(const std::string& path, Mode mode) {
  int flags = SQLITE_OPEN_READONLY;
  if (mode == Mode::write) flags = SQLITE_OPEN_READWRITE;
  if (mode == Mode::create || mode == Mode::scratch)
    flags = SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE;
  // Debian's SQLite treats any name that begins with `file:` as a URI with options, and `:memory:`
  // as no file at all. An absolute path avoids both.
  std::error_code error_code;
  std::string name =
      mode == Mode::scratch ? "" : std::filesystem::absolute(path, error_code).string();
  if (error_code) throw StoreError(error_code.message());
  if (mode == Mode::foreign) {
    name = uri_of(name);
    flags |= SQLITE_OPEN_URI;
  }
  if (sqlite3_open_v2(name.c_str(), &db_, flags | SQLITE_OPEN_NOMUTEX, nullptr) != SQLITE_OK) {
    const std::string why = error();
    sqlite3_close_v2(db_);
    throw StoreError(why);
  }
  sqlite3_extended_result_codes(db_, 1);
  sqlite3_busy_timeout(db_, 5000);
}

Database::~Database() { sqlite3_close_v2(db_); }

std::string Database::error() const {
  return db_ != nullptr ? describe_sqlite_error(*db_) : "out of memory";
}

void Database::execute(const char* sql) {
  if (sqlite3_exec(db_, sql, nullptr, nullptr, nullptr) != SQLITE_OK) throw StoreError(error());
}

std::int64_t Database::query_integer(const char* sql) {
  Statement statement(*this, sql);
  return statement.step() ? statement.integer(0) : 0;
}

Statement::Statement(Database& db, const char* sql) : db_(db) {
  if (sqlite3_prepare_v3(db.get(), sql, -1, SQLITE_PREPARE_PERSISTENT, &statement_, nullptr) !=
      SQLITE_OK)
    throw StoreError(db.error());
}

Statement::~Statement() { sqlite3_finalize(statement_); }

Statement& Statement::bind(int at, std::monostate) {
  sqlite3_bind_null(statement_, at);
  return *this;
}
Statement& Statement::bind(int at, std::int64_t v) {
  sqlite3_bind_int64(statement_, at, v);
  return *this;
}
Statement& Statement::bind(int at, double v) {
  sqlite3_bind_double(statement_, at, v);
  return *this;
}
Statement& Statement::bind(int at, const std::string& v) {
  sqlite3_bind_text(statement_, at, v.data(), static_cast<int>(v.size()), SQLITE_TRANSIENT);
  return *this;
}
Statement& Statement::bind(int at, core::BytesView v) {
  if (v.empty()) sqlite3_bind_null(statement_, at);
  else sqlite3_bind_blob(statement_, at, v.data(), static_cast<int>(v.size()), SQLITE_STATIC);
  return *this;
}

bool Statement::step() {
  const int result = sqlite3_step(statement_);
  if (result == SQLITE_ROW) return true;
  const std::string why = result == SQLITE_DONE ? "" : db_.error();
  sqlite3_reset(statement_);
  if (!why.empty()) throw StoreError(why);
  return false;
}

void Statement::reset() { sqlite3_reset(statement_); }
std::int64_t Statement::integer(int column) const {
  return sqlite3_column_int64(statement_, column);
}
double Statement::real(int column) const { return sqlite3_column_double(statement_, column); }
bool Statement::is_integer(int column) const {
  return sqlite3_column_type(statement_, column) == SQLITE_INTEGER;
}
bool Statement::is_text(int column) const {
  return sqlite3_column_type(statement_, column) == SQLITE_TEXT;
}
bool Statement::is_null(int column) const {
  return sqlite3_column_type(statement_, column) == SQLITE_NULL;
}

std::string Statement::text(int column) const {
  const auto* text = sqlite3_column_text(statement_, column);
  const auto size = static_cast<std::size_t>(sqlite3_column_bytes(statement_, column));
  return text != nullptr ? std::string(reinterpret_cast<const char*>(text), size) : std::string();
}

core::BytesView Statement::blob(int column) const {
  const auto* bytes = static_cast<const std::uint8_t*>(sqlite3_column_blob(statement_, column));
  const auto size = static_cast<std::size_t>(sqlite3_column_bytes(statement_, column));
  return bytes != nullptr ? core::BytesView(bytes, size) : core::BytesView();
}

std::string make_scratch_folder() {
  const char* wanted = std::getenv("TMPDIR");
  for (const char* base : {wanted != nullptr ? wanted : "/var/tmp", "/var/tmp", "/tmp"}) {
    std::string pattern = std::string(base) + "/faultline-XXXXXX";
    if (::mkdtemp(pattern.data()) != nullptr) return pattern;
  }
  throw StoreError("no writable folder for temporary files: set TMPDIR");
}

}  // namespace record
