#include "mechanisms/transactions/database/database.h"

#include "mechanisms/core/fingerprint.h"
#include "mechanisms/core/text.h"

namespace transactions {

std::int64_t parse_balance(const std::string& text) {
  std::int64_t value = 0;
  core::parse(text, value);
  return value;
}

namespace {

// With locking, reads see the latest committed value: any writer has to wait.
Isolation mvcc_isolation(const Settings& settings) {
  return settings.control == ConcurrencyControl::locking
             ? std::min(settings.isolation, Isolation::read_committed)
             : settings.isolation;
}

}  // namespace

core::NodeId database_for_key(const std::string& key, const std::vector<core::NodeId>& databases) {
  // a1, a2, a3, .. are assigned round robin, so that users can tell where an account is.
  const auto digits = key.find_last_not_of("0123456789") + 1;
  std::uint64_t which = 0;
  if (digits == key.size() || !core::parse(std::string_view(key).substr(digits), which))
    which = core::fingerprint(0, key);
  else which += databases.size() - 1;
  return databases[which % databases.size()];
}

core::NodeId home_shard(const std::vector<Access>& accesses,
                        const std::vector<core::NodeId>& databases) {
  for (const Access& access : accesses)
    if (!access.is_application_step()) return database_for_key(access.key, databases);
  return databases.front();
}

Database::Database(const core::Roster& roster, const Settings& settings, Durable durable)
    : roster_(roster),
      settings_(settings),
      data_(mvcc_isolation(settings), settings.flaws.mvcc),
      locks_(settings.fair_queues),
      reserved_(durable.reserved) {
  data_.set_initial_data(roster.initial_data);
  const auto initial = std::to_string(settings.balance);
  for (std::uint32_t i = 1; i <= settings.accounts; ++i) {
    const std::string key = "a" + std::to_string(i);
    if (database_for_key(key, roster.peers) != roster.self) continue;
    first_sum_ += settings.balance;
    if (durable.data.count(key) == 0) data_.put_version(key, {0, initial, 0});
  }
  for (const auto& [key, version] : durable.data) data_.put_version(key, version);
  change_ = durable.ledger.change;
  sessions_ = durable.sessions.table;
  for (const auto& [key, versions] : data_.store().keys())
    if (is_account(key)) sum_ += parse_balance(versions.back().value);
  collecting_ = durable.collecting;
  decided_ = durable.decided;
  promising_ = durable.promising;
  ended_ = durable.outcomes;
  // Only the other databases know the outcome of these.
  for (const auto& [id, entry] : promising_)
    sessions_.record_reply(entry.answered.session, entry.answered.serial, std::nullopt);
  for (const auto& [id, prepared] : durable.prepared) restore_prepared(prepared);
  for (const TransactionId id : durable.promised)
    if (const auto it = branches_.find(id); it != branches_.end()) it->second.promised = true;
  if (replicates_decisions())
    agreed_.add_recovered(0, {roster, settings.log, durable.decisions.take(0)});
}

void Database::start(Step& step) {
  agreed_.start(step);
  first_id_ = last_id_ = reserved_;
  reserve_ids(step, reserved_);
  life_ = reserved_;
  for (const auto& [id, branch] : branches_)
    step.set_timer(TimerKind::inquire, id, core::Duration(0));
  // It may or may not have voted, but no decision was sent, so it can still be aborted.
  for (const auto& [id, begun] : std::exchange(collecting_, {})) {
    // With three phases the others may have committed it since.
    if (promising_.contains(id)) continue;
    const SaveDecision abort{.id = id,
                             .commit = false,
                             .coordinator = roster_.self,
                             .participants = begun.participants,
                             .answered = {}};
    append_to_wal(step, abort);
    decided_[id] = abort;
  }
  for (const auto& [id, decided] : decided_) announce_decision(step, decided);
  step.set_timer(TimerKind::collect, settings_.gc_interval);
  if (replicates_decisions()) step.set_timer(TimerKind::record, core::Duration(0));
  drain_local_messages(step);
}

void Database::on_settings(Step& step, const Settings& settings) {
  // The number of accounts was fixed when the database was created.
  const auto accounts = settings_.accounts, balance = settings_.balance;
  const bool kept_sum = preserves_total();
  const bool other_rules =
      settings.control != settings_.control || settings.isolation != settings_.isolation;
  settings_ = settings;
  settings_.accounts = accounts;
  settings_.balance = balance;
  data_.set(mvcc_isolation(settings), settings.flaws.mvcc);
  locks_.set_fair(settings.fair_queues);
  // Money lost or created under read-committed stays that way. From now on the sum is preserved.
  if (preserves_total() && !kept_sum) {
    change_ = sum_ - first_sum_;
    append_to_wal(step, AccountTotals{.change = change_, .last = data_.last_commit_timestamp()});
  }
  std::vector<TransactionId> running;
  for (const auto& [id, branch] : branches_) running.push_back(id);
  // Neither the old rules nor the new ones would isolate them, and those already waiting may be
  // deadlocked.
  for (const TransactionId id : running)
    if (other_rules) abort_branch(step, id, "the isolation was changed while it ran");
    else if (const auto it = branches_.find(id); it != branches_.end() && it->second.waiting)
      on_lock_wait(step, id);
  step.set_timer(TimerKind::collect, settings_.gc_interval);
  if (replicates_decisions()) join_decision_log(step);
  drain_local_messages(step);
}

void Database::on_timer(Step& step, core::Timer<TimerKind> timer) {
  outcomes_.clear();
  switch (timer.kind) {
    case TimerKind::step:
      run_next_access(step, timer.key);
      break;
    case TimerKind::patience:
      abort_transaction(step, timer.key, "it made no progress");
      break;
    case TimerKind::orphan:
      if (const auto it = branches_.find(timer.key); it != branches_.end() && !it->second.prepared)
        abort_branch(step, timer.key, "its coordinator was silent");
      break;
    case TimerKind::inquire:
      ask_for_outcome(step, timer.key);
      break;
    case TimerKind::resend:
      if (const auto it = decided_.find(timer.key); it != decided_.end())
        announce_decision(step, it->second);
      else
        replicates_decisions() ? propose_commit(step, timer.key)
                               : resend_precommit(step, timer.key);
      break;
    case TimerKind::collect:
      data_.collect_garbage();
      step.set_timer(TimerKind::collect, settings_.gc_interval);
      break;
    case TimerKind::probe:
      start_deadlock_probe(step, timer.key);
      break;
    case TimerKind::record:
      record_restart(step);
      break;
  }
  drain_local_messages(step);
}

template <class M>
void Database::handle_message(Step& step, core::NodeId from, const M& message) {
  outcomes_.clear();
  handle(step, from, message);
  drain_local_messages(step);
}
void Database::on_message(Step& step, core::NodeId from, const TransactionRequest& m) {
  handle_message(step, from, m);
}
void Database::on_message(Step& step, core::NodeId from, const AccessReply& m) {
  handle_message(step, from, m);
}
void Database::on_message(Step& step, core::NodeId from, const Vote& m) {
  handle_message(step, from, m);
}
void Database::on_message(Step& step, core::NodeId from, const Acknowledge& m) {
  handle_message(step, from, m);
}
void Database::on_message(Step& step, core::NodeId from, const Inquire& m) {
  handle_message(step, from, m);
}
void Database::on_message(Step& step, core::NodeId from, const Propose& m) {
  handle_message(step, from, m);
}
void Database::on_message(Step& step, core::NodeId from, const AccessRequest& m) {
  handle_message(step, from, m);
}
void Database::on_message(Step& step, core::NodeId from, const Prepare& m) {
  if (m.participants.contains(core::kNobody)) core::throw_malformed("it names node 0");
  handle_message(step, from, m);
}
void Database::on_message(Step& step, core::NodeId from, const Decision& m) {
  handle_message(step, from, m);
}
void Database::on_message(Step& step, core::NodeId from, const Probe& m) {
  handle_message(step, from, m);
}

void Database::on_message(Step& step, core::NodeId from, const PreCommit& m) {
  handle_message(step, from, m);
}
void Database::on_message(Step& step, core::NodeId from, const PreCommitted& m) {
  handle_message(step, from, m);
}
void Database::on_message(Step& step, core::NodeId from, const StateRequest& m) {
  handle_message(step, from, m);
}
void Database::on_message(Step& step, core::NodeId from, const StateReply& m) {
  handle_message(step, from, m);
}

void Database::drain_local_messages(Step& step) {
  apply_decisions(step);
  while (!local_messages_.empty()) {
    const auto messages = std::exchange(local_messages_, {});
    for (const core::Packed& packed : messages)
      Messages::find(packed.type(), [&]<class M>(std::type_identity<M>) {
        handle(step, roster_.self, *packed.as<M>());
      });
    apply_decisions(step);
  }
  std::size_t in_doubt = 0;
  for (const auto& [id, branch] : branches_) in_doubt += branch.prepared ? 1 : 0;
  step.gauge(metrics::kWaiting, static_cast<double>(locks_.waiting_count()));
  step.gauge(metrics::kInDoubt, static_cast<double>(in_doubt));
  step.gauge(metrics::kVersions, static_cast<double>(data_.store().version_count()));
  step.gauge(metrics::kAccounts, static_cast<double>(sum_));
}

// Increases with time, across databases too, so that the oldest transaction really has waited
// longest.
TransactionId Database::new_id(Step& step) {
  constexpr TransactionId kDatabases = 1024;
  const auto micros = static_cast<TransactionId>(
      std::max<core::Duration>(step.now - core::kStart, core::Duration(0)).count() / 1000);
  last_id_ = std::max(micros, last_id_ / kDatabases + 1) * kDatabases + roster_.self % kDatabases;
  if (last_id_ >= reserved_) reserve_ids(step, last_id_);
  return last_id_;
}

void Database::reserve_ids(Step& step, TransactionId beyond) {
  constexpr TransactionId kBlock = TransactionId{10'000'000} << 10;  // Ten seconds' worth.
  reserved_ = beyond + kBlock;
  step.persist(ReserveIds{reserved_});
}

TransactionInsides Database::make_insides(TransactionId id, const ActiveTransaction& t) const {
  TransactionInsides shown{name_of(id), roster_.names.of(t.client), {}, {}};
  for (const AccessResult& access_result : t.seen) {
    StepInsides step{format_accesses({access_result.access}), access_result.rows};
    if (access_result.there && access_result.access.does != Op::change)
      step.found.push_back(
          {access_result.access.key, access_result.value.substr(0, 40), access_result.writer});
    shown.steps.push_back(std::move(step));
  }
  for (const TransactionId other : locks_.waits_for(id)) shown.waits_for.push_back(name_of(other));
  return shown;
}

namespace {

// The last commits, and the snapshots among them: no version after the oldest one can be collected.
core::LogOverview make_snapshot_strip(const Mvcc& data) {
  constexpr Timestamp kCommits = 50;
  constexpr std::size_t kReaders = 3;
  core::LogOverview strip{
      "snapshots",
      data.last_commit_timestamp() - std::min(data.last_commit_timestamp(), kCommits),
      data.last_commit_timestamp(),
      data.last_commit_timestamp(),
      {}};
  for (const auto& [id, snapshot] : data.snapshots()) {
    strip.start = std::min(strip.start, snapshot);
    if (strip.cursors.size() < kReaders)
      strip.cursors.push_back({LockTable::name_of(id), snapshot});
  }
  return strip;
}

}  // namespace

std::vector<core::CommitState> Database::commit_states() const {
  using enum core::CommitStage;
  constexpr std::size_t kShown = 6;
  std::vector<core::CommitState> shown = last_ended_;
  for (const auto& [id, branch] : branches_) {
    if (shown.size() == kShown) break;
    const bool coordinates = branch.coordinator == roster_.self;
    if (coordinates && !branch.prepared) continue;  // It may never leave this database.
    const core::CommitStage stage = branch.prepared && !coordinates ? in_doubt : running;
    shown.push_back({.id = id,
                     .coordinator = branch.coordinator,
                     .stage = branch.promised ? precommitted : stage});
  }
  return shown;
}

Insides Database::insides() const {
  constexpr std::size_t kTransactionsShown = 8;
  Insides shown;
  shown.work = worker_stats();
  for (const auto& [id, branch] : branches_) shown.in_doubt += branch.prepared ? 1 : 0;
  shown.versions = data_.store().version_count();
  shown.accounts_sum = sum_;
  shown.commits = commit_states();
  locks_.add_to_picture(shown.locks, shown.waits);
  shown.index = data_.store().index().picture();
  if (settings_.control == ConcurrencyControl::mvcc) {
    shown.chains = data_.store().version_chains();
    shown.snapshots = {make_snapshot_strip(data_)};
  }
  for (const auto& [id, t] : running_) {
    if (shown.transactions.size() == kTransactionsShown) break;
    shown.transactions.push_back(make_insides(id, t));
  }
  constexpr std::size_t kKeysShown = 12;
  for (const auto& [key, versions] : data_.store().keys()) {
    if (shown.keys.size() == kKeysShown) break;
    shown.keys.push_back({key, versions.back().value.substr(0, 40), versions.size()});
  }
  return shown;
}

}  // namespace transactions
