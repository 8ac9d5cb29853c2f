#include "labs/engine/record/open_run.h"

#include <sqlite3.h>
#include <sys/stat.h>

#include <cerrno>
#include <chrono>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>

#include "labs/engine/record/file_chunks.h"
#include "labs/engine/record/plain_tables.h"
#include "labs/engine/record/read_ahead.h"
#include "labs/engine/record/restore.h"
#include "mechanisms/core/abbreviate.h"
#include "mechanisms/core/codec.h"
#include "mechanisms/core/text.h"

namespace record {
namespace {

namespace fs = std::filesystem;
constexpr std::int64_t kMaxNames = 1'000'000;
constexpr std::size_t kMaxHeader = 8u << 20;
constexpr std::int64_t kMaxFile = std::int64_t{1} << 38;

// Allows only reading our own tables.
int authorize(void*, int action, const char* first, const char*, const char* database,
              const char* view) {
  if (view != nullptr) return SQLITE_DENY;
  if (action == SQLITE_SELECT || action == SQLITE_FUNCTION) return SQLITE_OK;
  // A count reads no column, and then SQLite names no database.
  if (action == SQLITE_READ && (database == nullptr || std::string_view(database) == "main")) {
    for (const char* table : {"meta", "nodes", "names", "blocks", "sqlite_master", "sqlite_schema"})
      if (std::string_view(first) == table) return SQLITE_OK;
    if (std::ranges::count(names(PlainTable{}), first) > 0) return SQLITE_OK;
  }
  return SQLITE_DENY;
}

struct Deadline {
  std::chrono::steady_clock::time_point at;
  const std::atomic<bool>* cancelled = nullptr;
};
int deadline_expired(void* given) {
  const auto& deadline = *static_cast<Deadline*>(given);
  if (deadline.cancelled != nullptr && *deadline.cancelled) return 1;
  return std::chrono::steady_clock::now() > deadline.at ? 1 : 0;
}

// Called on the plain connection, before anything of the file is interpreted.
void harden_connection(Database& db) {
  sqlite3* const raw = db.get();
  sqlite3_db_config(raw, SQLITE_DBCONFIG_DEFENSIVE, 1, nullptr);
  sqlite3_db_config(raw, SQLITE_DBCONFIG_TRUSTED_SCHEMA, 0, nullptr);
  sqlite3_db_config(raw, SQLITE_DBCONFIG_ENABLE_TRIGGER, 0, nullptr);
  sqlite3_db_config(raw, SQLITE_DBCONFIG_ENABLE_VIEW, 0, nullptr);
  const std::pair<int, int> limits[] = {{SQLITE_LIMIT_LENGTH, 64 << 20},
                                        {SQLITE_LIMIT_SQL_LENGTH, 100'000},
                                        {SQLITE_LIMIT_COLUMN, 100},
                                        {SQLITE_LIMIT_EXPR_DEPTH, 20},
                                        {SQLITE_LIMIT_COMPOUND_SELECT, 3},
                                        {SQLITE_LIMIT_VDBE_OP, 25'000},
                                        {SQLITE_LIMIT_FUNCTION_ARG, 8},
                                        {SQLITE_LIMIT_ATTACHED, 0},
                                        {SQLITE_LIMIT_LIKE_PATTERN_LENGTH, 50},
                                        {SQLITE_LIMIT_VARIABLE_NUMBER, 20},
                                        {SQLITE_LIMIT_TRIGGER_DEPTH, 1}};
  for (const auto& [limit, value] : limits) sqlite3_limit(raw, limit, value);
  db.execute("PRAGMA cell_size_check = ON; PRAGMA mmap_size = 0;");
}

std::set<std::string> statements_in(std::initializer_list<std::string_view> schemas) {
  std::set<std::string> statements;
  for (const std::string_view schema : schemas)
    for (std::size_t at = 0; (at = schema.find("CREATE", at)) != schema.npos;
         at = schema.find(';', at))
      statements.emplace(schema.substr(at, schema.find(';', at) - at));
  return statements;
}

// In our format, it must match ours exactly, with no extra table, view or trigger. In any other, the tables that
// we read must be exactly ours, and the rest is never touched.
void check_schema(Database& db, std::int64_t format) {
  std::set<std::string> found;
  Statement schema(db, "SELECT type, sql FROM sqlite_master");
  while (schema.step())
    if (const std::string sql = schema.text(1); !sql.empty()) found.insert(sql);
  std::set<std::string> needed = statements_in({kHeaderSchema, kPlainSchema});
  std::erase_if(needed, [&](const std::string& sql) {
    return !sql.starts_with(format < kFirstFormatWithTables ? "CREATE TABLE meta("
                                                            : "CREATE TABLE");
  });
  if (format == kFormatVersion ? found != statements_in({kHeaderSchema, kPlainSchema, kBlockSchema})
                               : !std::ranges::includes(found, needed))
    throw BadRun("its tables do not match the run file schema");
}

std::string read_meta(Database& db, const char* key) {
  Statement select(db, "SELECT value FROM meta WHERE key = ?1");
  std::string value = select.bind(1, std::string(key)).step() ? select.text(0) : "";
  if (value.size() > kMaxHeader) throw BadRun("its header is too large");
  return value;
}

// What was run, as every format has written it. It has no nodes yet.
RunHeader read_plain_inputs(Database& db) {
  RunHeader header{.program = read_meta(db, "program"),
                   .lab = read_meta(db, "lab"),
                   .lab_text = read_meta(db, "lab_text"),
                   .world = read_meta(db, "world"),
                   .settings = {},
                   .nodes = {}};
  core::parse(read_meta(db, "seed"), header.seed);
  core::parse(read_meta(db, "level"), header.level);
  std::istringstream settings(read_meta(db, "settings"));
  for (std::string line; std::getline(settings, line);) header.settings.push_back(line);
  return header;
}

RunHeader read_plain_header(Database& db) {
  RunHeader header = read_plain_inputs(db);
  std::size_t bytes = 0;
  for (Statement row(db, "SELECT id, name, kind, family, location FROM nodes ORDER BY id");
       row.step();) {
    if (row.integer(0) != std::ssize(header.nodes) + 1)
      throw BadRun("its nodes are not numbered from 1");
    NodeInfo& node = header.nodes.emplace_back(
        NodeInfo{static_cast<core::NodeId>(row.integer(0)), row.text(1), row.text(2), row.text(3)});
    core::parse_location(row.text(4), node.location);
    bytes += sizeof node + node.name.size() + node.kind.size() + node.group.size();
    if (bytes > kMaxHeader) throw BadRun("its header is too large");
  }
  return header;
}

core::Time read_end_of_tables(Database& db) {
  constexpr std::uint64_t kLatest = std::uint64_t{1} << 59;
  std::uint64_t nanos = 0;
  core::parse(read_meta(db, kEndKey), nanos);
  return core::Time(core::Duration(std::min(nanos, kLatest)));
}

[[noreturn]] void refuse_run_without_tables(Database& db) {
  RunHeader header = read_plain_inputs(db);
  std::string what =
      "an early version of Faultline recorded it, before run files had plain tables. It ran the "
      "lab " +
      core::abbreviate(header.lab) + " with seed " + std::to_string(header.seed);
  for (const std::string& setting :
       std::span(header.settings).first(std::min<std::size_t>(header.settings.size(), 20)))
    what += ", " + core::abbreviate(setting, 100);
  std::ranges::replace_if(
      what, [](unsigned char c) { return c < ' '; }, ' ');
  throw RunWithoutTables(what, std::move(header));
}

RunHeader read_header(Database& db) {
  Statement select(db, "SELECT value FROM meta WHERE key = 'header'");
  if (!select.step()) throw BadRun("it has no header");
  const core::BytesView bytes = select.blob(0);
  if (bytes.size() > kMaxHeader) throw BadRun("its header is too large");
  RunHeader header = core::decode<RunHeader>(bytes);
  select.reset();
  for (std::size_t i = 0; i < header.nodes.size(); ++i)
    if (header.nodes[i].id != i + 1) throw BadRun("its nodes are not numbered from 1");
  return header;
}

std::optional<WallTime> read_start_time(Database& db) {
  Statement select(db, "SELECT value FROM meta WHERE key = ?1");
  if (!select.bind(1, std::string(kBeganKey)).step()) return std::nullopt;
  // Bounded, so that a run time can be added to it.
  if (!select.is_integer(0) || select.integer(0) < 0 || select.integer(0) >= std::int64_t{1} << 62)
    throw BadRun("its start time is invalid");
  return WallTime(core::Duration(select.integer(0)));
}

bool is_unfinished(Database& db) {
  Statement select(db, "SELECT value FROM meta WHERE key = ?1");
  return select.bind(1, std::string(kUnfinishedKey)).step();
}

Bookmarks load_bookmarks(Database& db) {
  Statement select(db, "SELECT value FROM meta WHERE key = ?1");
  if (!select.bind(1, std::string(kBookmarksKey)).step()) return {};
  return decode_bookmarks(select.blob(0));
}

std::vector<std::string> read_names(Database& db) {
  std::vector<std::string> names{""};
  Statement select(db, "SELECT id, name FROM names ORDER BY id");
  while (select.step()) {
    if (select.integer(0) != static_cast<std::int64_t>(names.size()) || names.size() > kMaxNames)
      throw BadRun("its names are not numbered from 1");
    if (!select.is_text(1)) throw BadRun("a name is not a string");
    names.push_back(select.text(1));
  }
  return names;
}

// The first bytes of a log, which change when its writer restarts it.
std::string read_wal_header(const std::string& path) {
  std::string head(32, '\0');
  std::ifstream(path, std::ios::binary)
      .read(head.data(), static_cast<std::streamsize>(head.size()));
  return head;
}

std::unique_ptr<Database> open_in_place(const std::string& path) {
  auto db = std::make_unique<Database>(path, Database::Mode::foreign);
  harden_connection(*db);
  return db;
}

// An unfinished file has a log next to it. Both are copied to a private folder and merged there, so
// an untrusted file's side files are never touched. The copy is unlinked once it is open.
std::unique_ptr<Database> open_copy(const std::string& path) {
  struct Scratch {
    std::string folder = make_scratch_folder();
    ~Scratch() {
      std::error_code ignored;
      fs::remove_all(folder, ignored);
    }
  } scratch;
  const std::string copy = scratch.folder + "/run", log = path + "-wal";
  std::error_code error;
  if (fs::space(scratch.folder, error).available <
      fs::file_size(path, error) + fs::file_size(log, error) + kMaxHeader)
    throw BadRun("there is not enough space for a private copy in " +
                 fs::path(scratch.folder).parent_path().string());
  // If the run is still going, its log may restart between the two copies, leaving them
  // inconsistent.
  for (int attempt = 0; attempt < 20; ++attempt) {
    const std::string before = read_wal_header(log);
    fs::copy_file(path, copy, fs::copy_options::overwrite_existing, error);
    if (!error) fs::copy_file(log, copy + "-wal", fs::copy_options::overwrite_existing, error);
    // The writer has finished meanwhile: it has merged the log into the file, and removed it.
    if (error == std::errc::no_such_file_or_directory) return open_in_place(path);
    if (error) throw BadRun("it cannot be copied: " + error.message());
    if (read_wal_header(log) != before) continue;
    ::chmod(copy.c_str(), 0600);
    ::chmod((copy + "-wal").c_str(), 0600);
    auto db = std::make_unique<Database>(copy, Database::Mode::write);
    harden_connection(*db);
    db->query_integer("PRAGMA schema_version");  // Opens the log, too.
    return db;
  }
  throw BadRun("it changes faster than it can be copied");
}

// Checks that it is a run file with plain tables. Returns whether its blocks can be read too.
bool check_format(Database& db) {
  if (db.query_integer("PRAGMA application_id") != kApplicationId)
    throw BadRun("it is not a run file");
  // SQLite's check keeps a bit for each page that the file claims to have.
  if (db.query_integer("PRAGMA page_size") < 4096) throw BadRun("its pages are too small");
  const std::int64_t format = db.query_integer("PRAGMA user_version");
  check_schema(db, format);
  if (format < kFirstFormatWithTables) refuse_run_without_tables(db);
  return format == kFormatVersion;
}

// SQLite's own integrity check, before anything in the file is trusted. `what`: a table, or 1 for all.
void check_integrity(Database& db, std::string_view what = "1") {
  Statement check(db, ("PRAGMA quick_check(" + std::string(what) + ")").c_str());
  if (!check.step() || check.text(0) != "ok") throw BadRun("it is damaged");
}

std::shared_ptr<const Recording> open_tables(Database& db) {
  for (const std::string_view table : {"meta", "nodes"}) check_integrity(db, table);
  for (const std::string_view table : names(PlainTable{})) check_integrity(db, table);
  sqlite3_set_authorizer(db.get(), authorize, nullptr);
  const auto recording = restore_from_tables(db, read_plain_header(db), read_end_of_tables(db));
  if (const auto began = read_start_time(db)) recording->wall_start(*began);
  return recording;
}

Gaps load_gaps(Database& db) {
  Statement select(db, "SELECT value FROM meta WHERE key = ?1");
  if (!select.bind(1, std::string(kGapsKey)).step()) return {};
  if (!select.is_text(0)) throw BadRun("its list of gaps is not a string");
  return parse_gaps(select.text(0));
}

// An opened file: hardened, not yet trusted, and with a time limit based on its size.
struct UntrustedFile {
  std::unique_ptr<Database> db;
  Deadline deadline;

  UntrustedFile(const std::string& given, const std::atomic<bool>* cancelled) {
    // A symlink's log is next to its target.
    std::error_code error;
    const std::string path = fs::canonical(given, error).string();
    if (error) throw BadRun(error.message());
    struct stat info {};
    if (::stat(path.c_str(), &info) != 0) throw BadRun(std::strerror(errno));
    if (!S_ISREG(info.st_mode)) throw BadRun("it is not a regular file");
    if (info.st_size > kMaxFile) throw BadRun("it is too large");
    struct stat log {};
    const bool unfinished =
        ::stat((path + "-wal").c_str(), &log) == 0 && S_ISREG(log.st_mode) && log.st_size > 0;
    db = unfinished ? open_copy(path) : open_in_place(path);
    // A disk reads more than 50 MB per second. A sparse file gets no extra time for its apparent
    // size.
    const auto patience = std::chrono::seconds(20 + (info.st_blocks + log.st_blocks) / 100'000);
    deadline = {std::chrono::steady_clock::now() + patience, cancelled};
    sqlite3_progress_handler(db->get(), 1'000, deadline_expired, &deadline);
  }
  UntrustedFile(const UntrustedFile&) = delete;
  UntrustedFile& operator=(const UntrustedFile&) = delete;
};

std::shared_ptr<const Recording> open_checked(const std::string& given,
                                              const std::atomic<bool>* cancelled) {
  UntrustedFile found(given, cancelled);
  Database& db = *found.db;
  if (!check_format(db)) return open_tables(db);
  check_integrity(db);
  if (cancelled != nullptr && *cancelled) throw BadRun("it was cancelled");
  sqlite3_set_authorizer(db.get(), authorize, nullptr);
  RunHeader header = read_header(db);
  const auto began = read_start_time(db);
  Bookmarks bookmarks = load_bookmarks(db);
  std::vector<std::string> names = read_names(db);
  const Gaps gaps = load_gaps(db);
  const OpenedFileChunks::Contents contents{
      .nodes = header.nodes.size(), .names = names.size(), .has_gaps = !gaps.empty()};
  auto source = std::make_unique<OpenedFileChunks>(std::move(found.db), contents);
  sqlite3_progress_handler(db.get(), 0, nullptr, nullptr);  // From now on, it is read on demand.
  std::vector<core::Time> first_times = source->first_times();
  const std::size_t rows = source->rows(), chunks = first_times.size();
  auto recording =
      std::make_shared<Recording>(std::move(header), std::move(names), rows, std::move(first_times),
                                  std::make_unique<ReadAhead>(std::move(source), chunks));
  if (began) recording->wall_start(*began);
  recording->set_bookmarks(std::move(bookmarks));
  for (const Gap& gap : gaps) recording->add_gap(gap);
  return recording;
}

RunSummary read_summary_checked(const std::string& given) {
  UntrustedFile found(given, nullptr);
  Database& db = *found.db;
  const bool has_blocks = check_format(db);
  sqlite3_set_authorizer(db.get(), authorize, nullptr);
  if (!has_blocks)
    return {read_plain_header(db), 0, read_end_of_tables(db), read_start_time(db),
            is_unfinished(db)};
  RunSummary brief{read_header(db), 0, {}, read_start_time(db), is_unfinished(db)};
  const Position last = BlockTable(db).last_position();
  brief.events = static_cast<std::size_t>(last.row + 1);
  brief.end = last.time();
  return brief;
}

// Reports any error as one line that starts with the file's path.
template <class Read>
auto with_error_context(const std::string& path, const Read& read) {
  try {
    return read();
  } catch (const RunWithoutTables& old) {
    throw RunWithoutTables(path + " cannot be opened: " + old.what(), old.header);
  } catch (const BadRun& bad) {
    throw BadRun(path + " cannot be opened: " + bad.what());
  } catch (const core::Malformed& bad) {
    throw BadRun(path + " cannot be opened: its header is damaged: " + bad.what());
  } catch (const StoreError& error) {
    throw BadRun(path + " cannot be opened: " + error.what());
  } catch (const std::bad_alloc&) {
    throw BadRun(path + " cannot be opened: out of memory");
  }
}

}  // namespace

bool is_run_file(const std::string& path) {
  constexpr std::string_view kMagic("SQLite format 3\0", 16);
  std::ifstream in(path, std::ios::binary);
  char magic[kMagic.size()] = {};
  in.read(magic, sizeof magic);
  return std::string_view(magic, sizeof magic) == kMagic;
}

std::shared_ptr<const Recording> open_run(const std::string& path,
                                          const std::atomic<bool>* cancelled) {
  return with_error_context(path, [&] { return open_checked(path, cancelled); });
}

void save_bookmarks(const std::string& path, const Bookmarks& bookmarks) {
  with_error_context(path, [&] {
    std::error_code error;
    const std::string real = fs::canonical(path, error).string();
    if (error) throw BadRun(error.message());
    Database db(real, Database::Mode::write);
    harden_connection(db);
    if (!check_format(db)) throw BadRun(kOnlyTables);
    // Use a log during the change, so that a reader can recover the file whatever happens to the
    // writer.
    db.execute("PRAGMA journal_mode = WAL");
    {
      const core::Bytes bytes = encode_bookmarks(normalize_bookmarks(bookmarks));
      Statement put(db, "INSERT OR REPLACE INTO meta VALUES(?1, ?2)");
      put.bind(1, std::string(kBookmarksKey)).bind(2, core::BytesView(bytes)).step();
    }
    db.execute("PRAGMA wal_checkpoint(TRUNCATE)");
    db.execute("PRAGMA journal_mode = DELETE");
    return 0;
  });
}

RunSummary read_run_summary(const std::string& path) {
  return with_error_context(path, [&] { return read_summary_checked(path); });
}

}  // namespace record
