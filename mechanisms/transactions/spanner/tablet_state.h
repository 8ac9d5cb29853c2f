// The replicated state of a range: the versions of its keys, its prepared transactions, the
// decisions for those that it coordinates, and its leader's lease.
#pragma once
#include <array>
#include <map>
#include <string>
#include <vector>

#include "mechanisms/consensus/store/shape.h"
#include "mechanisms/core/local_store/outbox.h"
#include "mechanisms/interfaces/store/access.h"
#include "mechanisms/traffic/clients/session_table.h"
#include "mechanisms/transactions/mvcc/version_store.h"

namespace spanner {

using transactions::AccessResult;
using transactions::Timestamp;        // Nanoseconds, by the nodes' clocks.
using TransactionId = std::uint64_t;  // Identifies one attempt at a transaction.
using Writes = std::map<std::string, std::string>;

struct ReadResult {
  bool there{};
  std::string value;
  std::uint64_t writer{};
  FIELDS(ReadResult, there, value, writer)
};
struct Outcome {
  bool commit{};
  Timestamp at{};
  FIELDS(Outcome, commit, at)
};
// The reply to a client's request, kept so that a retry does not run it again.
struct CachedReply {
  static constexpr std::uint64_t kExpired = ~std::uint64_t{0};
  std::uint64_t serial{};
  bool commit{};
  std::vector<AccessResult> seen;
  FIELDS(CachedReply, serial, commit, seen)
};

// A coordinator's decision. Once every range is complete up to `until`, no participant can still
// ask for it.
struct Decision {
  Outcome outcome;
  Timestamp until{};
  FIELDS(Decision, outcome, until)
};

// --- The commands in its log.

struct PrepareCommand {
  TransactionId id{};
  Timestamp at{};
  std::string anchor;
  Writes writes;
  std::uint64_t writer{};
  // Keys that it has only read: the next leader must keep them locked, too.
  std::vector<std::string> reads;
  FIELDS(PrepareCommand, id, at, anchor, writes, writer, reads)
};
// Logged by the coordinator. The first decision for a transaction wins.
struct DecideCommand {
  TransactionId id{};
  Outcome outcome;
  Writes writes;  // The coordinator's own writes.
  std::uint64_t writer{};
  std::uint64_t session{};  // 0: the client is not told, and the transaction runs again.
  CachedReply answer;
  storage::Outbox outbox{};
  FIELDS(DecideCommand, id, outcome, writes, writer, session, answer, outbox)
};
struct ResolveCommand {
  TransactionId id{};
  Outcome outcome;
  FIELDS(ResolveCommand, id, outcome)
};
// The leader of this term may serve until then. A later term gets a lease only after this one
// expires.
struct TakeLease {
  std::uint64_t term{};
  Timestamp until{};
  FIELDS(TakeLease, term, until)
};
// The leader gives its lease back, before a split or a merge. It has used no timestamp after
// `last`.
struct ReleaseLease {
  Timestamp last{};
  FIELDS(ReleaseLease, last)
};
// The decision about a transaction that changes the sum of all accounts. Only the invariants read
// the amount.
struct DecideDepositCommand {
  TransactionId id{};
  std::int64_t amount{};
  DecideCommand decide{};
  FIELDS(DecideDepositCommand, id, amount, decide)
};

// Drops the versions that no read at or after `horizon` can see, and the decisions that nobody will
// ask for.
struct CollectGarbage {
  Timestamp horizon{};
  Timestamp complete{};  // No range has a prepared transaction up to then.
  FIELDS(CollectGarbage, horizon, complete)
};

// Accounts are the keys a1, a2, ..
bool is_account(const std::string& key);
// 0: it is not a number.
std::int64_t parse_balance(const std::string& text);

class TabletState {
 public:
  explicit TabletState(consensus::Shape shape) : shape_(std::move(shape)) {}

  void apply(const PrepareCommand& command);
  void apply(const DecideCommand& command);
  void apply(const ResolveCommand& command);
  void apply(const TakeLease& command) { lease_ = command; }
  void apply(const ReleaseLease& command);
  void apply(const CollectGarbage& command);
  void apply(const DecideDepositCommand& command) {
    deposits_.emplace_hint(deposits_.end(), command.id, command.amount);
    apply(command.decide);
  }

  // What the commands have committed since the last call.
  struct Installed {
    Writes writes;
    Timestamp at = 0;
    storage::Outbox outbox{};
    friend bool operator==(const Installed&, const Installed&) = default;
  };
  std::vector<Installed> take_installed() { return std::exchange(installed_, {}); }

  const consensus::Shape& shape() const { return shape_; }
  // Returns the right part.
  TabletState split_off(const std::string& at);
  void freeze() { shape_.frozen = true; }
  void absorb(consensus::RangeId id, const TabletState& right);
  // The point that has half of the keys before it; empty: there are too few.
  std::string median_point() const;

  ReadResult read(const std::string& key, Timestamp at) const;
  // The first version in between; 0: there is none.
  Timestamp first_write_between(const std::string& key, Timestamp after, Timestamp until) const;
  Timestamp newest_timestamp() const { return newest_; }
  Timestamp gc_horizon() const { return horizon_; }  // A read before it may miss a version.
  const transactions::VersionStore& version_store() const { return versions_; }
  const std::map<TransactionId, PrepareCommand>& prepared() const { return prepared_; }
  const Outcome* outcome(TransactionId id) const;
  bool has_outcomes() const { return !outcomes_.empty(); }
  // The serial number is 0 if the session is new, and kExpired if it is forgotten.
  CachedReply cached_reply(std::uint64_t session) const;
  const TakeLease& lease() const { return lease_; }

  // For the invariants: the latest transaction outcomes, and their total count.
  struct RecentOutcome {
    TransactionId id = 0;
    bool commit = false;
    friend bool operator==(const RecentOutcome&, const RecentOutcome&) = default;
  };
  std::uint64_t outcome_count() const { return decisions_; }
  const RecentOutcome& recent_outcome(std::uint64_t number) const {
    return recent_outcomes_[number % recent_outcomes_.size()];
  }
  static constexpr std::size_t kRemembered = 16;
  // What transactions have added to the accounts: those whose decisions are kept, and the sum of
  // the others.
  const std::map<TransactionId, std::int64_t>& deposits() const { return deposits_; }
  std::int64_t settled_deposit_total() const { return deposited_; }

  core::Bytes write_snapshot() const;
  static TabletState from_snapshot(core::BytesView image);
  friend bool operator==(const TabletState&, const TabletState&) = default;

 private:
  void install(const Writes& writes, std::uint64_t writer, Timestamp at);

  consensus::Shape shape_;
  transactions::VersionStore versions_;
  std::vector<Installed> installed_;
  std::map<TransactionId, PrepareCommand> prepared_;
  std::map<TransactionId, Decision> outcomes_;
  TransactionId forgotten_ = 0;  // The highest transaction whose decision was dropped.
  clients::SessionTable<CachedReply> answers_;
  std::map<TransactionId, std::int64_t> deposits_;
  std::int64_t deposited_ = 0;
  TakeLease lease_;
  Timestamp newest_ = 0, horizon_ = 0;
  std::array<RecentOutcome, kRemembered> recent_outcomes_{};
  std::uint64_t decisions_ = 0;
};

}  // namespace spanner
