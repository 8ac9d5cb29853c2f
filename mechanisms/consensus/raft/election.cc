// Leader election: section 5.2, the restriction of 5.4.1, and the thesis's pre-vote and
// check-quorum (9.6, 6.2).
#include "mechanisms/consensus/raft/raft.h"

namespace raft {

void Server::request_votes(Step& step, bool pre, bool transfer) {
  const RequestVote request{.term = pre ? term_ + 1 : term_,
                            .last_index = log_.last(),
                            .last_term = log_.last_term(),
                            .pre = pre,
                            .transfer = transfer};
  for (const core::NodeId id : log_.config().all_voters())
    if (id != id_) step.send(id, request);
}

// Section 5.4.1: the log whose last entry has the later term is more up to date; with equal terms,
// the longer log is. A leader needs votes from a majority, so for every committed entry some voter
// has it and rejects candidates without it.
bool Server::is_log_up_to_date(const RequestVote& m) const {
  if (settings_.flaws.vote_for_shorter_log) return true;
  if (m.last_term != log_.last_term()) return m.last_term > log_.last_term();
  return m.last_index >= log_.last();
}

// Section 6: a removed server, or one returning from a partition, could force elections on a
// cluster that has a leader. So a server that has heard from a leader within the minimum election
// timeout votes for no other. Lease reads depend on this.
bool Server::in_leader_lease(const Step& step) const {
  if (!settings_.check_quorum) return false;
  // If the clock was set back, there is no protection: leases assume that clocks do not jump.
  return is_leader() ||
         (step.now >= last_leader_contact_ && step.now < last_leader_contact_ + promised_);
}

void Server::on_message(Step& step, core::NodeId from, const RequestVote& m) {
  if (m.term > term_ && !m.transfer && in_leader_lease(step)) return;
  if (m.pre) {
    // A pre-vote is not binding: it only reports how the server would vote.
    const bool grant = m.term > term_ && is_log_up_to_date(m);
    return step.send(from,
                     VoteReply{.term = grant ? m.term : term_, .granted = grant, .pre = true});
  }
  observe_term(step, m.term);
  const bool free = voted_for_ == core::kNobody || voted_for_ == from;
  const bool grant = m.term == term_ && free && is_log_up_to_date(m);
  if (grant) {
    set_term(step, term_, from);
    reset_election_timer(step);
    step.log("votes for " + name_of(from) + " in term " + std::to_string(term_));
  } else if (m.term == term_) {
    step.refuse("no vote for " + name_of(from) + " in term " + std::to_string(term_) + ": " +
                (free ? "its log is behind" : "voted for " + name_of(voted_for_)));
  }
  step.send(from, VoteReply{.term = term_, .granted = grant, .pre = false});
}

void Server::on_message(Step& step, core::NodeId from, const VoteReply& m) {
  if (m.pre) {
    if (!m.granted) return observe_term(step, m.term);
    auto* pre = std::get_if<PreCandidate>(&role_);
    if (pre == nullptr || m.term != term_ + 1) return;
    pre->votes.insert(from);
    if (log_.config().has_quorum([&](core::NodeId id) { return pre->votes.count(id) != 0; }))
      become_candidate(step, false);
    return;
  }
  observe_term(step, m.term);
  auto* candidate = std::get_if<Candidate>(&role_);
  if (candidate == nullptr || m.term != term_ || !m.granted) return;
  candidate->votes.insert(from);
  if (log_.config().has_quorum([&](core::NodeId id) { return candidate->votes.count(id) != 0; }))
    become_leader(step);
}

// Thesis, section 6.2: an isolated leader steps down, so that its clients try another server.
void Server::check_quorum(Step& step) {
  auto* leader = std::get_if<Leader>(&role_);
  if (leader == nullptr) return;
  step.set_timer(TimerKind::quorum, settings_.election_timeout.high);
  if (!settings_.check_quorum) return;
  const core::Time since = step.now - settings_.election_timeout.high;
  const bool has_quorum = log_.config().has_quorum([&](core::NodeId id) {
    if (id == id_) return true;
    const auto it = leader->others.find(id);
    return it != leader->others.end() && it->second.last_heard >= since;
  });
  if (!has_quorum) become_follower(step, term_, core::kNobody, "cannot reach a majority");
}

// Thesis, section 3.10: the leader wants this server to take over.
void Server::on_message(Step& step, core::NodeId from, const TimeoutNow& m) {
  observe_term(step, m.term);
  if (m.term != term_ || from != leader_ || is_leader() || !may_campaign()) return;
  become_candidate(step, true);
}

}  // namespace raft
