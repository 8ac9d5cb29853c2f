#include "mechanisms/transactions/database/database.h"

#include "mechanisms/core/fingerprint.h"
#include "mechanisms/core/text.h"

namespace transactions {

std::int64_t number(const std::string& text) {
  std::int64_t value = 0;
  core::parse(text, value);
  return value;
}

namespace {

// With locking, reads see the latest committed value: any writer has to wait.
Isolation of_versions(const Settings& settings) {
  return settings.control == Control::locking ? std::min(settings.isolation, Isolation::read_committed) : settings.isolation;
}

}  // namespace

core::NodeId place_of(const std::string& key, const std::vector<core::NodeId>& databases) {
  // a1, a2, a3, .. are assigned round robin, so that users can tell where an account is.
  const auto digits = key.find_last_not_of("0123456789") + 1;
  std::uint64_t which = 0;
  if (digits == key.size() || !core::parse(std::string_view(key).substr(digits), which)) which = core::fingerprint(0, key);
  else which += databases.size() - 1;
  return databases[which % databases.size()];
}

core::NodeId home_of(const std::vector<Access>& accesses, const std::vector<core::NodeId>& databases) {
  for (const Access& one : accesses)
    if (!one.of_application()) return place_of(one.key, databases);
  return databases.front();
}

Database::Database(const core::Roster& roster, const Settings& settings, Durable durable)
    : roster_(roster),
      settings_(settings),
      data_(of_versions(settings), settings.flaws.mvcc),
      locks_(settings.fair_queues),
      reserved_(durable.reserved) {
  const auto initial = std::to_string(settings.balance);
  for (std::uint32_t i = 1; i <= settings.accounts; ++i) {
    const std::string key = "a" + std::to_string(i);
    if (place_of(key, roster.peers) != roster.self) continue;
    first_sum_ += settings.balance;
    if (durable.data.count(key) == 0) data_.put_version(key, {0, initial, 0});
  }
  for (const auto& [key, version] : durable.data) data_.put_version(key, version);
  change_ = durable.ledger.change;
  sessions_ = durable.sessions.table;
  for (const auto& [key, versions] : data_.store().keys())
    if (is_account(key)) sum_ += number(versions.back().value);
  collecting_ = durable.collecting;
  decided_ = durable.decided;
  promising_ = durable.promising, ended_ = durable.outcomes;
  // Only the other databases know the outcome of these.
  for (const auto& [id, one] : promising_) sessions_.remember(one.answered.session, one.answered.serial, std::nullopt);
  for (const auto& [id, prepared] : durable.prepared) restore(prepared);
  for (const Id id : durable.promised)
    if (const auto it = branches_.find(id); it != branches_.end()) it->second.promised = true;
  if (replicated()) agreed_.put(0, {roster, settings.log, durable.decisions.take(0)});
}

void Database::start(Step& step) {
  agreed_.start(step);
  first_id_ = last_id_ = reserved_;
  reserve(step, reserved_);
  life_ = reserved_;
  for (const auto& [id, branch] : branches_) step.set_timer(Alarm::inquire, id, core::Duration(0));
  // It may or may not have voted, but no decision was sent, so it can still be aborted.
  for (const auto& [id, begun] : std::exchange(collecting_, {})) {
    if (promising_.contains(id)) continue;  // With three phases the others may have committed it since.
    const Decided abort{id, false, roster_.self, begun.participants, {}};
    log_write(step, abort);
    decided_[id] = abort;
  }
  for (const auto& [id, decided] : decided_) announce_decision(step, decided);
  step.set_timer(Alarm::collect, settings_.collect);
  if (replicated()) step.set_timer(Alarm::record, core::Duration(0));
  settle(step);
}

void Database::on_settings(Step& step, const Settings& settings) {
  // The number of accounts was fixed when the database was created.
  const auto accounts = settings_.accounts, balance = settings_.balance;
  const bool kept_sum = keeps_sum();
  const bool other_rules = settings.control != settings_.control || settings.isolation != settings_.isolation;
  settings_ = settings;
  settings_.accounts = accounts, settings_.balance = balance;
  data_.set(of_versions(settings), settings.flaws.mvcc);
  locks_.set_fair(settings.fair_queues);
  // Money lost or created under read-committed stays that way. From now on the sum is preserved.
  if (keeps_sum() && !kept_sum) {
    change_ = sum_ - first_sum_;
    log_write(step, Ledger{change_, data_.last()});
  }
  std::vector<Id> running;
  for (const auto& [id, branch] : branches_) running.push_back(id);
  // Neither the old rules nor the new ones would isolate them, and those already waiting may be deadlocked.
  for (const Id id : running)
    if (other_rules) abort_branch(step, id, "the isolation was changed while it ran");
    else if (const auto it = branches_.find(id); it != branches_.end() && it->second.waiting) wait(step, id);
  step.set_timer(Alarm::collect, settings_.collect);
  if (replicated()) join_decisions(step);
  settle(step);
}

void Database::on_timer(Step& step, core::Timer<Alarm> timer) {
  outcomes_.clear();
  switch (timer.kind) {
    case Alarm::step:
      advance(step, timer.key);
      break;
    case Alarm::patience:
      give_up(step, timer.key, "it made no progress");
      break;
    case Alarm::orphan:
      if (const auto it = branches_.find(timer.key); it != branches_.end() && !it->second.prepared)
        abort_branch(step, timer.key, "its coordinator was silent");
      break;
    case Alarm::inquire:
      inquire(step, timer.key);
      break;
    case Alarm::resend:
      if (const auto it = decided_.find(timer.key); it != decided_.end()) announce_decision(step, it->second);
      else replicated() ? propose_commit(step, timer.key) : promise_again(step, timer.key);
      break;
    case Alarm::collect:
      data_.collect();
      step.set_timer(Alarm::collect, settings_.collect);
      break;
    case Alarm::probe:
      start_probe(step, timer.key);
      break;
    case Alarm::record:
      record_restart(step);
      break;
  }
  settle(step);
}

template <class M>
void Database::hear(Step& step, core::NodeId from, const M& message) {
  outcomes_.clear();
  take(step, from, message);
  settle(step);
}
void Database::on_message(Step& step, core::NodeId from, const TransactionRequest& m) { hear(step, from, m); }
void Database::on_message(Step& step, core::NodeId from, const Operated& m) { hear(step, from, m); }
void Database::on_message(Step& step, core::NodeId from, const Vote& m) { hear(step, from, m); }
void Database::on_message(Step& step, core::NodeId from, const Acknowledge& m) { hear(step, from, m); }
void Database::on_message(Step& step, core::NodeId from, const Inquire& m) { hear(step, from, m); }
void Database::on_message(Step& step, core::NodeId from, const Propose& m) { hear(step, from, m); }
void Database::on_message(Step& step, core::NodeId from, const Operate& m) { hear(step, from, m); }
void Database::on_message(Step& step, core::NodeId from, const Prepare& m) {
  if (m.participants.contains(core::kNobody)) core::malformed("it names node 0");
  hear(step, from, m);
}
void Database::on_message(Step& step, core::NodeId from, const Decision& m) { hear(step, from, m); }
void Database::on_message(Step& step, core::NodeId from, const Probe& m) { hear(step, from, m); }

void Database::on_message(Step& step, core::NodeId from, const PreCommit& m) { hear(step, from, m); }
void Database::on_message(Step& step, core::NodeId from, const PreCommitted& m) { hear(step, from, m); }
void Database::on_message(Step& step, core::NodeId from, const AskStanding& m) { hear(step, from, m); }
void Database::on_message(Step& step, core::NodeId from, const TellStanding& m) { hear(step, from, m); }

void Database::settle(Step& step) {
  hear_decisions(step);
  while (!own_.empty()) {
    const auto told = std::exchange(own_, {});
    for (const core::Packed& one : told)
      Messages::find(one.type(), [&]<class M>(std::type_identity<M>) { take(step, roster_.self, *one.as<M>()); });
    hear_decisions(step);
  }
  std::size_t in_doubt = 0;
  for (const auto& [id, branch] : branches_) in_doubt += branch.prepared ? 1 : 0;
  step.gauge(metrics::kWaiting, static_cast<double>(locks_.waiting()));
  step.gauge(metrics::kInDoubt, static_cast<double>(in_doubt));
  step.gauge(metrics::kVersions, static_cast<double>(data_.store().versions()));
  step.gauge(metrics::kAccounts, static_cast<double>(sum_));
}

// Increases with time, across databases too, so that the oldest transaction really has waited longest.
Id Database::new_id(Step& step) {
  constexpr Id kDatabases = 1024;
  const auto micros = static_cast<Id>(std::max<core::Duration>(step.now - core::kStart, core::Duration(0)).count() / 1000);
  last_id_ = std::max(micros, last_id_ / kDatabases + 1) * kDatabases + roster_.self % kDatabases;
  if (last_id_ >= reserved_) reserve(step, last_id_);
  return last_id_;
}

void Database::reserve(Step& step, Id beyond) {
  constexpr Id kBlock = Id{10'000'000} << 10;  // Ten seconds' worth.
  reserved_ = beyond + kBlock;
  step.persist(Reserve{reserved_});
}

TransactionInsides Database::insides_of(Id id, const Running& t) const {
  TransactionInsides shown{name_of(id), roster_.names.of(t.client), {}, {}};
  for (const Seen& one : t.seen) {
    StepInsides step{in_words({one.access}), one.rows};
    if (one.there && one.access.does != Does::change) step.found.push_back({one.access.key, one.value.substr(0, 40), one.writer});
    shown.steps.push_back(std::move(step));
  }
  for (const Id other : locks_.waits_for(id)) shown.waits_for.push_back(name_of(other));
  return shown;
}

namespace {

// The last commits, and the snapshots among them: no version after the oldest one can be collected.
core::Strip snapshots_of(const Mvcc& data) {
  constexpr Timestamp kCommits = 50;
  constexpr std::size_t kReaders = 3;
  core::Strip strip{"snapshots", data.last() - std::min(data.last(), kCommits), data.last(), data.last(), {}};
  for (const auto& [id, snapshot] : data.snapshots()) {
    strip.start = std::min(strip.start, snapshot);
    if (strip.cursors.size() < kReaders) strip.cursors.push_back({LockTable::name_of(id), snapshot});
  }
  return strip;
}

}  // namespace

Insides Database::insides() const {
  constexpr std::size_t kTransactionsShown = 8;
  Insides shown;
  shown.work.busy = static_cast<std::uint32_t>(branches_.size() - locks_.waiting());
  shown.work.count = std::max<std::uint32_t>(shown.work.busy, 1);
  shown.work.queued = static_cast<std::uint32_t>(locks_.waiting());
  shown.work.room = std::max<std::uint32_t>(shown.work.queued, 10);
  for (const auto& [id, branch] : branches_) shown.in_doubt += branch.prepared ? 1 : 0;
  shown.versions = data_.store().versions();
  shown.accounts_sum = sum_;
  locks_.show(shown.locks, shown.waits);
  shown.index = data_.store().index().picture();
  if (settings_.control == Control::mvcc) shown.chains = data_.store().chains(), shown.snapshots = {snapshots_of(data_)};
  for (const auto& [id, t] : running_) {
    if (shown.transactions.size() == kTransactionsShown) break;
    shown.transactions.push_back(insides_of(id, t));
  }
  constexpr std::size_t kKeysShown = 12;
  for (const auto& [key, versions] : data_.store().keys()) {
    if (shown.keys.size() == kKeysShown) break;
    shown.keys.push_back({key, versions.back().value.substr(0, 40), versions.size()});
  }
  return shown;
}

}  // namespace transactions
