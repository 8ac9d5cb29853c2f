// The handlers, in the order of the paper.
#include "mechanisms/consensus/synod/synod.h"

namespace synod {

// Phase 1a.
void Proposer::start_prepare_phase(Step& step) {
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
void Acceptor::on_message(Step& step, core::NodeId from, const Prepare& m) {
  const AcceptorState ledger = ledgers_[m.decree];
  if (m.ballot < ledger.promised) return step.send(from, Rejected{ledger.promised});
  save(step, {m.decree, m.ballot, ledger.accepted});
  step.send(from, Promise{.ballot = m.ballot, .accepted = ledger.accepted});
}

// Phase 2a. A value accepted by any member of the majority may already be chosen, so it replaces
// the proposer's own (P2c).
void Proposer::on_message(Step& step, core::NodeId from, const Promise& m) {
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
void Acceptor::on_message(Step& step, core::NodeId from, const Accept& m) {
  const Ballot promised = ledgers_[m.decree].promised;
  if (m.proposal.ballot < promised && !settings_.flaws.forget_promise)
    return step.send(from, Rejected{promised});
  save(step, {m.decree, m.proposal.ballot, m.proposal});
  step.log("accepts " + m.proposal.value + " for decree " + std::to_string(m.decree));
  const Accepted accepted{
      .decree = m.decree, .proposal = m.proposal, .acceptors = roster_.peers.size()};
  step.send(from, accepted);
  for (const core::NodeId learner : roster_.servers()) step.send(learner, accepted);
}

void Acceptor::save(Step& step, const AcceptorState& ledger) {
  step.persist(ledger);
  last_ = ledgers_[ledger.decree] = ledger;
}

// --- Learning a chosen value (section 2.3).

bool AcceptanceTally::record_acceptance(const Accepted& accepted, core::NodeId acceptor) {
  auto& acceptors = acceptors_[{accepted.decree, accepted.proposal.ballot}];
  return acceptors.insert(acceptor).second && acceptors.size() == accepted.acceptors / 2 + 1;
}

void Learner::on_message(Step& step, core::NodeId from, const Accepted& m) {
  if (!tally_.record_acceptance(m, from)) return;
  last_ = {m.decree, m.proposal.ballot.round, m.proposal};
  step.log("decree " + std::to_string(m.decree) + " is " + m.proposal.value);
  if (learned_.insert(m.decree).second) step.count(kLearned);
}

void Proposer::on_message(Step& step, core::NodeId from, const Accepted& m) {
  if (phase_ != Phase::accept || m.proposal != proposal_) return;
  answered_.insert(from);
  if (answered_.size() <= acceptors_.size() / 2) return;
  phase_ = Phase::idle;
  step.cancel_timer(TimerKind::retry);
}

// --- Progress (section 2.4).

void Proposer::on_message(Step& step, core::NodeId, const Rejected& m) {
  next_round_ = std::max(next_round_, m.promised.round + 1);
  step.count(kRejections);
}

void Proposer::on_timer(Step& step, core::Timer<TimerKind> timer) {
  if (timer.kind == TimerKind::retry) return start_prepare_phase(step);
  if (settings_.decree_every == core::Duration{}) return;
  on_settings(step, settings_);
  if (phase_ != Phase::idle) return;
  decree_ = static_cast<Decree>((step.now - core::kStart) / settings_.decree_every);
  proposal_.value = roster_.names.of(roster_.self);
  start_prepare_phase(step);
}

void Proposer::on_settings(Step& step, const Settings& settings) {
  settings_ = settings;
  if (settings.decree_every > core::Duration{})
    step.set_timer(TimerKind::next_decree, settings.decree_every);
}

std::string Proposer::on_admin_command(Step& step, std::string_view line) {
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

std::string check_agreement(std::map<Decree, std::string>& values, Decree decree,
                            const std::string& value) {
  const std::string& first = values.try_emplace(decree, value).first->second;
  return first == value ? ""
                        : "Only one value is chosen: decree " + std::to_string(decree) +
                              " is both " + first + " and " + value;
}

std::string Acceptor::Invariants::after(std::span<const Acceptor* const> acceptors,
                                        std::size_t stepped) {
  if (acceptors[stepped] == nullptr) return "";
  const auto& [decree, promised, accepted] = acceptors[stepped]->last_;
  const bool chosen =
      accepted.ballot.round > 0 && tally_.record_acceptance({decree, accepted, acceptors.size()},
                                                            acceptors[stepped]->roster_.self);
  return chosen ? check_agreement(chosen_, decree, accepted.value) : "";
}

std::string Learner::Invariants::after(std::span<const Learner* const> learners,
                                       std::size_t stepped) {
  if (learners[stepped] == nullptr || learners[stepped]->learned_.empty()) return "";
  return check_agreement(learned_, learners[stepped]->last_.decree,
                         learners[stepped]->last_.proposal.value);
}

core::Picture picture(const Insides& shown) {
  const Proposal& proposal = shown.proposal;
  if (proposal.ballot.round == 0) return {.keys = core::KeysSummary{}};
  const core::KeyState state{std::to_string(shown.decree) + "=" + proposal.value,
                             proposal.ballot.round,
                             {{proposal.value, proposal.ballot.proposer, proposal.ballot.round}}};
  return {.keys = core::KeysSummary{1, {state}}};
}

}  // namespace synod
