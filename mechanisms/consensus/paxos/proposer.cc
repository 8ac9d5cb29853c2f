// How a server becomes the leader, and how it then proposes: sections 2.2, 2.4 and 3.
#include <algorithm>

#include "mechanisms/consensus/paxos/paxos.h"

namespace paxos {

// --- Pre-vote. A server that is cut off does not raise its ballot, so it does not depose the
// leader when it returns.

void Server::start_pre_vote(Step& step) {
  leader_ = core::kNobody;
  role_ = PreCandidate{};
  reset_election_timer(step);
  send_to_peers(step, PreVote{generation()});
  on_message(step, id_, PreVoteGranted{.generation = generation(), .promised = promised_});
}

void Server::on_message(Step& step, core::NodeId from, const PreVote& m) {
  if (!reconcile_generation(step, from, m.generation) || !is_acceptor() || is_leader()) return;
  if (leader_ == core::kNobody || step.now >= last_leader_contact_ + settings_.election_timeout.low)
    step.send(from, PreVoteGranted{.generation = generation(), .promised = promised_});
}

void Server::on_message(Step& step, core::NodeId from, const PreVoteGranted& m) {
  auto* asking = std::get_if<PreCandidate>(&role_);
  if (asking == nullptr || m.generation != generation() || !configuration().has(from)) return;
  if (generation_of(m.promised) == generation())
    highest_ballot_ = std::max(highest_ballot_, m.promised);
  asking->supporters.insert(from);
  if (asking->supporters.size() >= prepare_quorum()) campaign(step);
}

// --- Phase 1, for all slots that are not chosen yet.

void Server::campaign(Step& step) {
  const Ballot ballot = next_ballot();
  if (generation_of(ballot) != generation())
    return become_follower(step, core::kNobody, "its ballots are used up");
  step.count(kElectionsStarted);
  step.log("campaigns with ballot " + std::to_string(ballot));
  leader_ = core::kNobody;
  role_ = Candidate{chosen_ + 1, {}, {}, chosen_, id_};
  promise(step, ballot);
  reset_election_timer(step);
  send_to_peers(step, Prepare{.ballot = ballot, .first = chosen_ + 1});
  on_message(step, id_,
             Promise{.ballot = ballot,
                     .chosen = chosen_,
                     .first = chosen_ + 1,
                     .accepted = log_.proposals_from(chosen_ + 1)});
}

void Server::on_message(Step& step, core::NodeId from, const Promise& m) {
  auto* candidate = std::get_if<Candidate>(&role_);
  if (candidate == nullptr || m.ballot != promised_ || !configuration().has(from)) return;
  if (m.chosen > kLastBallot || m.first != std::max(candidate->first, m.chosen + 1))
    throw core::Malformed("those slots were not requested");
  candidate->promises.insert(from);
  if (m.chosen > candidate->chosen) {
    candidate->chosen = m.chosen;
    candidate->knows = from;
  }
  for (std::size_t i = 0; i < m.accepted.size(); ++i) {
    // Proposed beyond the end of its generation.
    if (generation_of(m.accepted[i].ballot) != generation()) continue;
    Proposal& highest = candidate->accepted[m.first + i];
    if (m.accepted[i].ballot > highest.ballot) highest = m.accepted[i];
  }
  maybe_become_leader(step);
}

// Takes the lead once a quorum has promised and it knows every chosen command.
void Server::maybe_become_leader(Step& step) {
  auto* candidate = std::get_if<Candidate>(&role_);
  if (candidate == nullptr || candidate->promises.size() < prepare_quorum()) return;
  if (candidate->chosen > chosen_) return fetch_chosen(step, candidate->knows);
  become_leader(step, std::exchange(candidate->accepted, {}));
}

// A value that any acceptor reported for a slot may have been chosen, so the one with the highest
// ballot must be proposed again (section 2.2, P2c). In a gap nothing was chosen, so a no-op is
// proposed.
void Server::become_leader(Step& step, const std::map<Index, Proposal>& accepted) {
  step.count(kElectionsWon);
  step.count(kLeaderChanges);
  step.log("leads with ballot " + std::to_string(promised_));
  step.cancel_timer(TimerKind::election);
  leader_ = id_;
  auto& leader = role_.emplace<Leader>();
  leader.last = leader.sent = leader.sent_before = chosen_;
  leader.inherited = accepted.empty() ? chosen_ : std::max(chosen_, accepted.rbegin()->first);
  leader.confirmed = step.now;
  std::vector<std::optional<core::Packed>> commands;
  for (Index i = chosen_ + 1; i <= leader.inherited; ++i) {
    const auto it = accepted.find(i);
    commands.push_back(it == accepted.end() || settings_.flaws.ignore_accepted
                           ? std::nullopt
                           : it->second.command);
  }
  propose_in_next_slots(step, std::move(commands));
  heartbeat(step);
}

bool Server::is_established_leader() const {
  const auto* leader = std::get_if<Leader>(&role_);
  return leader != nullptr && chosen_ >= leader->inherited;
}

// --- Leadership transfer. The successor need not be up to date, because the promises bring what it
// lacks.

bool Server::can_transfer_to(const Step& step, core::NodeId to) const {
  const auto* leader = std::get_if<Leader>(&role_);
  if (leader == nullptr || consensus::leaves_region(step, to, settings_.leader_region))
    return false;
  const auto contact = leader->heard.find(to);
  return contact != leader->heard.end() &&
         step.now < contact->second + settings_.election_timeout.low;
}

void Server::transfer_to_preferred_region(Step& step) {
  for (const core::NodeId id : configuration().members)
    if (consensus::enters_region(step, id, settings_.leader_region) && can_transfer_to(step, id) &&
        transfer_leadership(step, id).empty())
      return;
}

// It goes on leading until the successor's Prepare arrives.
std::string Server::transfer_leadership(Step& step, core::NodeId to) {
  if (!is_leader()) return why_not_leader();
  if (!configuration().has(to)) return "there is no such member";
  if (to >= first_witness_) return "a witness cannot lead";
  if (to == id_) return "it is already the leader";
  step.log("hands over to " + name_of(to));
  step.send(to, Handover{promised_});
  return "";
}

void Server::on_message(Step& step, core::NodeId from, const Handover& m) {
  check_ballot(from, m.ballot);
  if (m.ballot == promised_ && generation_of(m.ballot) == generation() && may_campaign() &&
      !is_leader())
    campaign(step);
}

// --- Phase 2.

consensus::ProposeResult Server::propose(Step& step, core::Packed command) {
  auto* leader = std::get_if<Leader>(&role_);
  // Nothing follows a stop sign. If the stop sign were lost, a later leader could inherit the
  // command without what preceded it.
  if (leader == nullptr || leader->stopping || leader->last >= chosen_ + kWindow) {
    step.count(kRejected);
    return {0, leader ? core::kNobody : leader_};
  }
  step.count(kProposals);
  const Index index = leader->last + 1;
  propose_in_next_slots(step, {std::move(command)});
  return {index};
}

// Proposes these in the next slots, and accepts them locally first.
void Server::propose_in_next_slots(Step& step, std::vector<std::optional<core::Packed>> commands) {
  auto& leader = std::get<Leader>(role_);
  std::vector<Proposal> proposals;
  const Index first = leader.last + 1;
  for (auto& command : commands) {
    leader.open[++leader.last] = {id_};
    proposals.push_back({promised_, std::move(command)});
  }
  accept(step, first, std::move(proposals));
  send_new_proposals(step);
  if (accept_quorum() == 1) {
    leader.open.clear();
    mark_chosen(step, leader.last);
  }
}

// Commands that do not fit in the pipeline are batched with later ones once earlier slots are
// chosen.
void Server::send_new_proposals(Step& step) {
  auto& leader = std::get<Leader>(role_);
  leader.sent = std::max(leader.sent, log_.base());  // Others fetch what a snapshot has replaced.
  while (leader.sent < leader.last && leader.in_flight.size() < settings_.max_in_flight) {
    Accept m{.ballot = promised_,
             .round = leader.round,
             .chosen = chosen_,
             .first = leader.sent + 1,
             .commands = {}};
    while (leader.sent < leader.last && m.commands.size() < settings_.max_batch_entries)
      m.commands.push_back(log_.at(++leader.sent).command);
    leader.in_flight.push_back(leader.sent);
    send_to_peers(step, m);
  }
}

void Server::on_message(Step& step, core::NodeId from, const Accepted& m) {
  auto* leader = std::get_if<Leader>(&role_);
  if (leader == nullptr || m.ballot != promised_ || !configuration().has(from) ||
      m.round > leader->round)
    return;
  leader->heard[from] = step.now;
  auto& answered = leader->answered[from];
  answered = std::max(answered, m.round);
  for (auto it = leader->open.lower_bound(m.first);
       it != leader->open.end() && it->first - m.first < m.count;) {
    auto& by = it->second;
    if (!std::ranges::contains(by, from)) by.push_back(from);
    it = by.size() >= accept_quorum() ? leader->open.erase(it) : std::next(it);
  }
  mark_chosen(step, leader->open.empty() ? leader->last : leader->open.begin()->first - 1);
  // A membership change was chosen, which ends this leadership.
  if (generation_of(m.ballot) != generation()) return;
  std::erase_if(leader->in_flight, [&](Index last) { return last <= chosen_; });
  send_new_proposals(step);
  confirm_read_rounds(step);
}

void Server::on_message(Step& step, core::NodeId from, const Preempted& m) {
  if (!is_server(from) || generation_of(m.ballot) != generation() || m.ballot <= promised_) return;
  highest_ballot_ = std::max(highest_ballot_, m.ballot);
  if (!std::holds_alternative<Follower>(role_))
    become_follower(step, core::kNobody,
                    name_of(from) + " has promised ballot " + std::to_string(m.ballot));
}

// --- Rounds: how a leader confirms that it still leads.

void Server::heartbeat(Step& step) {
  auto* leader = std::get_if<Leader>(&role_);
  if (leader == nullptr) return;
  if (step.now > leader->confirmed + settings_.election_timeout.high)
    return become_follower(step, core::kNobody, "no quorum answers");
  step.set_timer(TimerKind::heartbeat, settings_.heartbeat);
  transfer_to_preferred_region(step);
  resend_proposals(step);
  poll_joining_servers(step);
  begin_read_round(step);
}

// Proposals sent before the last heartbeat and still not accepted may have been lost.
void Server::resend_proposals(Step& step) {
  auto& leader = std::get<Leader>(role_);
  for (const auto id : configuration().members) {
    if (id == id_) continue;
    Accept m{
        .ballot = promised_, .round = leader.round, .chosen = chosen_, .first = 0, .commands = {}};
    for (const auto& [slot, by] : leader.open) {
      if (slot > leader.sent_before || m.commands.size() >= settings_.max_batch_entries) break;
      if (std::ranges::contains(by, id)) continue;
      if (m.first == 0) m.first = slot;
      if (slot != m.first + m.commands.size()) break;
      m.commands.push_back(log_.at(slot).command);
    }
    if (!m.commands.empty()) step.send(id, m);
  }
  leader.sent_before = leader.sent;
}

// All pending reads share this round; reads that arrive during it share the next.
void Server::begin_read_round(Step& step) {
  auto& leader = std::get<Leader>(role_);
  ReadRound round{++leader.round, step.now, {}};
  if (chosen_ >= leader.inherited) round.reads = std::exchange(leader.reads, {});
  leader.rounds.push_back(std::move(round));
  send_to_peers(step, Accept{.ballot = promised_,
                             .round = leader.round,
                             .chosen = chosen_,
                             .first = 0,
                             .commands = {}});
  confirm_read_rounds(step);
}

void Server::confirm_read_rounds(Step& step) {
  auto& leader = std::get<Leader>(role_);
  while (!leader.rounds.empty()) {
    const std::uint64_t number = leader.rounds.front().number;
    const auto others = std::count_if(leader.answered.begin(), leader.answered.end(),
                                      [&](const auto& entry) { return entry.second >= number; });
    if (static_cast<std::size_t>(others) + 1 < accept_quorum()) return;
    leader.confirmed = leader.rounds.front().began;
    for (const auto read : leader.rounds.front().reads) {
      step.count(kReads);
      notifications_.push_back(consensus::ReadReady{read});
    }
    leader.rounds.pop_front();
  }
  if (!leader.reads.empty() && chosen_ >= leader.inherited) begin_read_round(step);
}

consensus::ProposeResult Server::read(Step& step, std::uint64_t read) {
  auto* leader = std::get_if<Leader>(&role_);
  if (leader == nullptr) {
    step.count(kRejected);
    return {0, leader_};
  }
  leader->reads.push_back(read);
  if (leader->rounds.empty()) confirm_read_rounds(step);
  return {leader->last + 1};
}

}  // namespace paxos
