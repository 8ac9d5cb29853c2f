// A run as a list of events: live and growing, or loaded from a file. Everything that inspects a
// run reads only this.
//
// Rows are numbered contiguously from 0. Event ids have holes where the level omits events, and
// where there was no space for them (gaps.h). Memory stays within its budget: the oldest chunks are
// evicted once a run file holds them, and reloaded on demand.
#pragma once
#include <chrono>
#include <condition_variable>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "labs/engine/record/bookmarks.h"
#include "labs/engine/record/chunk.h"
#include "labs/engine/record/event.h"
#include "labs/engine/record/gaps.h"

namespace record {

// A wall-clock time: since 1970, UTC.
using WallTime = std::chrono::sys_time<core::Duration>;

// One event with its body, which lives as long as this does.
struct Row {
  Event event;
  core::BytesView body;
  std::shared_ptr<const Chunk> chunk;
};

// Reads back what is not in memory.
class ChunkSource {
 public:
  virtual ~ChunkSource() = default;
  // Throws BadRun if the file is damaged.
  virtual std::shared_ptr<const Chunk> load(std::size_t index) = 0;
};

class Recording : public Listener {
 public:
  static constexpr std::size_t kDefaultBudget = std::size_t{512} << 20;

  // A live recording.
  explicit Recording(RunHeader header, std::size_t memory_budget = kDefaultBudget);
  // A finished recording whose chunks are all loaded on demand. `first_times`: each chunk's first
  // time.
  Recording(RunHeader header, std::vector<std::string> names, std::size_t rows,
            std::vector<core::Time> first_times, std::unique_ptr<ChunkSource> source,
            std::size_t memory_budget = kDefaultBudget);

  void on_name(NameId id, std::string_view name) override;
  void on_event(const Event& event, core::BytesView body) override;

  const RunHeader& header() const { return header_; }
  // It was made from the plain tables of a file in another format (restore.h), and is not the run's own events.
  bool is_restored() const { return is_restored_; }
  void mark_as_restored() { is_restored_ = true; }
  // Whether its level keeps such events, and whether it keeps their bodies.
  bool records_kind(EventKind kind) const;
  bool records_body(EventKind kind) const;
  // The run's wall-clock start time; nullopt if unknown. Set by the run's creator before it is
  // stored or shared. It does not affect the run's content, so it is not in the digest.
  void wall_start(WallTime when) { began_ = when; }
  std::optional<WallTime> wall_start() const { return began_; }
  // Thread-safe. If the run has a file, its session saves changes there.
  std::shared_ptr<const Bookmarks> bookmarks() const;
  void set_bookmarks(Bookmarks bookmarks) const;
  // The parts of the run that are currently missing.
  Gaps gaps() const;
  void add_gap(const Gap& gap);
  // Events lost so far for lack of space.
  std::uint64_t lost_event_count() const { return lost_.load(); }
  std::size_t size() const { return rows_.load(std::memory_order_acquire); }
  core::Time end() const;  // The time of the last event.
  Row at(std::size_t row) const;
  std::shared_ptr<const Chunk> chunk_of(std::size_t row) const;
  std::size_t first_at_or_after(core::Time time) const;  // size(): none.
  std::string name(NameId id) const;
  std::size_t names() const;
  const NodeInfo* node(core::NodeId id) const;
  const core::NodeNames& node_names() const { return node_names_; }
  // Calls visit(event, body) for rows [begin, end), chunk by chunk.
  template <class Visit>
  void visit(std::size_t begin, std::size_t end, const Visit& visit) const {
    while (begin < end) {
      const auto chunk = chunk_of(begin);
      const std::size_t stop =
          end < chunk->first_row + kChunkRows ? end : chunk->first_row + kChunkRows;
      for (; begin < stop; ++begin)
        visit(chunk->event(begin - chunk->first_row), chunk->body_of(begin - chunk->first_row));
    }
  }
  // Replays the whole run to a listener, as if live: names first, then every event.
  void replay_to(Listener& listener) const;
  // Equal for equal runs of the same level.
  std::uint64_t digest() const;
  std::size_t memory_usage() const;

  // The first row that can be read without a run file, and all after it.
  std::size_t first_row_in_memory() const;

  // Attaches a run file: rows below `rows` are stored there, and `source` reads them back.
  void set_stored_rows(std::size_t rows);
  void attach_chunk_source(std::shared_ptr<ChunkSource> source);
  // Stored rows below this need not stay in memory, even within the budget.
  void release_rows(std::size_t rows);
  // The writer waits while more than this many rows are not stored; 0: it never waits.
  void limit_backlog(std::size_t rows);
  // The run file accepts nothing, for now or for good. The writer never waits, and events are lost
  // while memory is full.
  void stop_storing();
  // The run file accepts rows again. The writer waits as for limit_backlog().
  void resume_storing(std::size_t backlog);
  // Called once by the writer when memory is full and nothing can be evicted, so that a run file
  // can be attached.
  std::function<void()> on_full;

 private:
  bool is_too_large(const Event& event, core::BytesView body) const;
  void wait_for_room();
  void close_full_chunk();
  bool has_room();
  void add_chunk();
  void record_lost_event(const Event& event);
  void evict_oldest();
  void cache_chunk(std::size_t index, std::shared_ptr<const Chunk> chunk) const;

  RunHeader header_;
  core::NodeNames node_names_;
  std::optional<WallTime> began_;
  std::size_t budget_;
  bool is_restored_ = false;
  std::atomic<std::size_t> rows_{0};
  std::atomic<std::uint64_t> lost_{0};
  std::shared_ptr<Chunk> writing_;  // Used only by the writer. Null: the last chunk is full.

  mutable std::mutex mutex_;  // Guards everything below; held for a lookup, never for a frame.
  mutable std::condition_variable room_;
  mutable std::vector<std::shared_ptr<const Chunk>> chunks_;  // Null: not in memory.
  mutable std::deque<std::size_t> loaded_;  // Chunks that were read back, oldest first.
  // Their size: at most a quarter of the budget, or one chunk.
  mutable std::size_t loaded_bytes_ = 0;
  mutable std::shared_ptr<const Bookmarks> bookmarks_ = std::make_shared<const Bookmarks>();
  Gaps gaps_;                            // Without:
  std::optional<Gap> losing_;            // Set while memory is full: the events lost so far.
  std::vector<core::Time> first_times_;  // Per chunk.
  std::vector<std::string> names_{""};
  std::shared_ptr<ChunkSource> source_;
  std::size_t stored_ = 0;  // Rows that the run file holds.
  std::size_t released_ = 0;
  std::size_t backlog_ = 0;
  bool storing_stopped_ = false;
  // Bytes of finished chunks that were not reloaded: at most the other three quarters.
  std::size_t in_memory_ = 0;
  std::size_t oldest_ = 0;  // The first chunk that was never dropped.
};

// Why a restored recording cannot serve where the events themselves are needed.
inline constexpr const char* kOnlyTables =
    "another version of Faultline recorded it, so only its plain tables can be read";

// One line of text, without the body: for logs and golden scripts.
std::string format_event_line(const Recording& recording, const Event& event);

}  // namespace record
