// The handlers, in the order of the paper.
#include "mechanisms/consensus/synod/synod.h"

namespace synod {

Process::Process(const core::Roster& roster, const Settings& settings, Durable durable)
    : roster_(roster),
      settings_(settings),
      acceptors_(is_acceptor() ? roster.peers : roster.servers()),
      next_round_(durable.next),
      ledgers_(std::move(durable.ledgers)),
      last_(ledgers_.empty() ? AcceptorState{} : ledgers_.rbegin()->second) {}

// Phase 1a.
void Process::start_prepare_phase(Step& step) {
  proposal_.ballot = {next_round_++, roster_.self};
  step.persist(clients::ReserveNumbers{next_round_});
  phase_ = Phase::prepare;
  highest_ = {};
  answered_.clear();
  for (const core::NodeId acceptor : acceptors_)
    step.send(acceptor, Prepare{.decree = decree_, .ballot = proposal_.ballot});
  step.count(kBallots);
  step.set_timer(TimerKind::retry, step.rng->within(settings_.retry));
}

// Phase 1b.
void Process::on_message(Step& step, core::NodeId from, const Prepare& m) {
  const AcceptorState ledger = ledgers_[m.decree];
  if (m.ballot < ledger.promised) return step.send(from, Rejected{ledger.promised});
  save(step, {m.decree, m.ballot, ledger.accepted});
  step.send(from, Promise{.ballot = m.ballot, .accepted = ledger.accepted});
}

// Phase 2a. A value accepted by any member of the majority may already be chosen, so it replaces
// the proposer's own (P2c).
void Process::on_message(Step& step, core::NodeId from, const Promise& m) {
  if (phase_ != Phase::prepare || m.ballot != proposal_.ballot) return;
  if (highest_ < m.accepted.ballot && !settings_.flaws.ignore_accepted) {
    highest_ = m.accepted.ballot;
    if (std::exchange(proposal_.value, m.accepted.value) != m.accepted.value)
      step.log("adopts " + proposal_.value);
  }
  answered_.insert(from);
  if (answered_.size() + (settings_.flaws.separate_quorums ? 1 : 0) <= acceptors_.size() / 2)
    return;
  phase_ = Phase::accept;
  answered_.clear();
  for (const core::NodeId acceptor : acceptors_)
    step.send(acceptor, Accept{.decree = decree_, .proposal = proposal_});
}

// Phase 2b.
void Process::on_message(Step& step, core::NodeId from, const Accept& m) {
  const Ballot promised = ledgers_[m.decree].promised;
  if (m.proposal.ballot < promised && !settings_.flaws.forget_promise)
    return step.send(from, Rejected{promised});
  save(step, {m.decree, m.proposal.ballot, m.proposal});
  step.log("accepts " + m.proposal.value + " for decree " + std::to_string(m.decree));
  step.send(from, Accepted{.decree = m.decree, .proposal = m.proposal});
}

void Process::save(Step& step, const AcceptorState& ledger) {
  step.persist(ledger);
  last_ = ledgers_[ledger.decree] = ledger;
}

// --- Learning a chosen value (section 2.3).

void Process::on_message(Step& step, core::NodeId from, const Accepted& m) {
  if (phase_ != Phase::accept || m.proposal != proposal_) return;
  answered_.insert(from);
  if (answered_.size() <= acceptors_.size() / 2) return;
  phase_ = Phase::idle;
  step.cancel_timer(TimerKind::retry);
  learned_ = {decree_, proposal_.value};
  step.log("decree " + std::to_string(decree_) + " is " + proposal_.value);
  step.count(kLearned);
}

// --- Progress (section 2.4).

void Process::on_message(Step& step, core::NodeId, const Rejected& m) {
  next_round_ = std::max(next_round_, m.promised.round + 1);
  step.count(kRejections);
}

void Process::on_timer(Step& step, core::Timer<TimerKind> timer) {
  if (timer.kind == TimerKind::retry) return start_prepare_phase(step);
  if (settings_.decree_every == core::Duration{}) return;
  on_settings(step, settings_);
  if (phase_ != Phase::idle) return;
  decree_ = static_cast<Decree>((step.now - core::kStart) / settings_.decree_every);
  proposal_.value = roster_.names.of(roster_.self);
  start_prepare_phase(step);
}

void Process::on_settings(Step& step, const Settings& settings) {
  settings_ = settings;
  if (settings.decree_every > core::Duration{})
    step.set_timer(TimerKind::next_decree, settings.decree_every);
}

std::string Process::on_admin_command(Step& step, std::string_view line) {
  const auto tokens = core::split_words(line);
  Decree decree = 0;
  if (tokens.size() != 3 || tokens[0] != "propose" || !core::parse(tokens[1], decree))
    return "expected a number and a value, as in: propose 1 red";
  decree_ = decree;
  proposal_.value = tokens[2];
  start_prepare_phase(step);
  return "";
}

// --- Invariants and insides.

std::string Process::Invariants::check_agreement(Decree decree, const std::string& value) {
  const std::string& first = values_.try_emplace(decree, value).first->second;
  return first == value ? ""
                        : "Only one value is chosen: decree " + std::to_string(decree) +
                              " is both " + first + " and " + value;
}

// A value is chosen when a majority has accepted the same proposal.
std::string Process::Invariants::after(std::span<const Process* const> processes,
                                       std::size_t stepped) {
  const Process* const process = processes[stepped];
  if (process == nullptr) return "";
  std::string broken;
  if (const auto& [decree, promised, accepted] = process->last_; accepted.ballot.round > 0) {
    auto& acceptors = acceptances_[{decree, accepted.ballot}];
    acceptors.insert(process->roster_.self);
    if (acceptors.size() > processes.size() / 2) broken = check_agreement(decree, accepted.value);
  }
  if (broken.empty() && process->learned_)
    broken = check_agreement(process->learned_->first, process->learned_->second);
  return broken;
}

Insides Process::insides() const {
  if (is_acceptor()) return {last_.decree, last_.promised.round, last_.accepted};
  return {decree_, proposal_.ballot.round, proposal_};
}

core::RoleInfo Process::role_info() const {
  if (phase_ != Phase::idle) return {phase_ == Phase::prepare ? "preparing" : "proposing", 0};
  return {is_acceptor() ? "acceptor" : "proposer", 0};
}

core::Picture picture(const Insides& shown) {
  const Proposal& proposal = shown.proposal;
  if (proposal.ballot.round == 0) return {.keys = core::KeysSummary{}};
  const core::KeyState state{std::to_string(shown.decree) + "=" + proposal.value,
                             proposal.ballot.round,
                             {{proposal.value, proposal.ballot.proposer, proposal.ballot.round}}};
  return {.keys = core::KeysSummary{1, {state}},
          .values = {{"decree " + std::to_string(shown.decree), proposal.value}}};
}

}  // namespace synod
