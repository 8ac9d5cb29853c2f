#include "labs/engine/record/recording.h"

#include <algorithm>

#include "labs/engine/record/fingerprint.h"
#include "mechanisms/core/check.h"
#include "mechanisms/core/codec.h"
#include "mechanisms/core/text.h"

namespace record {
namespace {

// The most reloaded chunks that are kept.
constexpr std::size_t kLoadedChunks = 16;
// How often, in events, the writer checks whether it is too far ahead of the run file. Divides
// kChunkRows.
constexpr std::size_t kRowsPerLook = 4096;

// Once the bodies of a chunk take this much, it has room only for small ones.
constexpr std::size_t kChunkBodies = 32u << 20, kSmallBody = 2048;

core::NodeNames names_of(const std::vector<NodeInfo>& nodes) {
  std::vector<std::string> names;
  for (const NodeInfo& node : nodes) names.push_back(node.name);
  return core::NodeNames(std::move(names));
}

}  // namespace

Recording::Recording(RunHeader header, std::size_t memory_budget)
    : header_(std::move(header)), node_names_(names_of(header_.nodes)), budget_(memory_budget) {}

Recording::Recording(RunHeader header, std::vector<std::string> names, std::size_t rows,
                     std::vector<core::Time> first_times, std::unique_ptr<ChunkSource> source,
                     std::size_t memory_budget)
    : header_(std::move(header)),
      node_names_(names_of(header_.nodes)),
      budget_(memory_budget),
      rows_(rows),
      chunks_((rows + kChunkRows - 1) / kChunkRows),
      first_times_(std::move(first_times)),
      names_(std::move(names)),
      source_(std::move(source)),
      stored_(rows),
      oldest_(chunks_.size()) {}

bool Recording::records_kind(EventKind kind) const {
  if (header_.level != DetailLevel::outline) return true;
  return kind != EventKind::send && kind != EventKind::deliver && kind != EventKind::timer &&
         kind != EventKind::arm && kind != EventKind::persist && kind != EventKind::fact &&
         kind != EventKind::child && kind != EventKind::busy;
}

bool Recording::records_body(EventKind kind) const {
  return header_.level == DetailLevel::bodies ||
         (kind != EventKind::send && kind != EventKind::persist);
}

void Recording::on_name(NameId id, std::string_view name) {
  const std::lock_guard lock(mutex_);
  if (names_.size() <= id) names_.resize(id + 1);
  names_[id] = name;
}

void Recording::on_event(const Event& event, core::BytesView body) {
  if (!records_kind(event.kind)) return;
  if (!records_body(event.kind)) body = {};
  if (size() % kRowsPerLook == 0) wait_for_room();
  close_full_chunk();
  if ((!writing_ || losing_) && !has_room() && !is_kept_in_gaps(event.kind))
    return record_lost_event(event);
  if (!writing_) add_chunk();
  if (is_too_large(event, body)) {
    if (event.kind != EventKind::send && event.kind != EventKind::persist)
      return add_gap({event.id, event.id, event.at, event.at, 1, Gap::Cause::size});
    body = {};
  }
  writing_->append(event, body);
  rows_.store(size() + 1, std::memory_order_release);
}

// Only whole chunks leave the memory, so real clients must not be able to make one as large as they
// like.
bool Recording::is_too_large(const Event& event, core::BytesView body) const {
  return body.size() > kSmallBody && writing_->arena.bytes() > kChunkBodies &&
         header_.world == "loopback" && !is_kept_in_gaps(event.kind);
}

std::shared_ptr<const Bookmarks> Recording::bookmarks() const {
  const std::lock_guard lock(mutex_);
  return bookmarks_;
}

void Recording::set_bookmarks(Bookmarks bookmarks) const {
  auto ordered = std::make_shared<const Bookmarks>(normalize_bookmarks(std::move(bookmarks)));
  const std::lock_guard lock(mutex_);
  bookmarks_ = std::move(ordered);
}

void Recording::wait_for_room() {
  std::unique_lock lock(mutex_);
  room_.wait(lock, [&] { return backlog_ == 0 || size() - stored_ <= backlog_; });
}

void Recording::close_full_chunk() {
  if (!writing_ || writing_->row_count() < kChunkRows) return;
  const std::lock_guard lock(mutex_);
  in_memory_ += writing_->bytes();
  writing_ = nullptr;
}

// Called once per kChunkRows events, or for every event while some are being lost.
bool Recording::has_room() {
  std::unique_lock lock(mutex_);
  const auto full = [&] { return in_memory_ > budget_ - budget_ / 4; };
  if (full() && !source_ && on_full) {
    lock.unlock();
    std::exchange(on_full, nullptr)();
    lock.lock();
  }
  evict_oldest();
  if (full() && storing_stopped_) return false;
  if (losing_) record::add_gap(gaps_, *std::exchange(losing_, std::nullopt));
  return true;
}

void Recording::add_chunk() {
  auto chunk = make_chunk(size());
  const std::lock_guard lock(mutex_);
  chunks_.push_back(chunk);
  first_times_.push_back({});
  writing_ = std::move(chunk);
}

void Recording::record_lost_event(const Event& event) {
  const std::lock_guard lock(mutex_);
  if (!losing_) losing_ = Gap{event.id, event.id, event.at, event.at, 0, Gap::Cause::disk};
  losing_->last = event.id;
  losing_->to = event.at;
  ++losing_->events;
  ++lost_;
}

Gaps Recording::gaps() const {
  const std::lock_guard lock(mutex_);
  Gaps result = gaps_;
  if (losing_) record::add_gap(result, *losing_);
  return result;
}

void Recording::add_gap(const Gap& gap) {
  const std::lock_guard lock(mutex_);
  record::add_gap(gaps_, gap);
}

// One released chunk goes for each new one, which then reuses its memory.
void Recording::evict_oldest() {
  const std::size_t unwanted = std::min(oldest_ + 1, released_ / kChunkRows);
  while ((oldest_ < unwanted || in_memory_ > budget_ - budget_ / 4) && source_ &&
         oldest_ + 1 < chunks_.size() && (oldest_ + 1) * kChunkRows <= stored_) {
    if (chunks_[oldest_]) {
      in_memory_ -= chunks_[oldest_]->bytes();
      first_times_[oldest_] = core::Time(core::Duration(chunks_[oldest_]->at[0]));
      chunks_[oldest_] = nullptr;
    }
    ++oldest_;
  }
}

void Recording::set_stored_rows(std::size_t rows) {
  {
    const std::lock_guard lock(mutex_);
    stored_ = rows;
  }
  room_.notify_all();
}

void Recording::release_rows(std::size_t rows) {
  const std::lock_guard lock(mutex_);
  released_ = rows;
}

void Recording::attach_chunk_source(std::shared_ptr<ChunkSource> source) {
  const std::lock_guard lock(mutex_);
  source_ = std::move(source);
}

void Recording::stop_storing() {
  {
    const std::lock_guard lock(mutex_);
    storing_stopped_ = true;
  }
  limit_backlog(0);
}

void Recording::resume_storing(std::size_t backlog) {
  {
    const std::lock_guard lock(mutex_);
    storing_stopped_ = false;
  }
  limit_backlog(backlog);
}

void Recording::limit_backlog(std::size_t rows) {
  {
    const std::lock_guard lock(mutex_);
    backlog_ = rows;
  }
  room_.notify_all();
}

std::shared_ptr<const Chunk> Recording::chunk_of(std::size_t row) const {
  CHECK(row < size());
  const std::size_t index = row / kChunkRows;
  std::shared_ptr<ChunkSource> source;
  {
    const std::lock_guard lock(mutex_);
    if (chunks_[index]) return chunks_[index];
    source = source_;
  }
  CHECK(source != nullptr);
  auto chunk = source->load(index);
  const std::lock_guard lock(mutex_);
  if (chunks_[index]) return chunks_[index];
  cache_chunk(index, chunk);
  return chunk;
}

void Recording::cache_chunk(std::size_t index, std::shared_ptr<const Chunk> chunk) const {
  loaded_bytes_ += chunk->bytes();
  chunks_[index] = std::move(chunk);
  loaded_.push_back(index);
  while (loaded_.size() > 1 && (loaded_.size() > kLoadedChunks || loaded_bytes_ > budget_ / 4)) {
    auto& oldest = chunks_[loaded_.front()];
    loaded_bytes_ -= oldest->bytes();
    oldest = nullptr;
    loaded_.pop_front();
  }
}

Row Recording::at(std::size_t row) const {
  auto chunk = chunk_of(row);
  const std::size_t i = row - chunk->first_row;
  return {chunk->event(i), chunk->body_of(i), chunk};
}

core::Time Recording::end() const { return size() == 0 ? core::Time{} : at(size() - 1).event.at; }

std::size_t Recording::first_at_or_after(core::Time time) const {
  const std::size_t rows = size();
  if (rows == 0) return 0;
  // Find the last chunk that begins before `time`, without reloading any.
  std::size_t low = 0, high = (rows + kChunkRows - 1) / kChunkRows;
  while (high - low > 1) {
    const std::size_t middle = (low + high) / 2;
    core::Time first;
    {
      const std::lock_guard lock(mutex_);
      first = chunks_[middle] ? core::Time(core::Duration(chunks_[middle]->at[0]))
                              : first_times_[middle];
    }
    (first < time ? low : high) = middle;
  }
  const auto chunk = chunk_of(low * kChunkRows);
  const auto begin = chunk->at.begin();
  const auto count = static_cast<std::ptrdiff_t>(std::min(rows - low * kChunkRows, kChunkRows));
  const auto found = std::lower_bound(begin, begin + count, time.time_since_epoch().count());
  return low * kChunkRows + static_cast<std::size_t>(found - begin);
}

std::string Recording::name(NameId id) const {
  const std::lock_guard lock(mutex_);
  return id < names_.size() ? names_[id] : "?";
}

std::size_t Recording::names() const {
  const std::lock_guard lock(mutex_);
  return names_.size();
}

const NodeInfo* Recording::node(core::NodeId id) const {
  return id >= 1 && id <= header_.nodes.size() ? &header_.nodes[id - 1] : nullptr;
}

void Recording::replay_to(Listener& listener) const {
  for (NameId id = 1; id < names(); ++id) listener.on_name(id, name(id));
  visit(0, size(),
        [&](const Event& event, core::BytesView body) { listener.on_event(event, body); });
}

std::uint64_t Recording::digest() const {
  Fingerprint fingerprint;
  for (NameId id = 0; id < names(); ++id) {
    const std::string word = name(id);
    fingerprint.add(word.c_str(), word.size() + 1);
  }
  core::Bytes bytes;
  visit(0, size(), [&](const Event& event, core::BytesView body) {
    bytes.clear();
    core::encode(event, bytes);
    core::encode(static_cast<std::uint64_t>(body.size()), bytes);
    fingerprint.add(bytes.data(), bytes.size());
    fingerprint.add(body.data(), body.size());
  });
  return fingerprint.value();
}

std::size_t Recording::memory_usage() const {
  const std::lock_guard lock(mutex_);
  std::size_t bytes = writing_ ? writing_->bytes() : 0;
  for (const auto& chunk : chunks_)
    if (chunk && chunk != writing_) bytes += chunk->bytes();
  return bytes;
}

std::size_t Recording::first_row_in_memory() const {
  const std::lock_guard lock(mutex_);
  return std::min(oldest_ * kChunkRows, size());
}

std::string format_event_line(const Recording& recording, const Event& e) {
  const auto node = [&](core::NodeId id) {
    const NodeInfo* info = recording.node(id);
    return info ? info->name : std::string("-");
  };
  std::string line =
      core::text(e.at) + " " + node(e.node) + " " + std::string(core::name_of(e.kind));
  if (e.peer != core::kNobody) line += " " + node(e.peer);
  if (e.type != 0) line += " " + recording.name(e.type);
  if (e.kind == EventKind::metric || e.kind == EventKind::show) line += " " + core::text(e.value);
  return line;
}

}  // namespace record
