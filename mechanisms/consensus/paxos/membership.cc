// Membership changes, by the stop sign method (Lamport, Malkhi and Zhou, Reconfiguring a State
// Machine, 2010). Each generation of members runs its own instance of Paxos. It ends at the first
// slot in which a Configuration is chosen, and the next generation decides the slots after that.
// What the old one had accepted for those slots was never delivered, and is ignored.
//
// Every slot is decided by one generation alone, so the quorums of different generations need not
// overlap: any number of members, and the size of the quorums, can change at once. A server takes
// part in a generation only when it has the whole log before it, so the old members may be switched
// off as soon as the new ones have chosen a command. The price is a short pause for a new phase 1.
#include "mechanisms/consensus/paxos/paxos.h"

namespace paxos {

Configuration Server::make_configuration(Generation generation,
                                         std::vector<core::NodeId> members) const {
  const std::size_t wanted =
      settings_.accept_quorum == 0 ? members.size() / 2 + 1 : settings_.accept_quorum;
  const auto quorum =
      static_cast<std::uint32_t>(std::max<std::size_t>(1, std::min(wanted, members.size())));
  return {generation, std::move(members), quorum};
}

// For one that came in a message.
bool Server::is_valid(const Configuration& configuration) const {
  const auto& members = configuration.members;
  return configuration.generation < generation_of(kLastBallot) && configuration.accept_quorum > 0 &&
         configuration.accept_quorum <= std::max<std::size_t>(1, members.size()) &&
         std::adjacent_find(members.begin(), members.end(), std::greater_equal<>()) ==
             members.end() &&
         std::all_of(members.begin(), members.end(),
                     [&](core::NodeId id) { return is_server(id); });
}

// --- Asking for a change.

std::string Server::change_members(Step& step, const std::vector<std::string>& tokens) {
  auto* leader = std::get_if<Leader>(&role_);
  if (leader == nullptr) return why_not_leader();
  const std::string& verb = tokens[0];
  if (tokens.size() < 2 || (verb != "change" && tokens.size() > 2))
    return "expected " + verb + (verb == "change" ? " NODE.." : " NODE");
  std::set<core::NodeId> members;
  if (verb != "change")
    members.insert(configuration().members.begin(), configuration().members.end());
  for (std::size_t i = 1; i < tokens.size(); ++i) {
    const core::NodeId id = names_.find(tokens[i]);
    if (!is_server(id)) return "`" + tokens[i] + "` is not a server";
    if (verb == "remove") members.erase(id);
    else members.insert(id);
  }
  if (members.empty()) return "it is the last member";
  if (*members.begin() >= first_witness_) return "only witnesses would be left";
  MembershipChange change{
      make_configuration(generation() + 1, {members.begin(), members.end()}), chosen_, {}};
  if (verb != "change" && change.target.members == configuration().members)
    return verb == "add" ? "it is already a member" : "it is not a member";
  if (change.target.members == configuration().members &&
      change.target.accept_quorum == accept_quorum())
    return "they are already the members";
  if (leader->change || leader->stopping) return "another change is in progress";
  for (const core::NodeId id : members)
    if (!configuration().has(id)) change.learners[id] = step.now;
  leader->change = std::move(change);
  poll_joining_servers(step);
  propose_change_when_ready(step);
  return "";
}

// A new member that is down or far behind could stall the next generation, so it catches up first.
// It answers a heartbeat with a Fetch, which tells how far it is.
void Server::poll_joining_servers(Step& step) {
  constexpr int kPatience = 10;  // Election timeouts.
  auto& change = std::get<Leader>(role_).change;
  if (!change) return;
  for (const auto& [id, progress] : change->learners) {
    if (step.now > progress + settings_.election_timeout.high * kPatience) {
      step.refuse("server " + name_of(id) + " is not responding: the change is aborted");
      return change.reset();
    }
    step.send(
        id, Accept{.ballot = promised_, .round = 0, .chosen = chosen_, .first = 0, .commands = {}});
  }
}

void Server::on_progress(Step& step, core::NodeId from, Index chosen) {
  auto* leader = std::get_if<Leader>(&role_);
  if (leader == nullptr || !leader->change || !leader->change->learners.contains(from)) return;
  if (chosen >= leader->change->until) leader->change->learners.erase(from);
  else leader->change->learners[from] = step.now;
  propose_change_when_ready(step);
}

void Server::propose_change_when_ready(Step& step) {
  auto& leader = std::get<Leader>(role_);
  if (!leader.change || !leader.change->learners.empty()) return;
  const core::Packed stop(leader.change->target);
  leader.change.reset();
  leader.stopping = true;
  propose_in_next_slots(step, {stop});
}

// --- Entering a generation.

// An invalid configuration is the same on all servers, and they all skip it.
void Server::adopt_configuration(const core::Packed& command) {
  try {
    const auto next = command.as<Configuration>();
    if (next && next->generation > generation() && !next->members.empty() && is_valid(*next))
      configurations_[chosen_] = *next;
  } catch (const core::Malformed&) {}
}

void Server::begin_generation(Step& step) {
  // A restart must not take it back to the last generation.
  step.persist(SaveAccepted{.chosen = chosen_, .first = chosen_ + 1, .proposals = {}});
  log_.drop_stale_tail(chosen_, generation());
  std::string members;
  for (const core::NodeId id : configuration().members) members += " " + name_of(id);
  step.log("members" + members + " are committed");
  const bool led = is_leader();
  become_follower(step, core::kNobody, "the members have changed");
  if (!led) return;
  // Not in this step: it might win at once, and its owner would not notice that its open proposals
  // are void.
  if (may_campaign()) step.set_timer(TimerKind::resume, {});
  else send_to_peers(step, Reconfigured{generation()});
}

// If the two servers are in different generations, the one that is behind catches up.
bool Server::reconcile_generation(Step& step, core::NodeId from, Generation theirs) {
  if (!is_server(from)) return false;
  if (theirs < generation()) step.send(from, Reconfigured{generation()});
  if (theirs > generation()) {
    newest_ = std::max(newest_, theirs);
    if (!std::holds_alternative<Follower>(role_))
      become_follower(step, core::kNobody, name_of(from) + " knows of newer members");
    fetch_chosen(step, from);
  }
  return theirs == generation();
}

// The heartbeat tells a former member that the new ones have taken over.
void Server::on_message(Step& step, core::NodeId from, const Reconfigured& m) {
  if (reconcile_generation(step, from, m.generation) && is_leader())
    step.send(
        from,
        Accept{.ballot = promised_, .round = 0, .chosen = chosen_, .first = 0, .commands = {}});
}

// --- Two things that operators want and the papers leave out: a cheap tie-breaker, and recovery
// after losing a quorum.

// A witness delivers no commands to its owner, so it has no state. It never leads, and need not:
// its promise carries what the next leader lacks.
void Server::set_witnesses(std::size_t count) {
  count = std::min(count, (servers_.size() - 1) / 2);
  if (count > 0) first_witness_ = servers_[servers_.size() - count];
  if (is_witness()) notifications_.clear();
}

// Like etcd's --force-new-cluster: whatever this server has accepted counts as chosen. No quorum
// agrees to this, so the guarantees end here: commands chosen without it are lost, and old servers
// that return can form a second cluster.
std::string Server::force_new_cluster(Step& step) {
  if (is_witness()) return "a witness has no data to recover from";
  step.log("forces a new cluster from its " + std::to_string(log_.last()) + " slots");
  become_follower(step, core::kNobody, "a new cluster is forced");
  constexpr Generation kUnseen = 1000;  // The lost servers may have changed the members without it.
  const Generation forced = std::max(generation(), generation_of(promised_)) + kUnseen;
  std::vector<Proposal> proposals = log_.proposals_from(chosen_ + 1);
  for (Proposal& proposal : proposals)
    if (proposal.ballot == 0 || generation_of(proposal.ballot) != generation())
      proposal = {next_ballot(), std::nullopt};
  proposals.push_back({next_ballot(), core::Packed(make_configuration(forced, {id_}))});
  accept(step, chosen_ + 1, std::move(proposals));
  mark_chosen(step, log_.last());
  step.set_timer(TimerKind::resume, {});
  return "";
}

}  // namespace paxos
