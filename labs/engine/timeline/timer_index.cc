#include "labs/engine/timeline/timer_index.h"

#include <algorithm>
#include <cmath>
#include <tuple>

#include "mechanisms/core/codec.h"

namespace timeline {
namespace {

using record::EventKind;

// The largest double that fits into a key.
constexpr double kLargestKey = 0x1p64 - 2048;

// Returns false for invalid data from an untrusted file, which is ignored.
bool decode_timer_setting(const record::Chunk& chunk, std::size_t i, record::TimerSetting& armed) {
  try {
    core::decode_into(armed, chunk.body_of(i));
    return true;
  } catch (const core::Malformed&) {
    return false;
  }
}

PendingTimer pending_timer_of(const record::Chunk& chunk, std::size_t i,
                              const record::TimerSetting& armed) {
  return {chunk.type[i], armed.key, time_from_nanos(chunk.at[i]), armed.due};
}

}  // namespace

void TimerIndex::on_timer_event(const record::Chunk& chunk, std::size_t i) {
  const auto row = static_cast<std::uint32_t>(chunk.first_row + i);
  if (chunk.kind[i] == EventKind::arm) ends_.push_back(row);
  const core::NodeId node = chunk.node[i];
  if (node - 1 >= set_.size()) return;
  TimerMap& timers = set_[node - 1];
  if (chunk.kind[i] == EventKind::arm) return on_timer_set(chunk, i, row);
  if (chunk.kind[i] == EventKind::timer)
    return on_timer_fired(timers, chunk.type[i], chunk.value[i], row);
  while (!timers.empty()) end(timers, timers.begin(), row);
}

void TimerIndex::end(TimerMap& timers, TimerMap::iterator timer, std::uint32_t row) {
  ends_[timer->second.arm] = row;
  timers.erase(timer);
  --count_;
}

void TimerIndex::on_timer_set(const record::Chunk& chunk, std::size_t i, std::uint32_t row) {
  record::TimerSetting armed;
  if (!decode_timer_setting(chunk, i, armed)) return;
  const core::NodeId node = chunk.node[i];
  TimerMap& timers = set_[node - 1];
  const auto before = timers.find({chunk.type[i], armed.key});
  if (armed.due == core::kStart) {
    if (before != timers.end()) end(timers, before, row);
    return;
  }
  const auto number = static_cast<std::uint32_t>(ends_.size() - 1);
  const TimerEntry set{node, number, pending_timer_of(chunk, i, armed)};
  ends_[number] = kStill;
  if (before != timers.end()) {
    ends_[before->second.arm] = row;
    before->second = set;
    return;
  }
  timers.emplace(std::pair(chunk.type[i], armed.key), set);
  ++count_;
}

void TimerIndex::on_timer_fired(TimerMap& timers, record::NameId timer, double key,
                                std::uint32_t row) {
  if (!(key >= 0)) return;
  // Large keys that are close together have the same double. Of those, it is the one that is due first.
  const auto lowest = static_cast<std::uint64_t>(std::min(std::nextafter(key, 0.0), kLargestKey));
  auto fired = timers.end();
  for (auto at = timers.lower_bound({timer, lowest});
       at != timers.end() && at->first.first == timer &&
       static_cast<double>(at->first.second) <= key;
       ++at)
    if (static_cast<double>(at->first.second) == key &&
        (fired == timers.end() || at->second.ring.due < fired->second.ring.due))
      fired = at;
  if (fired != timers.end()) end(timers, fired, row);
}

void TimerIndex::maybe_checkpoint(std::size_t rows) {
  if (rows < next_checkpoint_) return;
  Checkpoint next{rows, ends_.size(), {}};
  next.set.reserve(count_);
  for (const TimerMap& timers : set_)
    for (const auto& [key, set] : timers) next.set.push_back(set);
  checkpoints_.push_back(std::move(next));
  next_checkpoint_ = rows + std::max(kSpacing, kRowsPerRing * count_);
}

// Tens of thousands may be pending, and many more set since the last checkpoint, so no work is done
// for those that have ended.
void TimerIndex::fill_pending_timers(std::size_t rows, std::vector<NodeSnapshot>& nodes) const {
  std::size_t row = 0, arm = 0;
  const auto after = std::upper_bound(checkpoints_.begin(), checkpoints_.end(), rows,
                                      [](std::size_t r, const Checkpoint& c) { return r < c.row; });
  if (after != checkpoints_.begin()) {
    const Checkpoint& last = *(after - 1);
    row = last.row;
    arm = last.arms;
    for (const TimerEntry& set : last.set)
      if (ends_[set.arm] >= rows) nodes[set.node - 1].rings.push_back(set.ring);
  }
  while (row < rows) {
    const record::Chunk& chunk = chunks_.chunk_for(row);
    const std::size_t stop = std::min(rows, chunk.first_row + record::kChunkRows);
    for (; row < stop; ++row) {
      const std::size_t i = index_in_chunk(row);
      if (chunk.kind[i] != EventKind::arm || ends_[arm++] < rows) continue;
      record::TimerSetting armed;
      if (decode_timer_setting(chunk, i, armed))
        nodes[chunk.node[i] - 1].rings.push_back(pending_timer_of(chunk, i, armed));
    }
  }
  for (NodeSnapshot& node : nodes)
    std::sort(node.rings.begin(), node.rings.end(),
              [](const PendingTimer& a, const PendingTimer& b) {
                return std::tie(a.due, a.timer, a.key) < std::tie(b.due, b.timer, b.key);
              });
}

std::size_t TimerIndex::memory_usage() const {
  std::size_t bytes = checkpoints_.capacity() * sizeof(Checkpoint) +
                      count_ * (sizeof(TimerEntry) + 48) + ends_.memory_usage();
  for (const auto& checkpoint : checkpoints_)
    bytes += checkpoint.set.capacity() * sizeof(TimerEntry);
  return bytes;
}

}  // namespace timeline
