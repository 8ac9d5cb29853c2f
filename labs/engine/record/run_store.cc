#include "labs/engine/record/run_store.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>

#include "labs/engine/record/file_chunks.h"
#include "labs/engine/record/file_guard.h"
#include "labs/engine/record/run_writer.h"
#include "mechanisms/core/text.h"

namespace record {
namespace {

// The commit interval. Together with the commit time, it stays well below the promised 200 ms.
constexpr auto kBeat = std::chrono::milliseconds(40);
// How often the rows of an interval that is not over yet are written again. A beat later, it is still within the 200 ms.
constexpr auto kTableBeat = std::chrono::milliseconds(110);
// How often to check for a full chunk while events arrive.
constexpr auto kPoll = std::chrono::milliseconds(4);
// The most rows that may be pending before the world waits. Pending rows are lost with the process,
// so even a busy machine, at a million rows per second, must write them within the 200 ms.
constexpr std::size_t kBacklog = 3 * kChunkRows;
// Rows stay in memory while only the log has them, which may be cut short. A write-only run merges
// the log after this many, or after this much run time.
constexpr std::size_t kMergeRows = 16 * kChunkRows;
constexpr auto kMergeTime = std::chrono::minutes(2);
// Disk space left for other programs, or a twentieth of the disk if that is less, but always enough
// to close a run properly.
constexpr std::uint64_t kReserve = 256'000'000, kMinReserve = 2'000'000;
constexpr auto kRetry = std::chrono::milliseconds(500);
constexpr auto kMeasure = std::chrono::seconds(1);

std::string format_run_time(core::Time at) {
  return core::text(std::chrono::duration_cast<std::chrono::milliseconds>(at - core::kStart));
}

}  // namespace

DiskSpace disk_space(const std::string& path) {
  std::error_code error;
  const auto space =
      std::filesystem::space(std::filesystem::absolute(path, error).parent_path(), error);
  // If the free space is unknown, let the write find out.
  return error ? DiskSpace{~std::uint64_t{0} / 2, ~std::uint64_t{0} / 2}
               : DiskSpace{space.available, space.capacity};
}

std::string format_store_error(const StoreStatus& status) {
  if (status.trouble.empty()) return "";
  const std::string lost =
      status.lost == 0 ? "" : "; " + std::to_string(status.lost) + " events are lost";
  if (status.path.empty())
    return "memory is full, and so is the disk for temporary files: " + status.trouble + lost;
  if (status.removed) return status.path + " " + status.trouble + ": this run is not saved";
  return status.path + " holds the run only up to " + format_run_time(status.stored_until) + ": " +
         status.trouble + lost;
}

RunStore::RunStore(Recording& recording, std::string path, Options options)
    : recording_(recording),
      options_(std::move(options)),
      backlog_(kBacklog),
      limit_(options_.limit),
      path_(std::move(path)) {
  // Create it here rather than through SQLite: never over an existing file, never through a link,
  // and readable only by this user.
  const int file =
      ::open(path_.c_str(), O_CREAT | O_EXCL | O_WRONLY | O_CLOEXEC | O_NOFOLLOW, 0600);
  if (file < 0)
    throw StoreError("cannot create " + path_ + ": " + std::string(std::strerror(errno)));
  ::close(file);
  try {
    writer_ = std::make_unique<RunWriter>(path_, recording_.header(), recording_.wall_start());
    source_ = std::make_shared<LiveFileChunks>(path_, recording_.header().nodes.size());
  } catch (...) {
    writer_.reset();
    remove_run_file(path_);
    throw;
  }
  // Both connections have opened the file and its log by now, and will not look them up by name
  // again.
  if (options_.temporary) remove_run_file(path_);
  else guard_ = std::make_unique<FileGuard>(path_);
  status_.path = options_.temporary ? "" : path_;
  if (options_.tables) tables_ = options_.tables(recording_);
  recording_.attach_chunk_source(source_);
  recording_.limit_backlog(kBacklog);
  thread_ = std::thread([this] { writer_loop(); });
}

RunStore::~RunStore() { finish(); }

void RunStore::finish() {
  if (!thread_.joinable()) return;
  stop_ = true;
  thread_.join();
  recording_.limit_backlog(0);
  writer_.reset();
}

StoreStatus RunStore::status() const {
  const std::lock_guard lock(mutex_);
  return status_;
}

std::string RunStore::error_message() const {
  const StoreStatus now = status();
  // Report lost events once nothing more can be done about them.
  if (now.trouble.empty() && !thread_.joinable())
    for (const Gap& gap : recording_.gaps())
      if (gap.cause != Gap::Cause::limit && gap.cause != Gap::Cause::size)
        return path() + " does not hold the whole run: " + gap_text(gap);
  return format_store_error(now);
}

std::string RunStore::path() const {
  const std::lock_guard lock(mutex_);
  return path_;
}

std::string RunStore::take_repair_notice() {
  const std::lock_guard lock(mutex_);
  return std::exchange(notice_, "");
}

void RunStore::inject_sql_for_test(const char* sql) {
  const std::lock_guard lock(mutex_);
  injected_ = sql;
}

void RunStore::run_injected_sql() {
  std::string injected;
  {
    const std::lock_guard lock(mutex_);
    injected.swap(injected_);
  }
  if (!injected.empty()) writer_->run_sql(injected.c_str());
}

void RunStore::writer_loop() {
  for (;;) {
    const bool last = stop_;
    const auto began = Clock::now();
    const bool idle = recording_.size() == stored_;
    if (!paused_ || last || began >= retry_) {
      try {
        store_new_rows();
        if (paused_) resume_writing();
      } catch (const std::exception& error) {
        pause_writing(error.what());
      }
    }
    publish_status();
    if (last && (paused_ || is_unlinked() || recording_.size() == stored_)) break;
    // Do not sleep while there is a large backlog.
    while (!stop_ && Clock::now() < began + kBeat && (paused_ || rows_in_full_chunks() <= stored_))
      std::this_thread::sleep_for(idle && recording_.size() == stored_ ? kBeat : kPoll);
  }
  if (is_unlinked()) return;
  if (paused_) store_essential_rows();
  close_file();
}

std::size_t RunStore::rows_in_full_chunks() const {
  return recording_.size() / kChunkRows * kChunkRows;
}

// What follows a full chunk waits for the next beat, so a fast run stores only whole chunks.
void RunStore::store_new_rows() {
  if (!writer_) reopen_file(path_, false);
  run_injected_sql();
  handle_file_changes();
  const std::size_t full = rows_in_full_chunks();
  const std::size_t end = full > stored_ && !stop_ && !paused_ ? full : recording_.size();
  while (stored_ < end && !(is_unlinked() && stop_)) {
    check_space();
    const bool is_due = Clock::now() >= tables_completed_ + kTableBeat;
    store_rows_until(std::min(end, (stored_ / kChunkRows + 1) * kChunkRows),
                     is_due ? TableSource::Extent::recent : TableSource::Extent::settled);
    // After a pause the backlog is large. The world is slowed down until it is written, but never
    // stopped.
    if (backlog_ > kBacklog)
      recording_.limit_backlog(backlog_ = std::max(kBacklog, backlog_ - kChunkRows / 2));
    checkpoint_if_due();
    enforce_size_limit();
    publish_status();
  }
  if (is_unlinked()) return;
  if (are_tables_behind_ && Clock::now() >= tables_completed_ + kTableBeat)
    complete_tables(TableSource::Extent::recent);
  store_meta();
}

// Events and tables are in one transaction, so the tables never know more than the blocks.
void RunStore::store_rows_until(std::size_t until, TableSource::Extent extent) {
  const std::size_t names = recording_.names();
  const core::Time end = recording_.at(until - 1).event.at;
  if (tables_) tables_->add_rows(until, extent, table_rows_);
  // Names first, so that no event ever refers to a name that the file lacks.
  writer_->run_in_transaction([&] {
    writer_->put_names(recording_, stored_names_, names);
    writer_->put_rows(recording_, stored_, until);
    if (tables_) writer_->put_tables(table_rows_, end);
  });
  table_rows_.clear();
  are_tables_behind_ = extent == TableSource::Extent::settled;
  if (!are_tables_behind_) tables_completed_ = Clock::now();
  stored_names_ = names;
  stored_ = until;
  stored_until_ = end;
  recording_.set_stored_rows(until);
}

void RunStore::complete_tables(TableSource::Extent extent) {
  if (tables_ && stored_ > 0) store_rows_until(stored_, extent);
}

void RunStore::store_meta() {
  const auto bookmarks = recording_.bookmarks();
  const Gaps gaps = recording_.gaps();
  const bool marked = bookmarks != stored_bookmarks_ && (stored_bookmarks_ || !bookmarks->empty());
  if (marked || gaps != stored_gaps_)
    writer_->run_in_transaction([&] {
      if (marked) writer_->put_meta(kBookmarksKey, encode_bookmarks(*bookmarks));
      if (gaps != stored_gaps_) writer_->put_meta(kGapsKey, serialize_gaps(gaps));
    });
  stored_bookmarks_ = bookmarks;
  stored_gaps_ = gaps;
}

void RunStore::pause_writing(const std::string& why) {
  if (!std::exchange(paused_, true)) recording_.stop_storing();
  why_ = why;
  retry_ = Clock::now() + kRetry;
}

void RunStore::resume_writing() {
  paused_ = nearly_full_ = false;
  why_.clear();
  backlog_ = std::max(kBacklog, recording_.size() - stored_);
  recording_.resume_storing(backlog_);
}

// Throws StoreError before the disk is full: other programs need it too, and a full disk cannot
// even take the end of the run.
void RunStore::check_space() {
  const DiskSpace space = options_.space(path_);
  const std::uint64_t reserve = std::clamp(space.size / 20, kMinReserve, kReserve);
  free_ = space.free > reserve ? space.free - reserve : 0;
  // Merging temporarily needs as much space as the log, and then frees the log.
  if (!nearly_full_ && free_ >= writer_->wal_bytes()) return;
  if (!nearly_full_) checkpoint();
  const std::uint64_t free = options_.space(path_).free;
  nearly_full_ = free < reserve + reserve / (nearly_full_ ? 2 : 8);
  if (nearly_full_)
    throw StoreError("the disk is nearly full, with " + std::to_string(free / 1'000'000) +
                     " MB left");
}

void RunStore::checkpoint() {
  handle_file_changes();
  writer_->checkpoint();
  if (guard_) guard_->on_wal_reset();
}

void RunStore::checkpoint_if_due() {
  const bool frees_memory =
      options_.write_only &&
      stored_ >= merged_ + (stored_until_ < merged_until_ + kMergeTime ? kMergeRows : kChunkRows);
  if (!frees_memory && !writer_->checkpoint_due()) return;
  handle_file_changes();
  writer_->checkpoint_passive();
  merged_ = stored_;
  merged_until_ = stored_until_;
  if (options_.write_only) recording_.release_rows(merged_);
}

void RunStore::handle_file_changes() {
  if (!guard_) return;
  switch (guard_->check_state()) {
    case FileGuard::State::whole:
      return;
    case FileGuard::State::removed:
      return on_file_removed();
    case FileGuard::State::moved:
      return reopen_file(guard_->path(), true);
    case FileGuard::State::log_removed:
      return reopen_file(path_, true);
    case FileGuard::State::log_cut:
      return reopen_file(path_, false);
  }
}

// The run can still be read and exported while this process lives, like an unsaved run.
void RunStore::on_file_removed() {
  guard_.reset();
  // These files are ours, unless another run has started at that path.
  if (::access(path_.c_str(), F_OK) != 0) remove_run_file(path_);
  const std::lock_guard lock(mutex_);
  status_.removed = true;
}

// Reopens the file, under its new name or with a new log. SQLite determines how much of a truncated
// log is intact; everything after that is rewritten.
void RunStore::reopen_file(const std::string& path, bool log_is_whole) {
  const std::string before = path_;
  source_->reopen(path, [&] {
    if (log_is_whole) writer_->checkpoint();
    writer_.reset();
    if (log_is_whole) {
      ::unlink((before + "-wal").c_str());
      ::unlink((before + "-shm").c_str());
    }
    writer_ = std::make_unique<RunWriter>(path);
  });
  guard_ = std::make_unique<FileGuard>(path);
  stored_names_ = writer_->names();
  stored_ = writer_->row_count();
  stored_bookmarks_ = nullptr;
  stored_gaps_.clear();
  if (tables_ && !log_is_whole)
    tables_ = options_.tables(recording_);  // It writes all its rows again.
  std::string notice;
  if (path != before) notice = before + " was moved; recording continues in " + path;
  else if (log_is_whole) notice = path + "-wal was removed; no data was lost";
  else notice = path + "-wal was truncated; the lost data is being rewritten";
  // Some rows may have been evicted from memory because they were safe in the file.
  if (const std::size_t first_in_memory = recording_.first_row_in_memory();
      stored_ < first_in_memory) {
    const Event last = writer_->last_event_up_to(first_in_memory),
                next = recording_.at(first_in_memory).event;
    const Gap gap{last.id + 1,       next.id - 1, last.at, next.at, first_in_memory - stored_,
                  Gap::Cause::damage};
    source_->allow_missing_rows();
    recording_.add_gap(gap);
    notice = path + "-wal was truncated; " + gap_text(gap);
    stored_ = first_in_memory;
  }
  recording_.set_stored_rows(stored_);
  const std::lock_guard lock(mutex_);
  path_ = status_.path = path;
  notice_ = notice;
}

void RunStore::enforce_size_limit() {
  const std::uint64_t limit = limit_;
  writer_->set_wal_limit(limit == 0 ? ~std::uint64_t{0} : limit / 16);
  if (limit == 0) return;
  const std::uint64_t most = limit - limit / 5;  // The rest is for the log.
  const auto used = [&] { return writer_->file_size() - writer_->reusable_bytes(); };
  if (used() <= most) return;
  writer_->limit_tables(limit / 4);
  source_->allow_missing_rows();
  while (used() > most - most / 8 && prune_next_chunk()) checkpoint_if_due();
}

// Thins out one chunk, or as a last resort everything kept from earlier ones. False: nothing more
// can be removed.
bool RunStore::prune_next_chunk() {
  const std::size_t begin = thinned_, end = begin + kChunkRows;
  const bool hard = end + kChunkRows > stored_;
  if (hard && begin == 0) return false;
  if (!hard && is_near_bookmark(begin, end)) {
    thinned_ = end;
    thinned_id_ = 0;
    return true;
  }
  const Event first = writer_->last_event_up_to(begin),
              last = writer_->last_event_up_to((hard ? begin : end) - 1);
  Gap gap{thinned_id_ > 0 ? thinned_id_ + 1 : first.id,
          last.id,
          first.at,
          last.at,
          0,
          Gap::Cause::limit};
  if (hard) {
    gap.first = 1;
    gap.from = core::kStart;
  }
  Gaps gaps = recording_.gaps();
  writer_->run_in_transaction([&] {
    gap.events = writer_->prune_rows(hard ? 0 : begin, hard ? begin : end, hard);
    add_gap(gaps, gap);
    writer_->put_meta(kGapsKey, serialize_gaps(gaps));
  });
  if (gap.events > 0) recording_.add_gap(gap);
  stored_gaps_ = gaps;
  if (!hard) {
    thinned_ = end;
    thinned_id_ = last.id;
  }
  return gap.events > 0;
}

// Whether there is a bookmark in these rows or soon after, since the events leading up to a
// bookmark belong with it.
bool RunStore::is_near_bookmark(std::size_t begin, std::size_t end) {
  const core::Time from = writer_->last_event_up_to(begin).at,
                   to = writer_->last_event_up_to(std::min(end + kChunkRows / 2, stored_ - 1)).at;
  const auto bookmarks = recording_.bookmarks();
  return std::any_of(bookmarks->begin(), bookmarks->end(), [&](const Bookmark& bookmark) {
    return from <= bookmark.at && bookmark.at <= to;
  });
}

// The run ends without enough space for all of it. Store what is needed to reproduce it, and record
// what is missing.
void RunStore::store_essential_rows() {
  const std::size_t begin = stored_, end = recording_.size(), names = recording_.names();
  if (begin == end || !writer_) return;
  try {
    const Event first = recording_.at(begin).event, last = recording_.at(end - 1).event;
    std::uint64_t stored_rows = 0;
    recording_.visit(begin, end, [&](const Event& event, core::BytesView) {
      stored_rows += is_kept_in_gaps(event.kind);
    });
    Gaps gaps = recording_.gaps();
    add_gap(gaps,
            {first.id, last.id, first.at, last.at, end - begin - stored_rows, Gap::Cause::disk});
    if (tables_) tables_->add_rows(end, TableSource::Extent::all, table_rows_);
    std::erase_if(table_rows_,
                  [](const PlainRow& row) { return row.table != PlainTable::commands; });
    writer_->run_in_transaction([&] {
      writer_->put_names(recording_, stored_names_, names);
      writer_->put_rows(recording_, begin, end, RunWriter::RowSelection::kept_in_gaps);
      if (tables_) writer_->put_tables(table_rows_, last.at);
      writer_->put_meta(kGapsKey, serialize_gaps(gaps));
    });
  } catch (const std::exception&) {
    // There is no room even for that: the file ends earlier than the run.
  }
}

// Leaves a single file with no side files. SQLite needs exclusive access for that, so readers wait
// briefly.
void RunStore::close_file() {
  if (!writer_) return;
  try {
    if (!paused_) store_new_rows();  // The log may have been truncated since the last check.
    if (is_unlinked()) return;
    if (!paused_) complete_tables(TableSource::Extent::all);
    if (!paused_) writer_->mark_finished();
    source_->reopen(path_, [&] {
      writer_->checkpoint();
      writer_->run_sql("PRAGMA journal_mode = DELETE");
    });
  } catch (const std::exception& error) {
    // Nothing is lost: the log holds it.
    const std::lock_guard lock(mutex_);
    if (status_.trouble.empty())
      status_.trouble = "the rest is in " + path_ +
                        "-wal, which must be kept next to it, because " + error.what();
  }
}

void RunStore::publish_status() {
  const auto now = Clock::now();
  std::uint64_t bytes = measured_bytes_;
  try {
    if (writer_ && !paused_) bytes = writer_->file_size();
  } catch (const StoreError&) {
    // The next write will hit the same error and report it.
  }
  const std::chrono::duration<double> passed = now - measured_;
  const std::lock_guard lock(mutex_);
  if (passed >= kMeasure) {
    status_.bytes_per_second = measured_ == Clock::time_point{} || bytes < measured_bytes_
                                   ? 0
                                   : static_cast<double>(bytes - measured_bytes_) / passed.count();
    measured_ = now;
    measured_bytes_ = bytes;
  }
  status_.bytes = bytes;
  status_.lasts.reset();
  status_.limit = limit_;
  if (status_.limit == 0 && status_.bytes_per_second > 0)
    status_.lasts = std::chrono::seconds(static_cast<std::int64_t>(
        std::min(static_cast<double>(free_) / status_.bytes_per_second, 1e9)));
  status_.trouble = status_.removed ? "was removed while it was being recorded" : why_;
  status_.stored_until = stored_until_;
  status_.unsaved = status_.removed ? recording_.size() : paused_ ? recording_.size() - stored_ : 0;
  status_.lost = recording_.lost_event_count();
}

}  // namespace record
