#include "mechanisms/partitioning/scatter_gather.h"

#include <algorithm>

namespace partitioning {

ScatterGather::ScatterGather(core::Time now, std::vector<ShardId> shards,
                             const ScatterSettings& settings)
    : settings_(settings), begun_(now) {
  for (const ShardId shard : shards) parts_[shard];
  update_state(now, false);
}

void ScatterGather::on_shard_reply(core::Time now, ShardId shard, std::vector<Row> rows) {
  check_deadline(now);
  const auto part = parts_.find(shard);
  if (state_ != State::waiting || part == parts_.end() ||
      part->second.is == Part::PartStatus::answered)
    return;
  part->second = {Part::PartStatus::answered, std::move(rows)};
  update_state(now, false);
}

void ScatterGather::on_shard_failure(core::Time now, ShardId shard) {
  const auto part = parts_.find(shard);
  if (state_ != State::waiting || part == parts_.end() ||
      part->second.is != Part::PartStatus::waiting)
    return;
  part->second.is = Part::PartStatus::failed;
  update_state(now, false);
}

void ScatterGather::check_deadline(core::Time now) {
  if (state_ == State::waiting && now >= deadline()) update_state(now, true);
}

void ScatterGather::update_state(core::Time now, bool late) {
  const std::size_t good = reply_count();
  const auto silent =
      static_cast<std::size_t>(std::count_if(parts_.begin(), parts_.end(), [](const auto& part) {
        return part.second.is == Part::PartStatus::waiting;
      }));
  if (good == parts_.size()) state_ = State::complete;
  else if (static_cast<double>(good) >= settings_.min_share * static_cast<double>(parts_.size()))
    state_ = State::partial;
  else if (late || silent == 0)
    state_ = settings_.partial && good > 0 ? State::partial : State::failed;
  if (state_ != State::waiting) ended_ = now;
}

std::size_t ScatterGather::reply_count() const {
  return static_cast<std::size_t>(std::count_if(parts_.begin(), parts_.end(), [](const auto& part) {
    return part.second.is == Part::PartStatus::answered;
  }));
}

std::vector<ShardId> ScatterGather::missing_shards() const {
  std::vector<ShardId> shards;
  for (const auto& [shard, part] : parts_)
    if (part.is != Part::PartStatus::answered) shards.push_back(shard);
  return shards;
}

std::vector<Row> ScatterGather::rows() const {
  std::vector<Row> merged;
  for (const auto& [shard, part] : parts_)
    merged.insert(merged.end(), part.rows.begin(), part.rows.end());
  std::stable_sort(merged.begin(), merged.end(),
                   [](const Row& a, const Row& b) { return a.point < b.point; });
  return merged;
}

}  // namespace partitioning
