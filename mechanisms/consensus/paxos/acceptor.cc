// The acceptor's rules for promising and accepting (section 2.2). They prevent two values from
// being chosen, whatever proposers do.
#include "mechanisms/consensus/paxos/paxos.h"

namespace paxos {

void Server::promise(Step& step, Ballot ballot) {
  if (ballot == promised_) return;
  promised_ = ballot;
  step.persist(SavePromise{ballot});
  step.gauge(kBallot, static_cast<double>(ballot));
}

void Server::on_message(Step& step, core::NodeId from, const Prepare& m) {
  check_ballot(from, m.ballot);
  if (!reconcile_generation(step, from, generation_of(m.ballot)) || !is_acceptor()) return;
  // A witness cannot supply the slots that it has discarded, so the candidate must find its quorum
  // elsewhere.
  if (is_witness() && m.first <= log_.base()) return;
  if (m.ballot < promised_) return step.send(from, Preempted{promised_});
  become_follower(step, core::kNobody,
                  name_of(from) + " campaigns with ballot " + std::to_string(m.ballot));
  promise(step, m.ballot);
  const Index first = std::max(m.first, chosen_ + 1);
  step.send(from, Promise{.ballot = m.ballot,
                          .chosen = chosen_,
                          .first = first,
                          .accepted = log_.proposals_from(first)});
}

void Server::on_message(Step& step, core::NodeId from, const Accept& m) {
  check_ballot(from, m.ballot);
  const Generation theirs = generation_of(m.ballot);
  if (theirs < generation()) return step.send(from, Reconfigured{generation()});
  const bool accepts = theirs == generation() && is_acceptor();
  if (accepts && m.ballot < promised_) return step.send(from, Preempted{promised_});
  if (leader_ == from && std::holds_alternative<Follower>(role_)) reset_election_timer(step);
  else
    become_follower(step, from, name_of(from) + " leads with ballot " + std::to_string(m.ballot));
  last_leader_contact_ = step.now;
  chosen_elsewhere_ = m.chosen;
  if (!accepts) {
    if (m.commands.empty()) fetch_chosen(step, from);
    return;
  }
  promise(step, m.ballot);
  const bool too_far = m.first > chosen_ + kWindow || m.commands.size() > kWindow;
  if (!too_far) {
    std::vector<Proposal> proposals;
    for (const auto& command : m.commands) proposals.push_back({m.ballot, command});
    accept(step, m.first, std::move(proposals));
  }
  // Only proposals accepted from this leader, not from an earlier one, are known to be the chosen
  // ones.
  Index previously_chosen = chosen_;
  while (previously_chosen < m.chosen && log_.has_entry(previously_chosen + 1) &&
         log_.at(previously_chosen + 1).ballot == m.ballot)
    ++previously_chosen;
  mark_chosen(step, previously_chosen);
  if (!too_far)
    step.send(
        from,
        Accepted{
            .ballot = m.ballot, .round = m.round, .first = m.first, .count = m.commands.size()});
  // Some may still be in flight, so fetch only on a heartbeat.
  if (m.commands.empty() && chosen_ < m.chosen) fetch_chosen(step, from);
}

// Slots that are already chosen never change.
void Server::accept(Step& step, Index first, std::vector<Proposal> proposals) {
  const std::uint64_t already_chosen = first > chosen_ ? 0 : chosen_ + 1 - first;
  if (already_chosen >= proposals.size()) return;
  proposals.erase(proposals.begin(),
                  proposals.begin() + static_cast<std::ptrdiff_t>(already_chosen));
  first += already_chosen;
  for (std::size_t i = 0; i < proposals.size(); ++i) log_.put(first + i, proposals[i]);
  step.persist(SaveAccepted{.chosen = chosen_, .first = first, .proposals = std::move(proposals)});
  step.gauge(kLogEntries, static_cast<double>(log_.last() - log_.base()));
}

}  // namespace paxos
