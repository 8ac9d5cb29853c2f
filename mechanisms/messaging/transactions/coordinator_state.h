// The coordinator's state machine for one transactional id. It is two-phase commit with the
// decision in a replicated log: the broker that leads the offsets log writes every new state there,
// and acts on it once it is replicated (log/transacting.cc).
//
// Follows KIP-98, with a new epoch for every transaction as in KIP-890. Guarantees, unless an
// election is unclean:
//   1. One outcome    All partitions of a transaction get the same marker, and the input offset
//                     moves only if that is a commit.
//   2. Fencing        Once a writer's init is answered, no earlier writer with its id can commit.
//   3. No hanging     A transaction that stays open for `transaction_timeout` is aborted.
#pragma once
#include "mechanisms/core/settings.h"
#include "mechanisms/messaging/transactions/messages.h"

namespace messaging {

struct TransactionFlaws {
  bool skip_abort{};
  bool act_before_replicated{};
  FIELDS(TransactionFlaws, skip_abort, act_before_replicated)
  static constexpr auto kDeclared = std::array{
      core::Setting{"skip_abort", "", "", "",
                    "A new writer inherits the records of its predecessor's open transaction, and "
                    "commits them with its own."},
      core::Setting{
          "act_before_replicated", "", "", "",
          "The transaction coordinator announces decisions that its successor may not know."}};
};
struct TransactionSettings {
  static constexpr bool kFlattenSettings = true;
  std::uint32_t result_partitions = 0;
  core::Duration transaction_timeout = std::chrono::seconds(5);
  TransactionFlaws flaws;
  FIELDS(TransactionSettings, result_partitions, transaction_timeout, flaws)
  static constexpr auto kDeclared =
      std::array{core::Setting{"result_partitions", "0", "999", "partitions",
                               "How many of the last partitions form a second topic, to which "
                               "consumers write their results."},
                 core::Setting{"transaction_timeout", "1ms", "1h", "",
                               "A transaction that stays open for this long is aborted."}};
};

enum class TransactionPhase : std::uint8_t { idle, open, committed, aborted };
constexpr auto names(TransactionPhase) {
  return std::array<std::string_view, 4>{"idle", "open", "committed", "aborted"};
}

struct Transaction {
  TransactionPhase phase{};
  std::uint64_t epoch{};
  std::uint64_t session{};  // The session of the last init.
  std::vector<Partition> outputs{};
  FIELDS(Transaction, phase, epoch, session, outputs)

  bool is_decided() const {
    return phase == TransactionPhase::committed || phase == TransactionPhase::aborted;
  }
  Transaction with_phase(TransactionPhase next) const { return {next, epoch, session, outputs}; }
  // Empty if the state must change first.
  std::optional<Status> immediate_status(const TransactionRequest& m) const;
  // The next state on the way to answering this request.
  Transaction after(const TransactionRequest& m, const TransactionFlaws& flaws) const;

  // As the value of a record in the offsets log: `open 7 123 2 3`.
  std::string to_record() const;
  static std::optional<Transaction> from_record(const std::string& value);
};

}  // namespace messaging
