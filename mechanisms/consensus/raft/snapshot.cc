// Log compaction: section 7. Snapshots are sent in chunks that can be resumed.
#include "mechanisms/consensus/large_values.h"
#include "mechanisms/consensus/raft/raft.h"

namespace raft {

bool Server::wants_snapshot(const Step& step) const {
  const bool is_long = applied_ - log_.base() >= settings_.snapshot_after ||
                       consensus::log_needs_compaction(applied_bytes_, snapshot_.state.size());
  const bool is_affordable =
      consensus::is_snapshot_affordable(applied_bytes_, snapshot_.state.size());
  return snapshot_requested_ || (is_long && is_affordable && !is_sending_snapshot(step));
}

void Server::compact(Step& step, core::Bytes state) {
  snapshot_requested_ = false;
  if (applied_ <= log_.base()) return;
  snapshot_ = {applied_, log_.term(applied_), log_.config_as_of(applied_), std::move(state)};
  log_.compact(snapshot_.index, snapshot_.term, snapshot_.config);
  applied_bytes_ = 0;
  step.persist_in_background(snapshot_);
  step.count(kSnapshots);
  report_log_size(step);
  step.log("snapshot up to " + std::to_string(snapshot_.index) + ", " +
           std::to_string(snapshot_.state.size()) + " bytes");
}

// Compacting now would restart a transfer, so under load no follower would ever receive a complete
// snapshot. An unresponsive follower does not block compaction.
bool Server::is_sending_snapshot(const Step& step) const {
  const auto* leader = std::get_if<Leader>(&role_);
  if (leader == nullptr) return false;
  for (const auto& [id, progress] : leader->others)
    if (progress.snapshot != 0 && step.now < progress.last_heard + settings_.election_timeout.high)
      return true;
  return false;
}

// Sends one chunk; the next is sent when the follower asks for it.
void Server::send_snapshot(Step& step, core::NodeId to, Progress& progress) {
  CHECK(snapshot_.index > 0);
  // A witness has no state to send: the follower must wait for a full server.
  if (is_witness()) return;
  if (progress.snapshot != snapshot_.index) {
    progress.snapshot = snapshot_.index;
    progress.offset = 0;
  }
  const auto& leader = std::get<Leader>(role_);
  const auto& state = snapshot_.state;
  const std::uint64_t end =
      consensus::end_of_chunk(state, progress.offset, settings_.snapshot_chunk);
  InstallSnapshot m{.term = term_,
                    .index = snapshot_.index,
                    .index_term = snapshot_.term,
                    .config = snapshot_.config,
                    .offset = progress.offset,
                    .done = end == state.size(),
                    .round = leader.round,
                    .data = {}};
  m.data.assign(state.begin() + static_cast<std::ptrdiff_t>(progress.offset),
                state.begin() + static_cast<std::ptrdiff_t>(end));
  step.send(to, std::move(m));
  progress.in_flight = {snapshot_.index};
  progress.probing = true;
}

void Server::on_message(Step& step, core::NodeId from, const SnapshotReply& m) {
  Progress* const on_progress = progress_for_reply(step, from, m.term, m.round);
  if (on_progress == nullptr) return;
  Progress& progress = *on_progress;
  confirm_read_rounds(step);
  if (progress.snapshot != m.index) return;
  if (m.installed) {
    progress.in_flight.clear();
    progress.match = std::max(progress.match, m.index);
    progress.next = progress.match + 1;
    progress.snapshot = 0;
    progress.probing = false;
    advance_commit(step);
    if (!is_leader()) return;
    advance_catch_up(step, from);
    if (auto* still = std::get_if<Leader>(&role_))
      if (const auto again = still->others.find(from); again != still->others.end())
        replicate(step, from, again->second);
    return;
  }
  // Ignore the reply to a chunk that a heartbeat resent: the next chunk is already in flight.
  // However, a follower that crashed or campaigned in the meantime has lost its chunks, and asks
  // for an earlier offset.
  if (snapshot_.index != m.index || m.wanted == progress.offset ||
      m.wanted > snapshot_.state.size())
    return;
  progress.offset = m.wanted;
  send_snapshot(step, from, progress);
}

void Server::on_message(Step& step, core::NodeId from, const InstallSnapshot& m) {
  m.config.check();
  if (m.term < term_)
    return step.send(
        from, SnapshotReply{
                  .term = term_, .index = m.index, .wanted = 0, .installed = false, .round = 0});
  if (is_leader() && m.term == term_)
    return step.refuse(name_of(from) + " claims to lead term " + std::to_string(term_) +
                       ", which this server leads");
  follow_leader(step, m.term, from);
  if (m.index <= commit_)
    return step.send(
        from,
        SnapshotReply{
            .term = term_, .index = m.index, .wanted = 0, .installed = true, .round = m.round});
  auto& incoming = std::get<Follower>(role_).incoming;
  if (!incoming || incoming->index != m.index || incoming->index_term != m.index_term) {
    incoming = m;
    incoming->data.clear();
    incoming->offset = 0;
  }
  if (m.offset == incoming->data.size()) {
    incoming->data.insert(incoming->data.end(), m.data.begin(), m.data.end());
    if (m.done) {
      InstallSnapshot whole = std::move(*incoming);
      incoming.reset();
      install_snapshot(step, std::move(whole));
      return step.send(
          from,
          SnapshotReply{
              .term = term_, .index = m.index, .wanted = 0, .installed = true, .round = m.round});
    }
  }
  step.send(from, SnapshotReply{.term = term_,
                                .index = m.index,
                                .wanted = incoming->data.size(),
                                .installed = false,
                                .round = m.round});
}

void Server::install_snapshot(Step& step, InstallSnapshot whole) {
  if (is_witness()) whole.data.clear();
  else notifications_.push_back(consensus::RestoredSnapshot{whole.data});
  snapshot_ = {whole.index, whole.index_term, whole.config, std::move(whole.data)};
  log_.compact(snapshot_.index, snapshot_.term, snapshot_.config);
  applied_bytes_ = 0;
  commit_ = applied_ = snapshot_.index;
  step.persist(snapshot_);
  step.count(kSnapshotsInstalled);
  report_metrics(step);
  step.log("installs a snapshot up to " + std::to_string(snapshot_.index));
}

}  // namespace raft
