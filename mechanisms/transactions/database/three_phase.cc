// Three-phase commit (Skeen, Nonblocking Commit Protocols, 1981): between the votes and the
// decision, a pre-commit tells every participant that all voted yes. If the coordinator then falls
// silent, the remaining participants ask each other. If any of them got the pre-commit, none can
// have aborted, so they commit; if none got it, none can have committed, so they abort. A restarted
// participant takes no part in this, and waits for their decision (Bernstein, Hadzilacos and
// Goodman, Concurrency Control and Recovery in Database Systems, 1987, section 7.5).
//
// This assumes that a silent node is dead. In a partition, each side considers the other dead, and
// they may decide differently.
#include "mechanisms/transactions/database/database.h"

namespace transactions {

void Database::send_precommit(Step& step, TransactionId id) {
  ActiveTransaction& t = running_.at(id);
  t.proposed = true;
  step.cancel_timer(TimerKind::patience, id);
  SavePreCommitStart promising{
      .id = id, .participants = {}, .answered = {t.session, t.serial, t.seen}};
  for (const auto& [place, accesses] : t.places) promising.participants.insert(place);
  t.awaited = promising.participants;
  append_to_wal(step, promising);
  resend_precommit(step, id);
}

// A participant that does not answer is considered dead, and learns the decision later.
void Database::resend_precommit(Step& step, TransactionId id) {
  constexpr std::uint32_t kInVain = 3;
  const auto it = running_.find(id);
  if (it == running_.end() || !it->second.proposed) return;
  if (++it->second.promises > kInVain) return commit_distributed(step, id);
  step.set_timer(TimerKind::resend, id, settings_.resend);
  for (const core::NodeId place : it->second.awaited) send_to(step, place, PreCommit{id});
}

void Database::handle(Step& step, core::NodeId from, const PreCommit& m) {
  const auto it = branches_.find(m.id);
  const auto ended = ended_.find(m.id);
  if (it != branches_.end() && it->second.prepared && !it->second.promised) {
    it->second.promised = true;
    append_to_wal(step, SavePreCommitted{m.id});
  }
  if ((it != branches_.end() && it->second.promised) || (ended != ended_.end() && ended->second))
    send_to(step, from, PreCommitted{m.id});
}

void Database::handle(Step& step, core::NodeId from, const PreCommitted& m) {
  const auto it = running_.find(m.id);
  if (it == running_.end() || !it->second.proposed || it->second.awaited.erase(from) == 0) return;
  if (it->second.awaited.empty()) commit_distributed(step, m.id);
}

// They are asked in rounds, until what they have said in one allows a decision.
void Database::run_termination_protocol(Step& step, TransactionId id) {
  Branch& branch = branches_.at(id);
  const auto say = [&](ParticipantState state) {
    return static_cast<std::size_t>(
        std::count_if(branch.standings.begin(), branch.standings.end(),
                      [&](const auto& entry) { return entry.second == state; }));
  };
  if (say(ParticipantState::precommitted) > 0 &&
      branch.participant_state() == ParticipantState::prepared)
    handle(step, roster_.self, PreCommit{id});
  std::optional<bool> commit;
  if (say(ParticipantState::committed) + say(ParticipantState::aborted) > 0)
    commit = say(ParticipantState::committed) > 0;
  // After a restart silence means nothing: the silent may have decided meanwhile. Only if all have
  // restarted undecided, none has.
  else if (branch.recovering)
    commit = say(ParticipantState::recovering) + 1 == branch.participants.size()
                 ? std::optional(false)
                 : std::nullopt;
  // One that has only just been promised the commit first passes that on, so that the others decide
  // alike if it crashes.
  else if (branch.asked_as == branch.participant_state()) commit = branch.promised;
  if (commit) {
    step.log(name_of(id) + ": the coordinator is silent, and those who are left " +
             (*commit ? "commit" : "abort"));
    return finish_termination(step, id, *commit);
  }
  branch.asked_as = branch.participant_state();
  branch.standings.clear();
  for (const core::NodeId other : branch.participants) {
    if (other == roster_.self) continue;
    if (branch.asked_as == ParticipantState::precommitted) step.send(other, PreCommit{id});
    step.send(other, StateRequest{id});
  }
}

void Database::finish_termination(Step& step, TransactionId id, bool commit) {
  finish_branch(step, id, commit);
  const auto led = promising_.extract(id);
  if (!led) return;
  // It was the coordinator before it crashed, and its client is still waiting.
  const StoredReply& last = led.mapped().answered;
  const SaveDecision decided{.id = id,
                             .commit = commit,
                             .coordinator = roster_.self,
                             .participants = led.mapped().participants,
                             .answered = last};
  append_to_wal(step, decided);
  decided_[id] = decided;
  TransactionReply reply{.session = last.session,
                         .serial = last.serial,
                         .ending = TransactionStatus::aborted,
                         .seen = {},
                         .why = "its coordinator has crashed",
                         .life = life_};
  if (commit) {
    reply.ending = TransactionStatus::committed;
    reply.seen = last.seen;
    reply.why.clear();
  }
  if (sessions_.last_serial(last.session) == last.serial)
    sessions_.record_reply(last.session, last.serial, reply);
  announce_decision(step, decided);
}

void Database::handle(Step& step, core::NodeId from, const StateRequest& m) {
  const auto it = branches_.find(m.id);
  // The outcome may have been forgotten. Better to leave the other node in doubt than to have it
  // abort a commit.
  if (it == branches_.end() && ended_.size() == Durable::kRemembered &&
      m.id < ended_.begin()->first)
    return;
  ParticipantState state = ParticipantState::aborted;
  if (it != branches_.end() && it->second.prepared) state = it->second.participant_state();
  else if (it != branches_.end())
    drop_branch(step, m.id);  // It has not voted, and will not vote yes any more.
  else if (const auto ended = ended_.find(m.id); ended != ended_.end() && ended->second)
    state = ParticipantState::committed;
  step.send(from, StateReply{.id = m.id, .standing = state});
}

void Database::handle(Step&, core::NodeId from, const StateReply& m) {
  const auto it = branches_.find(m.id);
  if (it == branches_.end() || it->second.participants.count(from) == 0) return;
  Branch& branch = it->second;
  if (m.standing == ParticipantState::undecided) {
    branch.asked = 0;
    branch.asked_as.reset();
    branch.standings.clear();
  } else branch.standings[from] = m.standing;
}

}  // namespace transactions
