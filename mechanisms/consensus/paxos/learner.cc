// How a server learns chosen commands (section 2.3), including those it missed, and the snapshots
// that replace the start of the log.
#include "mechanisms/consensus/large_values.h"
#include "mechanisms/consensus/paxos/paxos.h"

namespace paxos {

// A leader stops at a membership change: the votes that it has counted for later slots are those of
// the old members.
void Server::mark_chosen(Step& step, Index until) {
  if (until <= chosen_) return;
  const Generation before = generation();
  while (chosen_ < until && (generation() == before || !is_leader())) apply_chosen();
  step.gauge(kCommitIndex, static_cast<double>(chosen_));
  if (generation() != before) begin_generation(step);
}

// Delivers chosen commands to the owner, in order.
void Server::apply_chosen() {
  const auto& command = log_.at(++chosen_).command;
  if (!command) return;
  chosen_bytes_ += command->bytes().size();
  if (command->type() == core::type_id<Configuration>) adopt_configuration(*command);
  else if (!is_witness()) notifications_.push_back(consensus::DecidedCommand{chosen_, *command});
}

void Server::fetch_chosen(Step& step, core::NodeId from) {
  step.send(
      from,
      Fetch{.first = chosen_ + 1, .snapshot = incoming_.index, .offset = incoming_.state.size()});
}

void Server::on_message(Step& step, core::NodeId from, const Fetch& m) {
  if (!is_server(from) || m.first == 0) return;
  const bool caught_up = m.first <= chosen_ && send_chosen(step, from, m);
  // It has ignored the Prepare if it was still in an earlier generation.
  const auto* candidate = std::get_if<Candidate>(&role_);
  if (caught_up && candidate != nullptr && !candidate->promises.contains(from))
    step.send(from, Prepare{.ballot = promised_, .first = candidate->first});
  on_progress(step, from, m.first - 1);
}

// Returns whether the receiver then has all that this server knows to be chosen.
bool Server::send_chosen(Step& step, core::NodeId to, const Fetch& m) {
  if (m.first > log_.base()) {
    Chosen reply{.first = m.first, .proposals = {}};
    for (Index i = m.first; i <= chosen_ && reply.proposals.size() < settings_.max_batch_entries;
         ++i) {
      const auto& command = reply.proposals.emplace_back(log_.at(i)).command;
      if (command && core::unheld_size(command->bytes()) > 0) break;  // One large value is enough.
    }
    step.send(to, reply);
    return m.first + reply.proposals.size() > chosen_;
  }
  if (is_witness()) return false;  // It has no state to send.
  const auto& state = snapshot_.state;
  const std::uint64_t offset =
      m.snapshot == snapshot_.index ? std::min<std::uint64_t>(m.offset, state.size()) : 0;
  const std::uint64_t end = consensus::end_of_chunk(state, offset, settings_.snapshot_chunk);
  SnapshotChunk piece{.index = snapshot_.index,
                      .offset = offset,
                      .last = end == state.size(),
                      .data = {},
                      .changed = snapshot_.changed,
                      .configuration = snapshot_.configuration};
  piece.data.assign(state.begin() + static_cast<std::ptrdiff_t>(offset),
                    state.begin() + static_cast<std::ptrdiff_t>(end));
  step.send(to, piece);
  helped_ = step.now;
  return piece.last && snapshot_.index == chosen_;
}

void Server::on_message(Step& step, core::NodeId from, const Chosen& m) {
  if (!is_server(from) || is_leader() || m.first > chosen_ + 1 ||
      m.first + m.proposals.size() <= chosen_ + 1)
    return;
  SaveAccepted save{
      .chosen = m.first + m.proposals.size() - 1, .first = chosen_ + 1, .proposals = {}};
  save.proposals.assign(m.proposals.begin() + static_cast<std::ptrdiff_t>(save.first - m.first),
                        m.proposals.end());
  for (std::size_t i = 0; i < save.proposals.size(); ++i)
    log_.put(save.first + i, save.proposals[i]);
  const Index until = save.chosen;
  step.persist(std::move(save));
  mark_chosen(step, until);
  continue_catch_up(step, from);
}

void Server::on_message(Step& step, core::NodeId from, const SnapshotChunk& m) {
  if (!is_server(from) || is_leader() || m.index <= chosen_ || m.index > kLastBallot) return;
  if (m.changed > m.index || !is_valid(m.configuration))
    throw core::Malformed("the snapshot's configuration is invalid");
  if (incoming_.index != m.index) {
    // Several servers may offer different snapshots. Stay with one while it makes progress, or none
    // would ever be complete.
    const bool under_way =
        incoming_.index > chosen_ && step.now < last_piece_ + settings_.election_timeout.high;
    if (m.offset != 0 || under_way) return;
    incoming_ = {m.index, {}, m.changed, m.configuration};
  }
  if (m.offset != incoming_.state.size()) return;  // A reply to a duplicate request.
  last_piece_ = step.now;
  incoming_.state.insert(incoming_.state.end(), m.data.begin(), m.data.end());
  if (!m.last) return fetch_chosen(step, from);
  snapshot_ = std::exchange(incoming_, {});
  log_.compact(snapshot_.index);
  chosen_ = snapshot_.index;
  const Generation before = generation();
  configurations_ = {{snapshot_.changed, snapshot_.configuration}};
  if (is_witness()) snapshot_.state.clear();
  else notifications_.push_back(consensus::RestoredSnapshot{snapshot_.state});
  step.persist(snapshot_);
  chosen_bytes_ = 0;
  step.count(kSnapshotsInstalled);
  step.gauge(kCommitIndex, static_cast<double>(chosen_));
  step.log("installs a snapshot up to " + std::to_string(chosen_));
  if (generation() != before) begin_generation(step);
  continue_catch_up(step, from);
}

void Server::continue_catch_up(Step& step, core::NodeId from) {
  if (std::holds_alternative<Candidate>(role_)) maybe_become_leader(step);
  else if (chosen_ < chosen_elsewhere_ || generation() < newest_) fetch_chosen(step, from);
}

// --- Taking snapshots. No new one is taken during a transfer, or the receiver might never get a
// complete one.

bool Server::wants_snapshot(const Step& step) const {
  const bool helps = helped_ && step.now < *helped_ + settings_.election_timeout.high;
  const bool is_long = chosen_ - log_.base() >= settings_.snapshot_after ||
                       consensus::log_needs_compaction(chosen_bytes_, snapshot_.state.size());
  const bool is_affordable =
      consensus::is_snapshot_affordable(chosen_bytes_, snapshot_.state.size());
  return snapshot_requested_ || (is_long && is_affordable && !helps);
}

void Server::compact(Step& step, core::Bytes state) {
  snapshot_requested_ = false;
  chosen_bytes_ = 0;
  // A witness keeps its last slots, because the next leader may need them and cannot get a snapshot
  // from it.
  const Index index =
      chosen_ - (is_witness() ? std::min<Index>(chosen_, settings_.snapshot_after / 2) : 0);
  if (index <= log_.base()) return;
  configurations_.erase(configurations_.begin(), std::prev(configurations_.upper_bound(index)));
  snapshot_ = {index, std::move(state), configurations_.begin()->first,
               configurations_.begin()->second};
  log_.compact(index);
  step.persist_in_background(snapshot_);
  step.count(kSnapshots);
  step.gauge(kLogEntries, static_cast<double>(log_.last() - log_.base()));
  step.log("snapshot up to " + std::to_string(index) + ", " +
           std::to_string(snapshot_.state.size()) + " bytes");
}

}  // namespace paxos
