// Writes a consumer's results for one input partition to the results topic, with or without
// transactions. It does one thing at a time; the consumer calls send() repeatedly until that is
// done.
//
// Every batch is a `send` in the run's history. In a transaction it ends when the transaction does.
#pragma once
#include <map>

#include "mechanisms/messaging/clients/partition_leaders.h"
#include "mechanisms/messaging/transactions/messages.h"
#include "mechanisms/traffic/clients/clients.h"

namespace messaging {

class ResultWriter {
 public:
  enum class Progress : std::uint8_t {
    none,
    retry,
    initialized,
    begun,
    written,
    committed,
    failed
  };

  // A transactional one starts with an init.
  ResultWriter(const std::string& group, Partition input, std::uint64_t session,
               bool transactional);

  // Begins a transaction if it needs one. `leaders` knows at least one result partition.
  void write(core::Step& step, const std::vector<Message>& results, const PartitionLeaders& leaders,
             core::NodeId self);
  void commit(Position position);
  // Sends whatever has not been answered.
  void send(core::Step& step, const PartitionLeaders& leaders) const;
  Progress on_reply(core::Step& step, const TransactionReply& m);
  Progress on_reply(core::Step& step, const ProduceReply& m);
  // Ends its operations in the history. An open transaction is aborted by the next writer's init,
  // or by its timeout.
  void abandon(core::Step& step);

  bool transactional() const { return transactional_; }
  bool is_open() const { return open_; }
  friend bool operator==(const ResultWriter&, const ResultWriter&) = default;

 private:
  void prepare_transaction_request(TransactionStep action);
  void complete_operations(core::Step& step, core::Outcome outcome);

  bool transactional_;
  bool open_ = false;
  TransactionRequest request_;  // The last one.
  bool asking_ = false;         // It is unanswered.
  std::uint64_t requests_ = 0;
  std::map<Partition, Produce> batches_;          // Not acknowledged yet.
  std::map<Partition, std::uint64_t> sequences_;  // The last one used.
  std::map<std::uint64_t, Offset> written_;       // Acknowledged but not committed, by operation.
};

}  // namespace messaging
