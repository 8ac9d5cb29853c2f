#include "labs/engine/record/file_chunks.h"

namespace record {
namespace {

// Listeners look up the node for these kinds.
bool requires_node(EventKind kind) {
  return kind == EventKind::show || kind == EventKind::crash || kind == EventKind::restart ||
         kind == EventKind::pause || kind == EventKind::resume || kind == EventKind::arm ||
         kind == EventKind::link || kind == EventKind::environment || kind == EventKind::part ||
         kind == EventKind::setting;
}

void append_checked(Chunk& chunk, const StoredEvent& stored, std::size_t nodes,
                    std::size_t name_count) {
  const Event& e = stored.event;
  const auto require = [&](bool holds, const char* otherwise) {
    if (!holds) throw_damaged_event(stored.row, otherwise);
  };
  require(static_cast<std::size_t>(e.kind) < names(EventKind{}).size(), "no such kind");
  require(e.node <= nodes && e.peer <= nodes, "no such node");
  require(e.node != core::kNobody || !requires_node(e.kind), "no such node");
  require(e.peer != core::kNobody || e.kind != EventKind::link, "no such node");
  require(e.type < name_count, "no such name");
  require(static_cast<std::int64_t>(e.ref) >= 0, "a negative reference");
  require(static_cast<std::int64_t>(e.stamp) >= 0, "its stamp is invalid");
  require(chunk.row_count() < kChunkRows, "there are too many events");
  chunk.append(e, stored.body);
}

template <class Fill>
std::shared_ptr<const Chunk> read_chunk(std::size_t index, std::size_t rows, const Fill& fill) {
  const std::shared_ptr<Chunk> chunk = make_chunk(index * kChunkRows);
  try {
    fill(*chunk);
  } catch (const StoreError& error) {
    throw BadRun(std::string("the run file cannot be read: ") + error.what());
  }
  if (chunk->row_count() != rows) throw_damaged_event(chunk->first_row, "one is missing");
  return chunk;
}

}  // namespace

LiveFileChunks::LiveFileChunks(const std::string& path, std::size_t nodes) : nodes_(nodes) {
  open(path);
}

void LiveFileChunks::open(const std::string& path) {
  db_.emplace(path, Database::Mode::read);
  db_->query_integer("PRAGMA schema_version");  // Opens the log, too.
  blocks_.emplace(*db_);
}

void LiveFileChunks::reopen(const std::string& path, const std::function<void()>& change) {
  const std::lock_guard lock(mutex_);
  blocks_.reset();
  db_.reset();
  std::exception_ptr failed;
  try {
    change();
  } catch (...) {
    failed = std::current_exception();
  }
  open(path);
  if (failed) std::rethrow_exception(failed);
}

// Appends placeholders for the rows that are missing between `last` and `row`.
void LiveFileChunks::fill_until(Chunk& chunk, const Position& last, std::int64_t row) const {
  for (std::int64_t next = chunk.first_row + chunk.row_count();
       next < row && may_miss_ && chunk.row_count() < kChunkRows; ++next) {
    const std::uint64_t id = last.id + (next - last.row);
    chunk.append({.at = last.time(), .id = id, .kind = EventKind::note}, {});
  }
}

std::shared_ptr<const Chunk> LiveFileChunks::load(std::size_t index) {
  const std::lock_guard lock(mutex_);
  if (!blocks_) throw BadRun("the run file can no longer be read");
  return read_chunk(index, kChunkRows, [&](Chunk& chunk) {
    const std::int64_t begin = chunk.first_row, end = begin + kChunkRows;
    Position last = blocks_->position_at_or_before(begin - 1);
    blocks_->read(begin, end, [&](BlockTable::Events events) {
      for (const StoredEvent& event : events) {
        fill_until(chunk, last, event.row);
        append_checked(chunk, event, nodes_, ~std::size_t{0});
        last = Position::of(event);
      }
    });
    fill_until(chunk, last, end);
  });
}

OpenedFileChunks::OpenedFileChunks(std::unique_ptr<Database> db, const Contents& contents)
    : db_(std::move(db)), blocks_(*db_), contents_(contents) {
  blocks_.read_bounds([&](const BlockBounds& block) { index_block(block); });
}

void OpenedFileChunks::index_block(const BlockBounds& block) {
  const std::size_t next_chunk = starts_.size() * kChunkRows - rows_;  // Within this block.
  rows_ += block.events;
  if (!contents_.has_gaps && block.last.row + 1 != static_cast<std::int64_t>(rows_))
    throw BadRun("its events are not numbered from 0");
  if (next_chunk >= block.events) return;
  ChunkStart start{.block = block.first.row, .event = block.first};
  if (next_chunk > 0)
    blocks_.read(start.block, start.block + 1, [&](BlockTable::Events events) {
      if (next_chunk < events.size()) start.event = Position::of(events[next_chunk]);
    });
  starts_.push_back(start);
}

std::vector<core::Time> OpenedFileChunks::first_times() const {
  std::vector<core::Time> times;
  for (const ChunkStart& start : starts_) times.push_back(start.event.time());
  return times;
}

std::shared_ptr<const Chunk> OpenedFileChunks::load(std::size_t index) {
  const std::lock_guard lock(mutex_);
  const ChunkStart& start = starts_[index];
  const std::int64_t end =
      index + 1 < starts_.size() ? starts_[index + 1].event.row : BlockTable::kEnd;
  return read_chunk(index, std::min(rows_ - index * kChunkRows, kChunkRows), [&](Chunk& chunk) {
    blocks_.read(start.block, end, [&](BlockTable::Events events) {
      for (const StoredEvent& event : events)
        if (event.row >= start.event.row && event.row < end)
          append_checked(chunk, event, contents_.nodes, contents_.names);
    });
  });
}

}  // namespace record
