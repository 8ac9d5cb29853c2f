#include "labs/engine/timeline/rings.h"

#include <algorithm>
#include <tuple>

#include "mechanisms/core/codec.h"

namespace timeline {
namespace {

using record::EventKind;

// From here on, a double cannot represent every integer.
constexpr double kExactKeys = 9007199254740992.0;

// Returns false for invalid data from an untrusted file, which is ignored.
bool read_armed(const record::Chunk& chunk, std::size_t i, record::Armed& armed) {
  try {
    core::decode_into(armed, chunk.body_of(i));
    return true;
  } catch (const core::Malformed&) { return false; }
}

Ring ring_of(const record::Chunk& chunk, std::size_t i, const record::Armed& armed) {
  return {chunk.type[i], armed.key, time_of(chunk.at[i]), armed.due};
}

}  // namespace

void Rings::read(const record::Chunk& chunk, std::size_t i) {
  const auto row = static_cast<std::uint32_t>(chunk.first_row + i);
  if (chunk.kind[i] == EventKind::arm) ends_.push_back(row);
  const core::NodeId node = chunk.node[i];
  if (node - 1 >= set_.size()) return;
  Timers& timers = set_[node - 1];
  if (chunk.kind[i] == EventKind::arm) return arm(chunk, i, row);
  if (chunk.kind[i] == EventKind::timer) return rang(timers, chunk.type[i], chunk.value[i], row);
  while (!timers.empty()) end(timers, timers.begin(), row);
}

void Rings::end(Timers& timers, Timers::iterator timer, std::uint32_t row) {
  ends_[timer->second.arm] = row;
  timers.erase(timer);
  --count_;
}

void Rings::arm(const record::Chunk& chunk, std::size_t i, std::uint32_t row) {
  record::Armed armed;
  if (!read_armed(chunk, i, armed)) return;
  const core::NodeId node = chunk.node[i];
  Timers& timers = set_[node - 1];
  const auto before = timers.find({chunk.type[i], armed.key});
  if (armed.due == core::kStart) {
    if (before != timers.end()) end(timers, before, row);
    return;
  }
  const auto number = static_cast<std::uint32_t>(ends_.size() - 1);
  const Set set{node, number, ring_of(chunk, i, armed)};
  ends_[number] = kStill;
  if (before != timers.end()) {
    ends_[before->second.arm] = row;
    before->second = set;
    return;
  }
  timers.emplace(std::pair(chunk.type[i], armed.key), set);
  ++count_;
}

void Rings::rang(Timers& timers, record::NameId timer, double key, std::uint32_t row) {
  if (!(key >= 0)) return;
  auto at = key < kExactKeys ? timers.find({timer, static_cast<std::uint64_t>(key)}) : timers.lower_bound({timer, 0});
  if (key >= kExactKeys)
    while (at != timers.end() && at->first.first == timer && static_cast<double>(at->first.second) != key) ++at;
  if (at != timers.end() && at->first.first == timer) end(timers, at, row);
}

void Rings::look(std::size_t rows) {
  if (rows < next_look_) return;
  Checkpoint next{rows, ends_.size(), {}};
  next.set.reserve(count_);
  for (const Timers& timers : set_)
    for (const auto& [key, set] : timers) next.set.push_back(set);
  checkpoints_.push_back(std::move(next));
  next_look_ = rows + std::max(kSpacing, kRowsPerRing * count_);
}

// Tens of thousands may be pending, and many more set since the last checkpoint, so no work is done for those that have ended.
void Rings::at(std::size_t rows, std::vector<NodeMoment>& nodes) const {
  std::size_t row = 0, arm = 0;
  const auto after = std::upper_bound(checkpoints_.begin(), checkpoints_.end(), rows,
                                      [](std::size_t r, const Checkpoint& c) { return r < c.row; });
  if (after != checkpoints_.begin()) {
    const Checkpoint& last = *(after - 1);
    row = last.row, arm = last.arms;
    for (const Set& set : last.set)
      if (ends_[set.arm] >= rows) nodes[set.node - 1].rings.push_back(set.ring);
  }
  while (row < rows) {
    const record::Chunk& chunk = chunks_.of(row);
    const std::size_t stop = std::min(rows, chunk.first_row + record::kChunkRows);
    for (; row < stop; ++row) {
      const std::size_t i = in_chunk(row);
      if (chunk.kind[i] != EventKind::arm || ends_[arm++] < rows) continue;
      record::Armed armed;
      if (read_armed(chunk, i, armed)) nodes[chunk.node[i] - 1].rings.push_back(ring_of(chunk, i, armed));
    }
  }
  for (NodeMoment& node : nodes)
    std::sort(node.rings.begin(), node.rings.end(),
              [](const Ring& a, const Ring& b) { return std::tie(a.due, a.timer, a.key) < std::tie(b.due, b.timer, b.key); });
}

std::size_t Rings::memory() const {
  std::size_t bytes = checkpoints_.capacity() * sizeof(Checkpoint) + count_ * (sizeof(Set) + 48) + ends_.memory();
  for (const auto& checkpoint : checkpoints_) bytes += checkpoint.set.capacity() * sizeof(Set);
  return bytes;
}

}  // namespace timeline
