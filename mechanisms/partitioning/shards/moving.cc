// Moving a shard (shard_store.h, guarantees 1 to 3): first the source's side, then the target's.
#include <algorithm>

#include "mechanisms/partitioning/shards/shard_store.h"

namespace sharding {

std::string ShardStore::execute_order(core::Time now, const MoveShard& move, StoreOutput& out) {
  const auto owned = durable_.kept.held.find(move.shard);
  if (owned == durable_.kept.held.end()) return "it is not on this node";
  if (owned->second.shard.epoch != move.epoch) return "its epoch does not match";
  if (is_moving(move.shard)) return "it is already being moved";
  if (move.to == self_ || move.to == core::kNobody) return "it cannot be moved there";
  const MoveAttempt attempt{move.shard, move.epoch, owned->second.attempts + 1};
  // Durable, so that after a crash no reply to this attempt is mistaken for a reply to another.
  persist(SaveMoveStart{attempt}, out);
  OutgoingMove& begun = outgoing_[move.shard];
  begun.attempt = attempt;
  begun.to = move.to;
  begun.copied = owned->second.shard.range.from;
  begun.send_at = now;
  begun.resend_at = now + settings_.resend;
  begun.give_up_at = now + settings_.give_up;
  if (advance_move(now, begun, out)) hand_over_shard(now, OutgoingMove(begun), out);
  return "";
}

std::size_t ShardStore::OutgoingMove::remaining_rows() const {
  std::size_t rows = log.size();
  for (const MoveChunk& chunk : unanswered) rows += chunk.rows.size();
  return rows;
}

// Queues the next chunk after those in flight. Returns false if there is nothing more to send yet.
bool ShardStore::next_chunk(OutgoingMove& move) const {
  const OwnedShard& owned = durable_.kept.held.at(move.attempt.shard);
  MoveChunk chunk{.attempt = move.attempt,
                  .number = move.sent + 1,
                  .snapshot = !move.all_copied,
                  .rows = {},
                  .range = owned.shard.range};
  if (!move.all_copied) {
    chunk.rows =
        owned.store.scan_bytes({move.copied, owned.shard.range.until}, settings_.chunk_bytes);
    // The last point followed by a zero byte is the next possible point.
    if (!chunk.rows.empty()) move.copied = chunk.rows.back().point + '\0';
    move.all_copied = owned.store.scan({move.copied, owned.shard.range.until}, 1).empty();
  } else {
    std::size_t count = 0;
    for (std::uint64_t bytes = 0; count < move.log.size() && bytes < settings_.chunk_bytes; ++count)
      bytes += move.log[count].bytes();
    if (count == 0) return false;
    const auto end = move.log.begin() + static_cast<std::ptrdiff_t>(count);
    chunk.rows.assign(move.log.begin(), end);
    move.log.erase(move.log.begin(), end);
  }
  ++move.sent;
  move.unanswered.push_back(std::move(chunk));
  return true;
}

void ShardStore::send_chunk(const OutgoingMove& move, const MoveChunk& chunk,
                            StoreOutput& out) const {
  double bytes = 0;
  for (const Row& row : chunk.rows) bytes += static_cast<double>(row.bytes());
  out.samples.push_back({&kMoveBytes, bytes});
  out.send(move.to, chunk);
}

// Sends what the window and the rate allow. Returns true once everything has arrived and no more
// writes can come.
bool ShardStore::advance_move(core::Time now, OutgoingMove& move, StoreOutput& out) {
  while (move.unanswered.size() < settings_.window && now >= move.send_at && next_chunk(move)) {
    const MoveChunk& chunk = move.unanswered.back();
    send_chunk(move, chunk, out);
    if (move.unanswered.size() == 1) move.resend_at = now + settings_.resend;
    if (settings_.rate == 0) continue;
    std::uint64_t bytes = 0;
    for (const Row& row : chunk.rows) bytes += row.bytes();
    move.send_at =
        now +
        core::Duration(static_cast<core::Duration::rep>(bytes * 1'000'000'000 / settings_.rate));
  }
  // Do not block writes for a target that has not answered; it may be dead.
  if (move.all_copied && move.heard && !move.closing &&
      move.remaining_rows() <= settings_.cutover_rows) {
    move.closing = true;
    move.closed_at = now;
  }
  return move.closing && move.log.empty() && move.unanswered.empty();
}

void ShardStore::hand_over_shard(core::Time now, const OutgoingMove& move, StoreOutput& out) {
  const ShardId id = move.attempt.shard;
  const OwnedShard& owned = durable_.kept.held.at(id);
  HandOver over{.attempt = move.attempt, .shard = owned.shard, .sequence = owned.sequence};
  over.shard.owner = move.to;
  // If the new owner was a replica, swap roles so that the number of copies stays the same.
  std::replace(over.shard.replicas.begin(), over.shard.replicas.end(), move.to, self_);
  ++over.shard.epoch.conf_version;
  out.news.push_back(over.shard);
  out.samples.push_back({&kMoves, 1});
  out.samples.push_back({&kWritePause, core::to_ms(now - move.closed_at)});
  outgoing_.erase(id);
  persist(SaveHandoffSent{std::move(over)}, out);
  resend_hand_over(now, id, out);
}

void ShardStore::resend_hand_over(core::Time now, ShardId shard, StoreOutput& out) {
  const HandOver& over = durable_.kept.given.at(shard).hand_over;
  out.send(over.shard.owner, over);
  handing_[shard] = now + settings_.resend;
}

void ShardStore::on_message(core::Time now, core::NodeId from, const ChunkAck& ack,
                            StoreOutput& out) {
  const auto it = outgoing_.find(ack.attempt.shard);
  if (it == outgoing_.end() || it->second.attempt != ack.attempt || it->second.to != from) return;
  OutgoingMove& move = it->second;
  const std::size_t before = move.unanswered.size();
  std::erase_if(move.unanswered,
                [&ack](const MoveChunk& chunk) { return chunk.number <= ack.number; });
  move.heard = true;
  if (move.unanswered.size() != before) {
    move.give_up_at = now + settings_.give_up;
    move.resend_at = now + settings_.resend;
  }
  if (advance_move(now, move, out)) hand_over_shard(now, OutgoingMove(move), out);
}

void ShardStore::on_message(core::Time, core::NodeId, const Accepted& accepted, StoreOutput& out) {
  const auto given = durable_.kept.given.find(accepted.shard);
  // Ignore a reply to an earlier handoff of the same shard.
  if (given == durable_.kept.given.end() || accepted.epoch != given->second.hand_over.shard.epoch)
    return;
  handing_.erase(accepted.shard);
  persist(accepted, out);
}

void ShardStore::tick(core::Time now, StoreOutput& out) {
  std::vector<ShardId> moves;
  for (const auto& [id, move] : outgoing_) moves.push_back(id);
  for (const ShardId id : moves) {
    OutgoingMove& move = outgoing_.at(id);
    if (now >= move.give_up_at || (move.closing && now >= move.closed_at + settings_.write_pause)) {
      // No other node owns it yet, so there is nothing to undo: writes resume, and the target's
      // copy is useless.
      outgoing_.erase(id);
      out.samples.push_back({&kMovesFailed, 1});
      continue;
    }
    if (!move.unanswered.empty() && now >= move.resend_at) {
      for (const MoveChunk& chunk : move.unanswered) send_chunk(move, chunk, out);
      move.resend_at = now + settings_.resend;
      move.heard = false;
    }
    if (advance_move(now, move, out)) hand_over_shard(now, OutgoingMove(move), out);
  }
  std::vector<ShardId> silent;
  for (const auto& [id, given] : durable_.kept.given)
    if (const auto at = handing_.find(id); at == handing_.end() || now >= at->second)
      silent.push_back(id);
  for (const ShardId id : silent) resend_hand_over(now, id, out);
}

std::optional<core::Time> ShardStore::next_deadline() const {
  std::optional<core::Time> first;
  const auto at = [&first](core::Time time) { first = first ? std::min(*first, time) : time; };
  for (const auto& [id, move] : outgoing_) {
    at(move.give_up_at);
    if (move.closing) at(move.closed_at + settings_.write_pause);
    if (!move.unanswered.empty()) at(move.resend_at);
    if (move.unanswered.size() < settings_.window && (!move.all_copied || !move.log.empty()))
      at(move.send_at);
  }
  for (const auto& [id, given] : durable_.kept.given) {
    const auto again = handing_.find(id);
    at(again == handing_.end() ? core::kStart : again->second);
  }
  return first;
}

void ShardStore::on_message(core::Time, core::NodeId from, const MoveChunk& chunk,
                            StoreOutput& out) {
  const ShardState& state = durable_.kept;
  // Ignore a late chunk from an old move: the shard has since arrived here or gone elsewhere.
  for (const Shard& entry : state.known.shards)
    if (entry.epoch > chunk.attempt.epoch && !intersection(entry.range, chunk.range).empty())
      return;
  const auto receiving = state.receiving.find(chunk.attempt.shard);
  if (receiving != state.receiving.end() && chunk.attempt < receiving->second.attempt) return;
  const bool same =
      receiving != state.receiving.end() && chunk.attempt == receiving->second.attempt;
  const std::uint64_t have = same ? receiving->second.chunks : 0;
  if (chunk.number == have + 1) persist(chunk, out);
  out.send(from, ChunkAck{.attempt = chunk.attempt,
                          .number = std::max(have, chunk.number == have + 1 ? chunk.number : 0)});
}

void ShardStore::on_message(core::Time, core::NodeId from, const HandOver& over, StoreOutput& out) {
  const ShardState& state = durable_.kept;
  const auto receiving = state.receiving.find(over.shard.id);
  if (receiving != state.receiving.end() && receiving->second.attempt == over.attempt) {
    persist(SaveHandoffAccepted{over}, out);
    out.news.push_back(over.shard);
  } else {
    // Either a duplicate of a handoff already accepted, and perhaps passed on since, or one never
    // meant for this node.
    const Shard* existing = state.known.find(over.shard.range.from);
    if (existing == nullptr || existing->epoch < over.shard.epoch) return;
  }
  out.send(from, Accepted{.shard = over.shard.id, .epoch = over.shard.epoch});
}

}  // namespace sharding
