// The replicated coordinator: commit decisions are kept in a log that all databases replicate with
// Raft or Paxos. The first decision logged for a transaction wins. So one crashed database blocks
// nothing for long, as long as a majority is up.
#include "mechanisms/transactions/database/database.h"

namespace transactions {

// The setting was switched on while the database was running.
void Database::join_decision_log(Step& step) {
  if (agreed_.find(0) == nullptr) agreed_.add(step, 0, {roster_, settings_.log, {}});
  else
    agreed_.with_part(
        step, 0, [&](consensus::AnyServer& server) { server.on_settings(step, settings_.log); });
  record_restart(step);
}

void Database::record_restart(Step& step) {
  if (recorded_ || !replicates_decisions()) return;
  propose(step, SaveCoordinatorRestart{.coordinator = roster_.self, .below = first_id_});
  step.set_timer(TimerKind::record, settings_.resend);
}

void Database::on_part(Step& step, DecisionLog&, std::uint64_t) {
  outcomes_.clear();
  drain_local_messages(step);
}

// May be lost or duplicated.
void Database::propose(Step& step, const core::Packed& decision) {
  consensus::AnyServer* const server = agreed_.find(0);
  if (server == nullptr) return;
  consensus::ProposeResult taken;
  agreed_.with_part(step, 0, [&](consensus::AnyServer& any_server) {
    taken = any_server.propose(step, decision);
  });
  if (!taken && taken.instead != core::kNobody && taken.instead != roster_.self)
    step.send(taken.instead, Propose{decision});
}

void Database::handle(Step& step, core::NodeId from, const Propose& m) {
  const bool handled = Commands::find(m.decision.type(), []<class C>(std::type_identity<C>) {});
  if (!handled || from == roster_.self) return;
  consensus::AnyServer* const server = agreed_.find(0);
  // Not passed on again: two that take each other for the leader would never end.
  if (server != nullptr)
    agreed_.with_part(
        step, 0, [&](consensus::AnyServer& any_server) { any_server.propose(step, m.decision); });
}

// Until the record has an answer.
void Database::propose_commit(Step& step, TransactionId id) {
  const auto it = running_.find(id);
  if (it == running_.end() || !it->second.voting || !it->second.awaited.empty()) return;
  ActiveTransaction& t = it->second;
  t.proposed = true;
  step.cancel_timer(TimerKind::patience, id);
  step.set_timer(TimerKind::resend, id, settings_.resend);
  SaveDecision commit{.id = id,
                      .commit = true,
                      .coordinator = roster_.self,
                      .participants = {},
                      .answered = {t.session, t.serial, t.seen}};
  for (const auto& [place, accesses] : t.places) commit.participants.insert(place);
  propose(step, commit);
}

void Database::propose_abort(Step& step, TransactionId id, core::NodeId participant) {
  const auto branch = branches_.find(id);
  const core::NodeId coordinator =
      branch == branches_.end() ? roster_.self : branch->second.coordinator;
  propose(step, SaveDecision{.id = id,
                             .commit = false,
                             .coordinator = coordinator,
                             .participants = {participant},
                             .answered = {}});
}

void Database::apply_decisions(Step& step) {
  consensus::AnyServer* const server = agreed_.find(0);
  if (server == nullptr) return;
  for (auto news = server->drain_notifications(); !news.empty();
       news = server->drain_notifications())
    for (const consensus::Notification& notification : news) try {
        if (const auto* const decided = std::get_if<consensus::DecidedCommand>(&notification)) {
          if (const auto decision = decided->command.as<SaveDecision>())
            on_decided(step, *decision);
          if (const auto ended = decided->command.as<DeleteDecision>()) on_ended(step, ended->id);
          if (const auto restarted = decided->command.as<SaveCoordinatorRestart>())
            on_restarted(*restarted);
        }
        if (const auto* const restored = std::get_if<consensus::RestoredSnapshot>(&notification)) {
          const auto record = core::decode<DecisionLogState>(restored->state);
          record_ = {};
          for (const auto& [id, decision] : record.decided) on_decided(step, decision);
          for (const auto& [coordinator, below] : record.restarted)
            on_restarted({coordinator, below});
        }
      } catch (const core::Malformed& error) {
        // Raft has stored it already, so the step must not be abandoned.
        step.refuse(std::string("skips an unreadable decision: ") + error.what());
      }
  if (server->wants_snapshot(step))
    agreed_.with_part(step, 0, [&](consensus::AnyServer& any_server) {
      any_server.compact(step, core::encode(record_));
    });
}

void Database::on_decided(Step& step, const SaveDecision& proposed) {
  if (proposed.coordinator == core::kNobody || proposed.participants.contains(core::kNobody))
    core::throw_malformed("it names node 0");
  const auto [it, first] = record_.decided.emplace(proposed.id, proposed);
  if (!first) return;
  if (const auto restarted = record_.restarted.find(proposed.coordinator);
      restarted != record_.restarted.end())
    it->second.commit = proposed.commit && proposed.id >= restarted->second;
  const SaveDecision decided = it->second;
  const TransactionId id = decided.id;
  if (branches_.count(id) > 0 && branches_.at(id).prepared) {
    finish_branch(step, id, decided.commit);
    send_to(step, decided.coordinator, Acknowledge{id});
  }
  if (decided.coordinator != roster_.self) return;
  if (auto t = running_.extract(id); t && decided.commit) {
    append_to_wal(step, decided.answered);
    reply_to_client(step, t.mapped(),
                    {t.mapped().session, t.mapped().serial, TransactionStatus::committed,
                     t.mapped().seen, "", 0});
  } else if (t) {
    t.mapped().proposed = false;
    running_.insert(std::move(t));
    abort_transaction(step, id, "another database timed out waiting for it");
  } else if (const StoredReply& last = decided.answered;
             decided.commit && sessions_.last_serial(last.session) < last.serial &&
             !sessions_.may_be_evicted(last.session)) {
    // It was decided when this database was down.
    append_to_wal(step, last);
    sessions_.record_reply(last.session, last.serial, make_reply(last));
  }
  decided_[id] = decided;
  // They read the same record. Those that have not acknowledged by then are told; after a restart,
  // the next entry may show that all have.
  step.set_timer(TimerKind::resend, id, settings_.resend);
}

void Database::on_restarted(const SaveCoordinatorRestart& restarted) {
  TransactionId& below = record_.restarted[restarted.coordinator];
  below = std::max(below, restarted.below);
  recorded_ = recorded_ || (restarted.coordinator == roster_.self && restarted.below == first_id_);
}

void Database::on_ended(Step& step, TransactionId id) {
  record_.decided.erase(id);
  if (decided_.erase(id) > 0) step.cancel_timer(TimerKind::resend, id);
}

}  // namespace transactions
