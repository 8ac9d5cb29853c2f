// Ties the parts together: startup, terms, and the only functions that change a server's role.
#include "mechanisms/consensus/raft/raft.h"
#include "mechanisms/core/text.h"

namespace raft {
namespace {

Configuration initial_configuration(const core::Roster& roster, const Settings& settings) {
  Configuration config{.voters = roster.peers, .next = {}};
  if (settings.voters > 0 && settings.voters < config.voters.size())
    config.voters.resize(settings.voters);
  return config;
}

}  // namespace

Server::Server(const core::Roster& roster, const Settings& settings, Durable durable,
               std::optional<Configuration> founders)
    : id_(roster.self),
      servers_(roster.peers),
      names_(roster.names),
      settings_(settings),
      log_(founders ? std::move(*founders) : initial_configuration(roster, settings)) {
  if (settings_.flaws.forget_log) durable.entries.clear();
  term_ = durable.term;
  if (!settings_.flaws.forget_vote) voted_for_ = durable.voted_for;
  snapshot_ = std::move(durable.snapshot);
  if (snapshot_.index > 0) {
    log_.compact(snapshot_.index, snapshot_.term, snapshot_.config);
    notifications_.push_back(consensus::RestoredSnapshot{snapshot_.state});
    commit_ = applied_ = snapshot_.index;
  }
  for (auto& entry : durable.entries) log_.append(std::move(entry));
}

void Server::start(Step& step) {
  // It may have heard from a leader just before it crashed, which commits it to voting for no other
  // for a while.
  last_leader_contact_ = step.now;
  // Only a server that has seen a term before can have made that promise.
  if (term_ > 0) promised_ = settings_.election_timeout.low;
  reset_election_timer(step);
  report_metrics(step);
}

void Server::on_settings(Step& step, const Settings& settings) {
  settings_ = settings;
  if (is_leader()) return step.set_timer(TimerKind::heartbeat, settings_.heartbeat);
  // Even if the timeout was shortened, its promise to the leader still holds.
  const core::Duration wait = step.rng->within(settings_.election_timeout);
  step.set_timer(
      TimerKind::election,
      in_leader_lease(step) ? std::max(wait, last_leader_contact_ + promised_ - step.now) : wait);
}

void Server::on_timer(Step& step, core::Timer<TimerKind> timer) {
  switch (timer.kind) {
    case TimerKind::election:
      if (is_leader()) return;
      // A non-member waits to be added: campaigning would only disrupt the cluster.
      if (!may_campaign()) return reset_election_timer(step);
      settings_.pre_vote ? become_pre_candidate(step) : become_candidate(step, false);
      return;
    case TimerKind::heartbeat:
      return heartbeat(step);
    case TimerKind::quorum:
      return check_quorum(step);
    case TimerKind::transfer:
      if (auto* leader = std::get_if<Leader>(&role_);
          leader && leader->transfer_to != core::kNobody) {
        step.log("gives up handing over to " + name_of(leader->transfer_to));
        leader->transfer_to = core::kNobody;
      }
      return;
  }
}

// Section 5.1: a server that sees a later term is out of date.
void Server::observe_term(Step& step, Term term) {
  if (term > kLastTerm) throw core::Malformed("the term is implausibly large");
  if (term > term_) become_follower(step, term, core::kNobody, "a later term");
}

void Server::set_term(Step& step, Term term, core::NodeId vote) {
  if (term == term_ && vote == voted_for_) return;
  CHECK(term >= term_);
  term_ = term;
  voted_for_ = vote;
  step.persist(SaveVote{.term = term_, .voted_for = voted_for_});
  step.gauge(kTerm, static_cast<double>(term_));
}

void Server::reset_election_timer(Step& step) {
  step.set_timer(TimerKind::election, step.rng->within(settings_.election_timeout));
}

void Server::become_follower(Step& step, Term term, core::NodeId leader, const char* why) {
  const bool led = is_leader();
  if (led) {
    step.log("steps down in term " + std::to_string(term_) + ": " + why);
    for (Index i = commit_ + 1; log_.has_entry(i); ++i)
      if (command(i) != nullptr) step.count(kFailedProposals);
    notifications_.push_back(consensus::LeadershipLost{leader});
    step.cancel_timer(TimerKind::heartbeat);
    step.cancel_timer(TimerKind::quorum);
    step.cancel_timer(TimerKind::transfer);
  }
  if (term > term_) set_term(step, term, core::kNobody);
  if (leader != core::kNobody && leader != leader_) step.count(kLeaderChanges);
  leader_ = leader;
  // A later term alone does not reset a follower's timer: otherwise candidates that cannot win
  // could forever delay one that can.
  if (std::holds_alternative<Follower>(role_)) return;
  role_ = Follower{};
  reset_election_timer(step);
}

void Server::become_pre_candidate(Step& step) {
  leader_ = core::kNobody;
  role_ = PreCandidate{{id_}};
  reset_election_timer(step);
  // A single-server cluster needs no votes.
  if (log_.config().has_quorum([&](core::NodeId id) { return id == id_; }))
    return become_candidate(step, false);
  request_votes(step, true, false);
}

void Server::become_candidate(Step& step, bool transfer) {
  leader_ = core::kNobody;
  set_term(step, term_ + 1, id_);
  role_ = Candidate{{id_}};
  step.count(kElectionsStarted);
  step.log("stands for election in term " + std::to_string(term_));
  reset_election_timer(step);
  if (log_.config().has_quorum([&](core::NodeId id) { return id == id_; }))
    return become_leader(step);
  request_votes(step, false, transfer);
}

void Server::become_leader(Step& step) {
  CHECK(std::holds_alternative<Candidate>(role_));
  leader_ = id_;
  role_ = Leader{};
  step.cancel_timer(TimerKind::election);
  step.count(kElectionsWon);
  step.count(kLeaderChanges);
  step.log("leads in term " + std::to_string(term_));
  track_members();
  auto& leader = std::get<Leader>(role_);
  for (auto& [id, progress] : leader.others) progress.last_heard = step.now;
  step.set_timer(TimerKind::quorum, settings_.election_timeout.high);
  append(step, Entry{term_, Noop{}});
  heartbeat(step);
}

// Called on a valid message from this term's leader.
void Server::follow_leader(Step& step, Term term, core::NodeId leader) {
  if (term > kLastTerm) throw core::Malformed("the term is implausibly large");
  const bool already =
      term == term_ && leader_ == leader && std::holds_alternative<Follower>(role_);
  if (!already) become_follower(step, term, leader, "another server leads");
  reset_election_timer(step);
  last_leader_contact_ = step.now;
  promised_ = settings_.election_timeout.low;
}

void Server::report_metrics(Step& step) {
  step.gauge(kTerm, static_cast<double>(term_));
  step.gauge(kCommitIndex, static_cast<double>(commit_));
  step.gauge(kAppliedIndex, static_cast<double>(applied_));
  step.count(kFailedProposals, 0);
  report_log_size(step);
}

void Server::report_log_size(Step& step) const {
  constexpr std::size_t kBlock = 4096;
  step.gauge(kLogEntries, static_cast<double>(log_.last() - log_.base()));
  step.gauge(kLogBytes, static_cast<double>((log_.bytes() + kBlock - 1) / kBlock * kBlock));
}

std::string Server::on_admin_command(Step& step, std::string_view line) {
  const auto tokens = core::split_words(line);
  const std::string verb = tokens.empty() ? "" : tokens[0];
  if (verb == "campaign") {
    if (is_leader()) return "it is already the leader";
    if (!may_campaign()) return "it is not a member of the cluster";
    if (in_leader_lease(step))
      return "it has promised the leader not to campaign yet: isolate it and wait";
    become_candidate(step, false);
    return "";
  }
  if (verb == "force-new-cluster") return force_new_cluster(step);
  if (verb == "snapshot") {
    if (applied_ == log_.base()) return "nothing has been applied since the last snapshot";
    snapshot_requested_ = true;
    return "";
  }
  if (verb == "transfer" || verb == "add" || verb == "remove" || verb == "change") {
    if (!is_leader())
      return "it is not the leader" +
             (leader_ == core::kNobody ? "" : ", " + name_of(leader_) + " is");
    return change_membership(step, tokens);
  }
  std::string forms;
  for (const auto& tell : kAdminCommands)
    forms += (forms.empty() ? "" : ", ") + std::string(tell.form);
  return "expected one of: " + forms;
}

Insides Server::insides() const {
  Insides shown;
  shown.term = term_;
  shown.voted_for = voted_for_;
  shown.leader = leader_;
  shown.snapshot = log_.base();
  shown.last = log_.last();
  shown.commit = commit_;
  shown.applied = applied_;
  if (const Index count = std::min<Index>(8, shown.last - shown.snapshot); count > 0) {
    shown.newest.resize(count);
    const std::span tail(&log_.at(shown.last - count + 1), count);
    std::ranges::transform(tail, shown.newest.begin(), &Entry::term);
  }
  shown.voters = log_.config().voters;
  shown.next_voters = log_.config().next;
  const auto* const leader = std::get_if<Leader>(&role_);
  if (leader == nullptr) return shown;
  shown.followers.reserve(leader->others.size());
  for (const auto& [id, progress] : leader->others)
    shown.followers.push_back(
        {id, progress.match, progress.next, static_cast<std::uint32_t>(progress.in_flight.size())});
  return shown;
}

core::RoleInfo Server::role_info() const {
  static constexpr std::string_view kWords[] = {"follower", "pre-candidate", "candidate", "leader",
                                                "outsider"};
  if (role_.index() == 0 && !is_voter()) return {kWords[4], term_};
  if (role_.index() == 0 && is_witness()) return {"witness", term_};
  return {kWords[role_.index()], term_};
}

}  // namespace raft
