// Three-phase commit (Skeen, Nonblocking Commit Protocols, 1981): between the votes and the decision, a pre-commit tells every
// participant that all voted yes. If the coordinator then falls silent, the remaining participants ask each other. If any of them
// got the pre-commit, none can have aborted, so they commit; if none got it, none can have committed, so they abort. A restarted
// participant takes no part in this, and waits for their decision (Bernstein, Hadzilacos and Goodman, Concurrency Control and
// Recovery in Database Systems, 1987, section 7.5).
//
// This assumes that a silent node is dead. In a partition, each side considers the other dead, and they may decide differently.
#include "mechanisms/transactions/database/database.h"

namespace transactions {

void Database::promise(Step& step, Id id) {
  Running& t = running_.at(id);
  t.proposed = true;
  step.cancel_timer(Alarm::patience, id);
  Promising promising{id, {}, {t.session, t.serial, t.seen}};
  for (const auto& [place, accesses] : t.places) promising.participants.insert(place);
  t.awaited = promising.participants;
  log_write(step, promising);
  promise_again(step, id);
}

// A participant that does not answer is considered dead, and learns the decision later.
void Database::promise_again(Step& step, Id id) {
  constexpr std::uint32_t kInVain = 3;
  const auto it = running_.find(id);
  if (it == running_.end() || !it->second.proposed) return;
  if (++it->second.promises > kInVain) return commit_all(step, id);
  step.set_timer(Alarm::resend, id, settings_.ask_again);
  for (const core::NodeId place : it->second.awaited) tell(step, place, PreCommit{id});
}

void Database::take(Step& step, core::NodeId from, const PreCommit& m) {
  const auto it = branches_.find(m.id);
  const auto ended = ended_.find(m.id);
  if (it != branches_.end() && it->second.prepared && !it->second.promised) {
    it->second.promised = true;
    log_write(step, Promised{m.id});
  }
  if ((it != branches_.end() && it->second.promised) || (ended != ended_.end() && ended->second))
    tell(step, from, PreCommitted{m.id});
}

void Database::take(Step& step, core::NodeId from, const PreCommitted& m) {
  const auto it = running_.find(m.id);
  if (it == running_.end() || !it->second.proposed || it->second.awaited.erase(from) == 0) return;
  if (it->second.awaited.empty()) commit_all(step, m.id);
}

// They are asked in rounds, until what they have said in one allows a decision.
void Database::ask_others(Step& step, Id id) {
  Branch& branch = branches_.at(id);
  const auto say = [&](Standing standing) {
    return static_cast<std::size_t>(
        std::count_if(branch.standings.begin(), branch.standings.end(), [&](const auto& one) { return one.second == standing; }));
  };
  if (say(Standing::precommitted) > 0 && branch.standing() == Standing::prepared) take(step, roster_.self, PreCommit{id});
  std::optional<bool> commit;
  if (say(Standing::committed) + say(Standing::aborted) > 0) commit = say(Standing::committed) > 0;
  // After a restart silence means nothing: the silent may have decided meanwhile. Only if all have restarted undecided, none has.
  else if (branch.recovering)
    commit = say(Standing::recovering) + 1 == branch.participants.size() ? std::optional(false) : std::nullopt;
  // One that has only just been promised the commit first passes that on, so that the others decide alike if it crashes.
  else if (branch.asked_as == branch.standing()) commit = branch.promised;
  if (commit) {
    step.log(name_of(id) + ": the coordinator is silent, and those who are left " + (*commit ? "commit" : "abort"));
    return conclude(step, id, *commit);
  }
  branch.asked_as = branch.standing();
  branch.standings.clear();
  for (const core::NodeId other : branch.participants) {
    if (other == roster_.self) continue;
    if (branch.asked_as == Standing::precommitted) step.send(other, PreCommit{id});
    step.send(other, AskStanding{id});
  }
}

void Database::conclude(Step& step, Id id, bool commit) {
  finish_branch(step, id, commit);
  const auto led = promising_.extract(id);
  if (!led) return;
  // It was the coordinator before it crashed, and its client is still waiting.
  const Answered& last = led.mapped().answered;
  const Decided decided{id, commit, roster_.self, led.mapped().participants, last};
  log_write(step, decided);
  decided_[id] = decided;
  TransactionReply reply{last.session, last.serial, Ending::aborted, {}, "its coordinator has crashed", life_};
  if (commit) reply.ending = Ending::committed, reply.seen = last.seen, reply.why.clear();
  if (sessions_.serial(last.session) == last.serial) sessions_.remember(last.session, last.serial, reply);
  announce_decision(step, decided);
}

void Database::take(Step& step, core::NodeId from, const AskStanding& m) {
  const auto it = branches_.find(m.id);
  // The outcome may have been forgotten. Better to leave the other node in doubt than to have it abort a commit.
  if (it == branches_.end() && ended_.size() == Durable::kRemembered && m.id < ended_.begin()->first) return;
  Standing standing = Standing::aborted;
  if (it != branches_.end() && it->second.prepared) standing = it->second.standing();
  else if (it != branches_.end()) drop_branch(step, m.id);  // It has not voted, and will not vote yes any more.
  else if (const auto ended = ended_.find(m.id); ended != ended_.end() && ended->second) standing = Standing::committed;
  step.send(from, TellStanding{m.id, standing});
}

void Database::take(Step&, core::NodeId from, const TellStanding& m) {
  const auto it = branches_.find(m.id);
  if (it == branches_.end() || it->second.participants.count(from) == 0) return;
  Branch& branch = it->second;
  if (m.standing == Standing::undecided) branch.asked = 0, branch.asked_as.reset(), branch.standings.clear();
  else branch.standings[from] = m.standing;
}

}  // namespace transactions
