#include "labs/engine/timeline/traffic_index.h"

#include <algorithm>

#include "mechanisms/core/step.h"

namespace timeline {

static_assert(TrafficIndex::kBlock <= 0xffff);

namespace {

template <class Count>
void count_traffic(const record::Chunk& chunk, std::size_t i, Count& count) {
  if (chunk.value[i] == 0) return;
  if (chunk.value[i] == static_cast<double>(core::TrafficClass::again)) ++count.again;
  if (chunk.value[i] == static_cast<double>(core::TrafficClass::failed)) ++count.failed;
}

}  // namespace

bool TrafficIndex::is_countable(const record::Chunk& chunk, std::size_t i) const {
  // kNobody is 0, and wraps around.
  return chunk.node[i] - 1 < nodes_ && chunk.peer[i] - 1 < nodes_;
}

std::uint32_t TrafficIndex::flow_id(const record::Chunk& chunk, std::size_t i) const {
  return kinds_.find(pack_key(chunk.node[i], chunk.peer[i], chunk.type[i]));
}

void TrafficIndex::on_send(std::size_t row, const record::Chunk& chunk) {
  const std::size_t i = index_in_chunk(row);
  if (!is_countable(chunk, i)) return;
  const std::uint32_t kind = kinds_.intern(pack_key(chunk.node[i], chunk.peer[i], chunk.type[i]));
  if (kind == open_counts_.size()) {
    open_counts_.push_back({kind, 0, 0, 0, 0});
    running_sums_.emplace_back();
  }
  if (open_counts_.data()[kind].sent++ == 0) active_flows_.push_back(kind);
  ++running_sums_.data()[kind].sent;
  count_traffic(chunk, i, open_counts_.data()[kind]);
  count_traffic(chunk, i, running_sums_.data()[kind]);
}

void TrafficIndex::adjust_lost(std::size_t send_row, int more) {
  const record::Chunk& chunk = chunks_.chunk_for(send_row);
  if (!is_countable(chunk, index_in_chunk(send_row))) return;
  const std::uint32_t kind = flow_id(chunk, index_in_chunk(send_row));
  const std::size_t block = send_row / kBlock;
  const auto add = [&](std::uint16_t& lost) { lost = static_cast<std::uint16_t>(lost + more); };
  const auto wide = static_cast<std::uint64_t>(std::int64_t{more});
  if (block == blocks_.size()) {
    add(open_counts_[kind].lost);
  } else {
    const auto count = std::lower_bound(blocks_[block].begin(), blocks_[block].end(), kind,
                                        [](const Count& c, std::uint32_t k) { return c.kind < k; });
    add(count->lost);
  }
  running_sums_[kind].lost += wide;
  for (std::size_t k = block / kBlocksPerSum + 1; k < sums_.size(); ++k)
    sums_[k][kind].lost += wide;
}

void TrafficIndex::advance_to(std::size_t rows) {
  while ((blocks_.size() + 1) * kBlock <= rows) close_block();
}

void TrafficIndex::close_block() {
  std::sort(active_flows_.begin(), active_flows_.end());
  auto& block = blocks_.emplace_back();
  block.reserve(active_flows_.size());
  for (const std::uint32_t kind : active_flows_) {
    block.push_back(open_counts_[kind]);
    open_counts_[kind] = {kind, 0, 0, 0, 0};
  }
  active_flows_.clear();
  if (blocks_.size() % kBlocksPerSum == 0) sums_.push_back(running_sums_);
}

void TrafficIndex::sum_rows(std::size_t begin, std::size_t end, std::vector<Sum>& sums) const {
  while (begin < end) {
    const record::Chunk& chunk = chunks_.chunk_for(begin);
    const std::size_t stop = std::min(end, chunk.first_row + record::kChunkRows);
    for (; begin < stop; ++begin) {
      const std::uint32_t word = *flights_.packed_states_from(begin);
      const std::size_t i = index_in_chunk(begin);
      if (!InFlightIndex::is_send(word) || !is_countable(chunk, i)) continue;
      Sum& sum = sums.data()[flow_id(chunk, i)];
      ++sum.sent;
      sum.lost += InFlightIndex::was_lost(word) ? 1 : 0;
      count_traffic(chunk, i, sum);
    }
  }
}

void TrafficIndex::sum_blocks(std::size_t begin, std::size_t end, std::vector<Sum>& sums) const {
  for (; begin < end; ++begin)
    for (const Count& count : blocks_[begin]) sums.data()[count.kind] += count;
}

const std::vector<std::uint32_t>& TrafficIndex::sorted_flow_ids() const {
  const auto before = [&](std::uint32_t a, std::uint32_t b) {
    return kinds_.key(a) < kinds_.key(b);
  };
  const auto sorted_count = static_cast<std::ptrdiff_t>(by_key_.size());
  for (std::size_t kind = by_key_.size(); kind < kinds_.size(); ++kind)
    by_key_.push_back(static_cast<std::uint32_t>(kind));
  std::sort(by_key_.begin() + sorted_count, by_key_.end(), before);
  std::inplace_merge(by_key_.begin(), by_key_.begin() + sorted_count, by_key_.end(), before);
  return by_key_;
}

std::vector<LinkTraffic> TrafficIndex::traffic_between(std::size_t begin, std::size_t end) const {
  std::vector<Sum> sums(kinds_.size());
  const std::size_t first = (begin + kBlock - 1) / kBlock,
                    last = std::min(end / kBlock, blocks_.size());
  if (first >= last) {
    sum_rows(begin, end, sums);
  } else {
    sum_rows(begin, first * kBlock, sums);
    const std::size_t first_sum = (first + kBlocksPerSum - 1) / kBlocksPerSum,
                      last_sum = last / kBlocksPerSum;
    if (first_sum < last_sum) {
      sum_blocks(first, first_sum * kBlocksPerSum, sums);
      for (std::size_t k = 0; k < sums_[last_sum].size(); ++k) sums[k] += sums_[last_sum][k];
      for (std::size_t k = 0; k < sums_[first_sum].size(); ++k) sums[k] -= sums_[first_sum][k];
      sum_blocks(last_sum * kBlocksPerSum, last, sums);
    } else {
      sum_blocks(first, last, sums);
    }
    sum_rows(last * kBlock, end, sums);
  }
  std::vector<LinkTraffic> traffic;
  std::uint64_t most = 0;
  for (const std::uint32_t kind : sorted_flow_ids()) {
    const Sum& sum = sums[kind];
    if (sum.sent == 0) continue;
    if (traffic.empty() || traffic.back().from != sender_of(kind) ||
        traffic.back().to != receiver_of(kind)) {
      traffic.push_back({sender_of(kind), receiver_of(kind)});
      most = 0;
    }
    traffic.back().sent += sum.sent;
    traffic.back().lost += sum.lost;
    traffic.back().again += sum.again;
    traffic.back().failed += sum.failed;
    if (sum.sent > most) {
      most = sum.sent;
      traffic.back().most = type_of(kind);
    }
  }
  return traffic;
}

std::size_t TrafficIndex::memory_usage() const {
  std::size_t bytes = kinds_.memory_usage() + by_key_.capacity() * 4 +
                      open_counts_.capacity() * sizeof(Count) + active_flows_.capacity() * 4 +
                      running_sums_.capacity() * sizeof(Sum);
  for (const auto& block : blocks_) bytes += block.capacity() * sizeof(Count);
  for (const auto& sums : sums_) bytes += sums.capacity() * sizeof(Sum);
  return bytes;
}

}  // namespace timeline
