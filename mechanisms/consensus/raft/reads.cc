// Linearizable reads without a log entry: section 8; thesis, sections 6.4 and 3.10.
#include "mechanisms/consensus/raft/raft.h"

namespace raft {

consensus::ProposeResult Server::read(Step& step, std::uint64_t read) {
  auto* leader = std::get_if<Leader>(&role_);
  if (leader == nullptr || leader->transfer_to != core::kNobody) return redirect(step);
  if (settings_.read_mode == ReadMode::log) {
    const Index index = log_.last() + 1;
    leader->logged_reads[index] = read;
    append(step, Entry{term_, Noop{}});
    return {index};
  }
  // The commit index is known only once an entry of this term, the initial no-op, has committed.
  const bool knows_commit = log_.term(commit_) == term_;
  if (settings_.read_mode == ReadMode::lease && knows_commit && has_valid_lease(step.now)) {
    notify_read_ready(step, read);
    return {log_.last()};
  }
  leader->queued.push_back(read);
  if (knows_commit && leader->confirmed == leader->round) start_append_round(step);
  return {log_.last()};
}

void Server::notify_read_ready(Step& step, std::uint64_t read) {
  step.count(kReads);
  notifications_.push_back(consensus::ReadReady{read});
}

// Every server that answered the last confirmed round will vote for no other leader for the minimum
// election timeout, by its own clock (protects_leader). Those clocks may run faster than ours by
// the assumed drift bound.
bool Server::has_valid_lease(core::Time now) const {
  const auto& leader = std::get<Leader>(role_);
  // A server that was sent TimeoutNow may be elected at any moment, without that protection. This
  // holds even after the transfer is aborted, since the message may still be in flight.
  if (!settings_.check_quorum || leader.confirmed == 0 || leader.handed_over) return false;
  double trusted = 1 - settings_.lease_drift_bound;
  if (settings_.flaws.lease_without_margin) trusted = 1;
  const auto low = static_cast<double>(settings_.election_timeout.low.count());
  return now <
         leader.confirmed_at + core::Duration(static_cast<core::Duration::rep>(low * trusted));
}

// Starts a round: all pending reads share it, and reads that arrive during it share the next. Any
// round works, including a heartbeat's. This matters because if replies take longer than the
// heartbeat interval, some round is always open.
void Server::join_read_round(Leader& leader) {
  if (leader.queued.empty() || log_.term(commit_) != term_) return;
  leader.reads[leader.round] = std::move(leader.queued);
  leader.queued.clear();
}

// Once a majority has answered a round, no other leader can have been elected before it began.
void Server::confirm_read_rounds(Step& step) {
  auto* leader = std::get_if<Leader>(&role_);
  if (leader == nullptr) return;
  std::uint64_t best = leader->confirmed;
  for (const auto& [round, when] : leader->sent) {
    const bool answered = log_.config().has_quorum([&](core::NodeId id) {
      if (id == id_) return true;
      const auto it = leader->others.find(id);
      return it != leader->others.end() && it->second.round >= round;
    });
    if (!answered) break;
    best = round;
    leader->confirmed_at = when;
  }
  leader->confirmed = best;
  leader->sent.erase(leader->sent.begin(), leader->sent.upper_bound(best));
  // Everything that was committed when the round began has been delivered by now.
  for (auto it = leader->reads.begin(); it != leader->reads.end() && it->first <= best;
       it = leader->reads.erase(it))
    for (const auto read : it->second) notify_read_ready(step, read);
  if (!leader->queued.empty() && leader->confirmed == leader->round && log_.term(commit_) == term_)
    start_append_round(step);
}

// --- Leadership transfer (thesis, section 3.10).

std::string Server::transfer_leadership(Step& step, core::NodeId to) {
  auto& leader = std::get<Leader>(role_);
  if (to == id_) return "it is already the leader";
  if (!log_.config().is_voter(to)) return "server " + name_of(to) + " is not a member";
  if (leader.transfer_to != core::kNobody)
    return "it is transferring leadership to " + name_of(leader.transfer_to);
  leader.transfer_to = to;
  step.log("hands over to " + name_of(to));
  step.set_timer(TimerKind::transfer, settings_.election_timeout.high);
  maybe_send_timeout_now(step);
  return "";
}

bool Server::can_transfer_to(const Step& step, core::NodeId to) const {
  const auto* leader = std::get_if<Leader>(&role_);
  if (leader == nullptr || leader->transfer_to != core::kNobody || !log_.config().is_voter(to))
    return false;
  if (!is_witness() && consensus::leaves_region(step, to, settings_.leader_region)) return false;
  const auto it = leader->others.find(to);
  return it != leader->others.end() && it->second.match == log_.last() &&
         step.now < it->second.last_heard + settings_.election_timeout.low;
}

// Under load a distant server never has every entry, so it is enough that all are on their way.
void Server::transfer_to_preferred_region(Step& step) {
  for (const auto& [id, progress] : std::get<Leader>(role_).others)
    if (consensus::enters_region(step, id, settings_.leader_region) && id < first_witness_ &&
        progress.heard && !progress.probing && progress.next > log_.last())
      transfer_leadership(step, id);
}

// Once the target has every entry it can win an election, so tell it to start one immediately.
void Server::maybe_send_timeout_now(Step& step) {
  auto* leader = std::get_if<Leader>(&role_);
  if (leader == nullptr || leader->transfer_to == core::kNobody) return;
  const auto it = leader->others.find(leader->transfer_to);
  if (it == leader->others.end() || it->second.match < log_.last()) return;
  leader->handed_over = true;
  step.send(leader->transfer_to, TimeoutNow{term_});
}

}  // namespace raft
