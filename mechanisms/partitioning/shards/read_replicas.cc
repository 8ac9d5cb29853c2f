// First the owner's side, then the replica's (read_replicas.h).
#include "mechanisms/partitioning/shards/read_replicas.h"

#include <algorithm>
#include <utility>

namespace sharding {
namespace {

bool has_copy(const Shard& shard, core::NodeId node) {
  return std::ranges::contains(shard.replicas, node);
}

// Both describe the same shard with the same range, whoever owns it.
bool same_range(const Shard& a, const Shard& b) {
  return a.id == b.id && a.epoch.version == b.epoch.version;
}

}  // namespace

// --- The owner's side.

void ReadReplicas::on_writes(const OwnedShard& owned, std::span<const Row> rows,
                             ReadReplicaOutput& out) {
  const auto it = feeds_.find(owned.shard.id);
  if (it == feeds_.end()) return;
  ReplicationFeed& feed = it->second;
  for (const Row& row : rows) {
    feed.log.push_back(row);
    if (feed.log.size() - feed.gone > settings_.backlog) ++feed.gone;
  }
  feed.sequence = owned.sequence;
  // Trim in batches, since erasing one row would shift all the others.
  if (2 * feed.gone > feed.log.size())
    feed.log.erase(feed.log.begin(),
                   feed.log.begin() + static_cast<std::ptrdiff_t>(std::exchange(feed.gone, 0)));
  for (const core::NodeId to : feed.shard.replicas)
    out.sends.push_back({to, CopyWrites{.shard = feed.shard,
                                        .after = feed.sequence - rows.size(),
                                        .rows = {rows.begin(), rows.end()},
                                        .sequence = feed.sequence,
                                        .oldest = feed.oldest()}});
}

void ReadReplicas::announce(const ReplicationFeed& feed, ReadReplicaOutput& out) const {
  for (const core::NodeId to : feed.shard.replicas)
    out.sends.push_back({to, CopyWrites{.shard = feed.shard,
                                        .after = feed.sequence,
                                        .rows = {},
                                        .sequence = feed.sequence,
                                        .oldest = feed.oldest()}});
}

void ReadReplicas::reconcile(core::Time now, const ShardState& state, ReadReplicaOutput& out) {
  std::erase_if(feeds_, [&](const auto& entry) {
    const auto owned = state.held.find(entry.first);
    return owned == state.held.end() || owned->second.shard.replicas.empty();
  });
  for (const auto& [id, owned] : state.held) {
    if (owned.shard.replicas.empty()) continue;
    if (feeds_.empty()) announce_at_ = now + settings_.announce;
    const auto [it, fresh] = feeds_.try_emplace(id);
    ReplicationFeed& feed = it->second;
    if (!fresh && feed.shard.epoch == owned.shard.epoch) continue;
    // A different range means a different log.
    if (!same_range(feed.shard, owned.shard) || feed.sequence != owned.sequence)
      feed = {owned.shard, owned.sequence, {}, 0};
    feed.shard = owned.shard;
    announce(feed, out);
  }
  std::erase_if(copies_, [&](const auto& entry) {
    const Shard& shard = entry.second.shard;
    return std::any_of(
        state.known.shards.begin(), state.known.shards.end(), [&](const Shard& candidate) {
          if (candidate.epoch <= shard.epoch || intersection(candidate.range, shard.range).empty())
            return false;
          return !same_range(candidate, shard) || !has_copy(candidate, self_);
        });
  });
}

void ReadReplicas::tick(core::Time now, const ShardState& state, ReadReplicaOutput& out) {
  if (now < announce_at_) return;
  announce_at_ = now + settings_.announce;
  reconcile(now, state, out);
  for (const auto& [id, feed] : feeds_) announce(feed, out);
}

void ReadReplicas::on_message(core::NodeId from, const FetchCopy& ask, const ShardState& state,
                              ReadReplicaOutput& out) {
  const auto it = feeds_.find(ask.shard);
  const auto owned = state.held.find(ask.shard);
  if (it == feeds_.end() || owned == state.held.end()) return;
  const ReplicationFeed& feed = it->second;
  if (feed.shard.epoch.version != ask.epoch.version || !has_copy(feed.shard, from)) return;
  if (ask.rows) {
    CopyRows part{.shard = feed.shard,
                  .number = ask.number,
                  .sequence = feed.sequence,
                  .from = ask.from,
                  .rows = {},
                  .next = {},
                  .last = false};
    const Range rest{ask.from, feed.shard.range.until};
    part.rows = owned->second.store.scan_bytes(rest, settings_.chunk_bytes);
    // The last point followed by a zero byte is the next possible point.
    part.next = part.rows.empty() ? ask.from : part.rows.back().point + '\0';
    part.last = owned->second.store.scan({part.next, rest.until}, 1).empty();
    return out.sends.push_back({from, std::move(part)});
  }
  CopyWrites writes{.shard = feed.shard,
                    .after = ask.sequence,
                    .rows = {},
                    .sequence = feed.sequence,
                    .oldest = feed.oldest()};
  std::uint64_t bytes = 0;
  if (ask.sequence + 1 >= feed.oldest())
    for (std::uint64_t next = ask.sequence + 1;
         next <= feed.sequence && (writes.rows.empty() || bytes < settings_.chunk_bytes); ++next) {
      writes.rows.push_back(feed.log[feed.gone + (next - feed.oldest())]);
      bytes += writes.rows.back().bytes();
    }
  out.sends.push_back({from, std::move(writes)});
}

// --- The replica's side.

void ReadReplicas::begin(core::Time now, ReadReplica& copy, const Shard& shard, core::Rng& rng,
                         ReadReplicaOutput& out) {
  // Random, because a counter would repeat after a crash and old replies would be mistaken for new
  // ones.
  copy = {shard, {}, rng.next(), shard.range.from, false, 0, 0, copy.owner_has, {}, now};
  ++out.begun;
  request_updates(now, copy, out);
}

void ReadReplicas::request_updates(core::Time now, ReadReplica& copy,
                                   ReadReplicaOutput& out) const {
  if (copy.asked && now < *copy.asked + settings_.resend) return;
  copy.asked = now;
  out.sends.push_back({copy.shard.owner, FetchCopy{.shard = copy.shard.id,
                                                   .epoch = copy.shard.epoch,
                                                   .number = copy.number,
                                                   .rows = !copy.all_rows,
                                                   .from = copy.next,
                                                   .sequence = copy.sequence}});
}

void ReadReplicas::on_message(core::Time now, core::NodeId, const CopyRows& part,
                              ReadReplicaOutput& out) {
  const auto it = copies_.find(part.shard.id);
  if (it == copies_.end()) return;
  ReadReplica& copy = it->second;
  if (part.number != copy.number || !same_range(part.shard, copy.shard) || copy.all_rows ||
      part.from != copy.next)
    return;
  if (part.from == copy.shard.range.from) copy.sequence = part.sequence;
  copy.newest = std::max(copy.newest, part.sequence);
  copy.owner_has = std::max(copy.owner_has, part.sequence);
  for (const Row& row : part.rows) copy.store.put(row);
  copy.next = part.next;
  copy.all_rows = part.last;
  copy.asked.reset();
  if (!copy.all_rows || copy.sequence < copy.owner_has) request_updates(now, copy, out);
  else copy.whole_at = now;
}

// Applies the next writes, skipping those already present.
void ReadReplicas::apply_writes(ReadReplica& copy, const CopyWrites& writes) const {
  std::uint64_t number = writes.after;
  for (const Row& row : writes.rows) {
    ++number;
    const bool next = number == copy.sequence + 1;
    if (!next && !settings_.flaws.skip_lost_writes) continue;
    copy.store.put(row);
    copy.sequence = std::max(copy.sequence, number);
    copy.asked.reset();
  }
}

void ReadReplicas::on_message(core::Time now, core::NodeId from, const CopyWrites& writes,
                              const Table& table, core::Rng& rng, ReadReplicaOutput& out) {
  const Shard& shard = writes.shard;
  if (shard.owner != from || !has_copy(shard, self_)) return;
  for (const Shard& item : table.shards)
    if (item.epoch > shard.epoch && !intersection(item.range, shard.range).empty()) return;
  const auto [it, fresh] = copies_.try_emplace(shard.id);
  ReadReplica& copy = it->second;
  if (!fresh && same_range(shard, copy.shard) && shard.epoch < copy.shard.epoch) return;
  if (fresh || !same_range(shard, copy.shard)) {
    copy.owner_has = writes.sequence;
    return begin(now, copy, shard, rng, out);
  }
  // The new owner will not answer a request that was sent to the old one.
  if (copy.shard.owner != shard.owner) copy.asked.reset();
  copy.shard = shard;
  copy.owner_has = std::max(copy.owner_has, writes.sequence);
  if (copy.all_rows) apply_writes(copy, writes);
  const bool lost = copy.all_rows && copy.sequence + 1 < writes.oldest;
  if (lost) return begin(now, copy, shard, rng, out);
  if (!copy.all_rows || copy.sequence < copy.owner_has) return request_updates(now, copy, out);
  // An old message says nothing about the present.
  if (writes.sequence == copy.owner_has) copy.whole_at = now;
}

const ReadReplica* ReadReplicas::find(Epoch assumed, const std::string& point) const {
  for (const auto& [id, copy] : copies_)
    if (copy.shard.epoch == assumed && copy.shard.range.contains(point)) return &copy;
  return nullptr;
}

const ReadReplica* ReadReplicas::find_serving_replica(core::Time now, Epoch assumed,
                                                      const std::string& point) const {
  const ReadReplica* copy = find(assumed, point);
  if (copy == nullptr) return nullptr;
  if (!copy->is_complete() && !settings_.flaws.serve_partial_copy) return nullptr;
  if (now - copy->whole_at > settings_.max_lag && !settings_.flaws.replicas_lag_unseen)
    return nullptr;
  return copy;
}

std::size_t ReadReplicas::complete_count() const {
  return static_cast<std::size_t>(
      std::count_if(copies_.begin(), copies_.end(),
                    [](const auto& entry) { return entry.second.is_complete(); }));
}

core::Duration ReadReplicas::lag(core::Time now) const {
  core::Duration longest{};
  for (const auto& [id, copy] : copies_) longest = std::max(longest, now - copy.whole_at);
  return longest;
}

std::uint64_t ReadReplicas::writes_behind() const {
  std::uint64_t writes = 0;
  for (const auto& [id, copy] : copies_)
    writes += copy.owner_has - std::min(copy.owner_has, copy.sequence);
  return writes;
}

}  // namespace sharding
