// Ties the three roles together: startup, ballots, quorums and leader tracking.
#include "mechanisms/consensus/paxos/paxos.h"
#include "mechanisms/core/text.h"

namespace paxos {

Server::Server(const core::Roster& roster, const Settings& settings, Durable durable,
               const std::optional<std::vector<core::NodeId>>& founders)
    : id_(roster.self),
      servers_(roster.peers),
      names_(roster.names),
      settings_(settings),
      log_(std::move(durable.log)),
      snapshot_(std::move(durable.snapshot)) {
  if (!settings_.flaws.forget_promise) promised_ = durable.promised;
  if (snapshot_.index > 0) {
    configurations_[snapshot_.changed] = snapshot_.configuration;
    notifications_.push_back(consensus::RestoredSnapshot{snapshot_.state});
  } else if (durable.accept_quorum != 0) {
    // The disk overrides the settings: quorums of different sizes might not overlap.
    configurations_[0] = {0, std::move(durable.servers), durable.accept_quorum};
  } else {
    std::vector<core::NodeId> members = founders.value_or(servers_);
    if (!founders && settings_.voters > 0 && settings_.voters < members.size())
      members.resize(settings_.voters);
    configurations_[0] = make_configuration(0, std::move(members));
  }
  chosen_ = snapshot_.index;
  while (chosen_ < durable.chosen) apply_chosen();
  log_.drop_stale_tail(chosen_, generation());
}

void Server::start(Step& step) {
  if (const Configuration& first = configurations_.begin()->second; first.generation == 0) {
    step.persist(SaveServers{first.members});
    step.persist(SaveQuorum{first.accept_quorum});
  }
  last_leader_contact_ = step.now;
  reset_election_timer(step);
  step.gauge(kBallot, static_cast<double>(promised_));
  step.gauge(kCommitIndex, static_cast<double>(chosen_));
}

// A server may use only its own ballots.
void Server::check_ballot(core::NodeId from, Ballot ballot) const {
  if (ballot % kGeneration == 0 || ballot > kLastBallot || from == id_ ||
      proposer_of(ballot) != from)
    throw core::Malformed("the ballot does not belong to its sender");
}

// Its lowest ballot that is higher than any it has seen.
Ballot Server::next_ballot() const {
  const auto count = servers_.size();
  const auto own_slot =
      static_cast<std::size_t>(std::find(servers_.begin(), servers_.end(), id_) - servers_.begin());
  const Ballot highest = std::max({promised_, highest_ballot_, generation() * kGeneration});
  return highest + 1 + (own_slot + count - highest % kGeneration % count) % count;
}

// The only requirement is that every phase 1 quorum intersects every phase 2 quorum (Flexible
// Paxos).
std::size_t Server::prepare_quorum() const {
  const std::size_t meeting = configuration().members.size() + 1 - accept_quorum();
  return settings_.flaws.separate_quorums && meeting > 1 ? meeting - 1 : meeting;
}

void Server::reset_election_timer(Step& step) {
  step.set_timer(TimerKind::election, step.rng->within(settings_.election_timeout));
}

void Server::become_follower(Step& step, core::NodeId leader, const std::string& why) {
  if (is_leader()) {
    step.log("stops leading: " + why);
    notifications_.push_back(consensus::LeadershipLost{leader});
    step.cancel_timer(TimerKind::heartbeat);
  }
  if (leader != core::kNobody && leader != leader_) step.count(kLeaderChanges);
  leader_ = leader;
  role_ = Follower{};
  reset_election_timer(step);
}

void Server::on_timer(Step& step, core::Timer<TimerKind> timer) {
  if (timer.kind == TimerKind::heartbeat) return heartbeat(step);
  if (is_leader()) return;
  if (timer.kind == TimerKind::resume) {
    if (may_campaign() && leader_ == core::kNobody) campaign(step);
    return;
  }
  if (may_campaign()) return settings_.pre_vote ? start_pre_vote(step) : campaign(step);
  reset_election_timer(step);
  // The new members may not know that it is their turn, and the only servers that do know may be
  // those that cannot lead.
  if (leader_ == core::kNobody && generation() > 0) send_to_peers(step, Reconfigured{generation()});
}

void Server::on_settings(Step& step, const Settings& settings) {
  settings_ = settings;
  if (is_leader()) step.set_timer(TimerKind::heartbeat, settings_.heartbeat);
  else reset_election_timer(step);
}

std::string Server::why_not_leader() const {
  return "it is not the leader" + (leader_ == core::kNobody ? "" : ", " + name_of(leader_) + " is");
}

std::string Server::on_admin_command(Step& step, std::string_view command_line) {
  if (command_line == "campaign") {
    if (is_leader()) return "it is already the leader";
    if (!may_campaign())
      return is_witness() ? "a witness cannot lead" : "it is not a member of the cluster";
    campaign(step);
    return "";
  }
  if (command_line == "snapshot") {
    if (chosen_ == log_.base()) return "nothing has been chosen since the last snapshot";
    snapshot_requested_ = true;
    return "";
  }
  const auto each = core::split_words(command_line);
  const std::string verb = each.empty() ? "" : each[0];
  if (verb == "transfer" && each.size() == 2)
    return transfer_leadership(step, names_.find(each[1]));
  if (verb == "add" || verb == "remove" || verb == "change") return change_members(step, each);
  if (verb == "force-new-cluster") return force_new_cluster(step);
  std::string forms;
  for (const auto& command : kAdminCommands)
    forms += (forms.empty() ? "" : ", ") + std::string(command.form);
  return "expected one of: " + forms;
}

Insides Server::insides() const {
  Insides shown{promised_, leader_, log_.base(), std::max(log_.last(), chosen_), chosen_,
                {},        0,       {},          configuration().members};
  for (Index i = std::max(log_.base(), shown.last < 8 ? 0 : shown.last - 8) + 1; i <= log_.last();
       ++i)
    shown.newest.push_back(log_.at(i).ballot);
  return shown;
}

core::RoleInfo Server::role_info() const {
  static constexpr std::string_view kWords[] = {"follower", "pre-candidate", "candidate", "leader"};
  if (!may_campaign()) return {is_acceptor() ? "witness" : "outsider", promised_};
  return {kWords[role_.index()], promised_};
}

}  // namespace paxos
