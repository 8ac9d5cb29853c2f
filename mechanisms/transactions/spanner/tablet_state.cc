#include "mechanisms/transactions/spanner/tablet_state.h"

#include <algorithm>

#include "mechanisms/core/text.h"
#include "mechanisms/partitioning/point.h"

namespace spanner {
namespace {

struct TabletSnapshot {
  std::map<std::string, std::vector<transactions::Version>> keys;
  std::map<TransactionId, PrepareCommand> prepared;
  std::map<TransactionId, Decision> outcomes;
  clients::SessionTable<CachedReply> answers;
  TakeLease lease;
  Timestamp newest{};
  consensus::Shape shape;
  std::map<TransactionId, std::int64_t> deposits;
  Timestamp horizon{};
  TransactionId forgotten{};
  std::int64_t deposited{};
  FIELDS(TabletSnapshot, keys, prepared, outcomes, answers, lease, newest, shape, deposits, horizon,
         forgotten, deposited)
};

}  // namespace

bool is_account(const std::string& key) {
  return key.size() > 1 && key[0] == 'a' &&
         key.find_first_not_of("0123456789", 1) == std::string::npos;
}

std::int64_t parse_balance(const std::string& text) {
  std::int64_t value = 0;
  core::parse(text, value);
  return value;
}

void TabletState::install(const Writes& writes, std::uint64_t writer, Timestamp at) {
  for (const auto& [key, value] : writes) versions_.write(key, {at, value, writer});
  installed_.push_back({.writes = writes, .at = at});
  newest_ = std::max(newest_, at);
}

void TabletState::apply(const PrepareCommand& command) {
  if (outcomes_.count(command.id) == 0) prepared_.emplace(command.id, command);
  newest_ = std::max(newest_, command.at);
}

void TabletState::apply(const DecideCommand& command) {
  Outcome outcome = command.outcome;
  const bool answers = command.session != 0;
  const bool again = answers && (answers_.last_serial(command.session) >= command.answer.serial ||
                                 answers_.may_be_evicted(command.session));
  if (again) outcome.commit = false;
  // The leader may have proposed a second decision already. No Collect before it in the log reaches
  // the end of the lease.
  const std::size_t known = outcomes_.size();
  outcomes_.try_emplace(outcomes_.end(), command.id,
                        Decision{.outcome = outcome, .until = std::max(outcome.at, lease_.until)});
  if (outcomes_.size() == known) return;
  // A late request about a forgotten transaction has lost its locks, so it is aborted. No range is
  // left to act on that.
  if (outcome.commit || command.id > forgotten_)
    recent_outcomes_[decisions_++ % kRemembered] = {command.id, outcome.commit};
  if (outcome.commit) {
    install(command.writes, command.writer, outcome.at);
    installed_.back().outbox = command.outbox;
  }
  if (answers && !again)
    answers_.record_reply(command.session, command.answer.serial, command.answer);
  // After a merge the coordinator may also be a participant.
  apply(ResolveCommand{.id = command.id, .outcome = outcome});
}

void TabletState::apply(const ResolveCommand& command) {
  const auto done = prepared_.extract(command.id);
  if (done) recent_outcomes_[decisions_++ % kRemembered] = {command.id, command.outcome.commit};
  if (done && command.outcome.commit)
    install(done.mapped().writes, done.mapped().writer, command.outcome.at);
}

void TabletState::apply(const ReleaseLease& command) {
  lease_ = {};
  newest_ = std::max(newest_, command.last);
}

void TabletState::apply(const CollectGarbage& command) {
  horizon_ = std::max(horizon_, command.horizon);
  versions_.collect_garbage(horizon_);
  std::erase_if(outcomes_, [&](const auto& item) {
    const auto& [id, decision] = item;
    if (decision.until >= std::min(command.horizon, command.complete)) return false;
    forgotten_ = std::max(forgotten_, id);
    if (const auto deposit = deposits_.extract(id); deposit && decision.outcome.commit)
      __builtin_add_overflow(deposited_, deposit.mapped(), &deposited_);
    return true;
  });
}

// Both parts keep all decisions and answers: a participant or a client that asks again may come to
// either.
TabletState TabletState::split_off(const std::string& at) {
  TabletState right(shape_.split(at));
  const transactions::VersionStore old_versions = std::exchange(versions_, {});
  for (const auto& [key, versions] : old_versions.keys())
    for (const auto& version : versions)
      (shape_.serves_key(key) ? versions_ : right.versions_).write(key, version);
  right.outcomes_ = outcomes_;
  right.forgotten_ = forgotten_;
  right.answers_ = answers_;
  right.newest_ = newest_;
  right.horizon_ = horizon_;
  return right;
}

void TabletState::absorb(consensus::RangeId id, const TabletState& right) {
  shape_.absorb(id, right.shape_);
  for (const auto& [key, versions] : right.versions_.keys())
    for (const auto& version : versions) versions_.write(key, version);
  outcomes_.insert(right.outcomes_.begin(), right.outcomes_.end());
  deposits_.insert(right.deposits_.begin(), right.deposits_.end());
  __builtin_add_overflow(deposited_, right.deposited_, &deposited_);
  forgotten_ = std::max(forgotten_, right.forgotten_);
  answers_.merge(right.answers_);
  newest_ = std::max(newest_, right.newest_);
  horizon_ = std::max(horizon_, right.horizon_);
}

std::string TabletState::median_point() const {
  std::vector<std::string> points;
  for (const auto& [key, versions] : versions_.keys())
    points.push_back(partitioning::point_of(shape_.order, key));
  if (points.size() < 2) return "";
  std::sort(points.begin(), points.end());
  return partitioning::align_split_point(shape_.order, points[points.size() / 2]);
}

ReadResult TabletState::read(const std::string& key, Timestamp at) const {
  const transactions::Version* const version = versions_.read(key, at);
  return version == nullptr ? ReadResult{} : ReadResult{true, version->value, version->writer};
}

Timestamp TabletState::first_write_between(const std::string& key, Timestamp after,
                                           Timestamp until) const {
  const auto it = versions_.keys().find(key);
  if (it == versions_.keys().end()) return 0;
  for (const auto& version : it->second)
    if (version.at > after && version.at <= until) return version.at;
  return 0;
}

const Outcome* TabletState::outcome(TransactionId id) const {
  const auto it = outcomes_.find(id);
  return it == outcomes_.end() ? nullptr : &it->second.outcome;
}

CachedReply TabletState::cached_reply(std::uint64_t session) const {
  if (const auto* const last = answers_.find(session)) return last->reply;
  return {answers_.may_be_evicted(session) ? CachedReply::kExpired : 0, false, {}};
}

core::Bytes TabletState::write_snapshot() const {
  return core::encode(TabletSnapshot{versions_.keys(), prepared_, outcomes_, answers_, lease_,
                                     newest_, shape_, deposits_, horizon_, forgotten_, deposited_});
}

TabletState TabletState::from_snapshot(core::BytesView bytes) {
  const TabletSnapshot image = core::decode<TabletSnapshot>(bytes);
  TabletState state(image.shape);
  for (const auto& [key, versions] : image.keys)
    for (const auto& version : versions) state.versions_.write(key, version);
  state.prepared_ = image.prepared;
  state.outcomes_ = image.outcomes;
  state.answers_ = image.answers;
  state.lease_ = image.lease;
  state.newest_ = image.newest;
  state.deposits_ = image.deposits;
  state.horizon_ = image.horizon;
  state.forgotten_ = image.forgotten;
  state.deposited_ = image.deposited;
  return state;
}

}  // namespace spanner
